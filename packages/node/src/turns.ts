/**
 * Runs asynchronous work on the same id one after the other, and work on different ids side by side.
 *
 * A keeper uses it for each team, for example, because the files of a team can be open only once.
 */
import { bytesKey } from "@lattice/model";

type Id = Uint8Array | string;

export class Turns {
  /** For each id, the end of the last work that has asked for a turn. These promises never reject. */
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
    if (id === undefined) while (this.#last.size > 0) await Promise.all(this.#last.values());
    else while (this.isTaken(id)) await this.#last.get(keyOf(id));
  }
}

function keyOf(id: Id): string {
  return typeof id === "string" ? id : bytesKey(id);
}
