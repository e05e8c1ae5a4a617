import { bytesKey } from "@lattice/model";

type Id = Uint8Array | string;

/** Lets the work on one store or team take turns, because each of its files can be open only once. */
export class Turns {
  readonly #last = new Map<string, Promise<unknown>>();

  isTaken(id: Id): boolean {
    return this.#last.has(keyOf(id));
  }

  take<T>(id: Id, work: () => Promise<T>): Promise<T> {
    const key = keyOf(id);
    const result = (this.#last.get(key) ?? Promise.resolve()).then(work).finally(() => {
      if (this.#last.get(key) === ended) this.#last.delete(key);
    });
    // The caller gets the error.
    const ended = result.catch(() => undefined);
    this.#last.set(key, ended);
    return result;
  }

  /** Resolves when nothing runs or waits for this id, or for any. Never rejects. */
  async idle(id?: Id): Promise<void> {
    while (id === undefined ? this.#last.size > 0 : this.isTaken(id))
      await (id === undefined ? Promise.all(this.#last.values()) : this.#last.get(keyOf(id)));
  }
}

function keyOf(id: Id): string {
  return typeof id === "string" ? id : bytesKey(id);
}
