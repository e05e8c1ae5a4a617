/**
 * The long ranges that are still being read. A sweep gives them the versions that it removes. The references
 * are weak, so abandoned ranges need no cleanup.
 */
import type { LongRange, RemovedVersion } from "./long-range.ts";

export class LongRanges {
  readonly #all = new Set<WeakRef<LongRange>>();

  add(range: LongRange): void {
    this.#all.add(new WeakRef(range));
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  keep(removed: RemovedVersion): void {
    for (const reference of this.#all) {
      const range = reference.deref();
      if (range === undefined || range.isRead) this.#all.delete(reference);
      else range.keep(removed);
    }
  }
}
