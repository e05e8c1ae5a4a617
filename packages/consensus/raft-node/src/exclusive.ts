/** Runs asynchronous work one at a time, in the order of the calls. */
export class Exclusive {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work);
    // The caller gets the error, and later work runs anyway.
    this.#last = result.catch(() => undefined);
    return result;
  }
}
