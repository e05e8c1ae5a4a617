/**
 * Remembers every change, so that the latest changes can be undone: those of a
 * transaction that threw, or all that are not durable after a write failed.
 *
 * Positions count changes from the beginning, so they stay valid when older changes are forgotten.
 */
export interface Change {
  /** Called only when all later changes are undone. */
  undo(): void;
}

export class UndoLog<C extends Change> {
  #changes: C[] = [];
  #forgotten = 0;

  get start(): number {
    return this.#forgotten;
  }

  get end(): number {
    return this.#forgotten + this.#changes.length;
  }

  get isEmpty(): boolean {
    return this.#changes.length === 0;
  }

  record(change: C): void {
    this.#changes.push(change);
  }

  /** Oldest first. */
  changes(): readonly C[] {
    return this.#changes;
  }

  /** Undoes every change from `position` on, latest first. */
  rollBack(position = this.#forgotten): void {
    const from = position - this.#forgotten;
    for (let at = this.#changes.length - 1; at >= from; at--) this.#changes[at]!.undo();
    this.#changes.length = from;
  }

  /** Forgets the changes before `position`, which can then no longer be undone. */
  forget(position = this.end): void {
    if (position <= this.#forgotten) return;
    if (position === this.end) this.#changes = [];
    else this.#changes = this.#changes.slice(position - this.#forgotten);
    this.#forgotten = position;
  }
}
