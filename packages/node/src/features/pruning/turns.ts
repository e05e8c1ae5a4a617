import { bytesKey, type StoreId } from "@lattice/model";

/** Lets the work on one store's archives take turns, because each file can be open only once. */
export class Turns {
  readonly #last = new Map<string, Promise<unknown>>();

  isTaken(id: StoreId): boolean {
    return this.#last.has(bytesKey(id));
  }

  take<T>(id: StoreId, work: () => Promise<T>): Promise<T> {
    const key = bytesKey(id);
    const result = (this.#last.get(key) ?? Promise.resolve()).then(work).finally(() => {
      if (this.#last.get(key) === ended) this.#last.delete(key);
    });
    // The caller gets the error.
    const ended = result.catch(() => undefined);
    this.#last.set(key, ended);
    return result;
  }

  /** Resolves when nothing runs or waits for this store, or for any. Never rejects. */
  async idle(id?: StoreId): Promise<void> {
    while (id === undefined ? this.#last.size > 0 : this.isTaken(id))
      await (id === undefined ? Promise.all(this.#last.values()) : this.#last.get(bytesKey(id)));
  }
}
