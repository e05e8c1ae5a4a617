/**
 * Tracks which open teams of this program have edits that their node lacks, such as typing that is written with a
 * delay.
 *
 * The node cannot know of such edits, so its status of the account would call those teams saved. Each open team reports
 * here, and the account watches the list to correct its status. Teams and the account know nothing of each other, so
 * the list is global.
 */
import { Listeners } from "@lattice/store/live";

class Holders {
  /** The key is an object, because a program can open one team several times. */
  readonly #idByHolder = new Map<object, string>();
  readonly #listeners = new Listeners();

  ids(): string[] {
    return [...this.#idByHolder.values()];
  }

  /** Returns a function that stops watching. */
  watch(onChange: () => void): () => void {
    return this.#listeners.add(onChange);
  }

  note(holder: { readonly id: string }, isHolding: boolean): void {
    if (isHolding === this.#idByHolder.has(holder)) return;

    if (isHolding) this.#idByHolder.set(holder, holder.id);
    else this.#idByHolder.delete(holder);
    this.#listeners.notify();
  }
}

/** Has the ids of the teams. */
export const heldEdits: Holders = new Holders();
/** Has the keys of the devices with unwritten marks of read rows, which belong to the account and to no team. */
export const heldMarks: Holders = new Holders();
