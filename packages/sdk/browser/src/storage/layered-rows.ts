/**
 * The rows of one table: the latest changes in memory, above the runs.
 *
 * Invariants
 *  1. A change stays in memory until a run has it, so undoing it never reads.
 *  2. Runs are replaced only by runs that give the same rows together with the changes in memory.
 */
import { assert, LatticeError } from "@lattice/model";
import { SortedMap, type KeyBounds, type MemoryRows } from "@lattice/storage";
import { mergeEntries } from "./runs/merge-entries.ts";
import type { Entry } from "./runs/page.ts";
import { ALL_KEYS, findIn, type Run, type Span } from "./runs/run.ts";

export interface LayeredRowsOptions {
  readonly table: string;
  /** Oldest first. It returns another array after each change. */
  readonly runs: () => readonly Run[];
  /** Called if a read fails. Returns the error to throw. */
  readonly onFault: (error: LatticeError) => LatticeError;
}

export class LayeredRows implements MemoryRows {
  readonly #options: LayeredRowsOptions;
  #recent = new SortedMap<Entry>();
  /** The last result from the runs, because a write asks for the same key several times. */
  #found: Entry | undefined;
  size = 0;
  changeCount = 0;

  constructor(options: LayeredRowsOptions) {
    this.#options = options;
  }

  get(key: string): Uint8Array | undefined {
    return (this.#recent.get(key) ?? this.#find(key))[1];
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  set(key: string, value: Uint8Array): void {
    this.restore(key, value);
  }

  delete(key: string): boolean {
    const had = this.has(key);
    if (had) this.restore(key, undefined);
    return had;
  }

  restore(key: string, value: Uint8Array | undefined): void {
    this.size += Number(value !== undefined) - Number(this.has(key));
    this.changeCount += 1;
    this.replay(key, value);
  }

  /** For a row of the journal. It reads nothing, and so leaves `size` to the caller. */
  replay(key: string, value: Uint8Array | undefined): void {
    this.#recent.set(key, [key, value]);
  }

  *range(bounds: KeyBounds): Generator<[key: string, value: Uint8Array]> {
    const { changeCount } = this;
    let span = spanOf(bounds);
    let runs: readonly Run[] | undefined;
    let entries: Iterator<Entry> | undefined;
    for (;;) {
      // A merge may have deleted the runs while the caller was waiting.
      if (runs !== (runs = this.#options.runs())) entries = this.#entries(runs, span);
      const entry = this.#guard(() => entries!.next().value as Entry | undefined);
      if (entry === undefined) return;
      const [key, value] = entry;
      if (value === undefined) continue;
      yield [key, this.#recent.has(key) ? value : value.slice()];
      assert(changeCount === this.changeCount, "a range is not continued after a write to its table");
      if (runs !== this.#options.runs())
        span = span.reverse ? { ...span, to: key } : { ...span, from: `${key}\0` };
    }
  }

  /** The changes in memory, in order. */
  recent(): Entry[] {
    return Array.from(this.#recent.entries(), ([, entry]) => entry);
  }

  /** Drops the result of `recent` from memory, when a run has it. */
  forget(entries: readonly Entry[]): void {
    const saved = new Set(entries);
    const kept = new SortedMap<Entry>();
    for (const entry of this.#recent.values()) if (!saved.has(entry)) kept.set(entry[0], entry);
    this.#recent = kept;
    this.#found = undefined;
  }

  #find(key: string): Entry {
    if (this.#found?.[0] === key) return this.#found;
    const value = this.#guard(() => findIn(this.#options.runs(), this.#options.table, key));
    // A view would keep its page in memory.
    return (this.#found = [key, value?.slice()]);
  }

  #entries(runs: readonly Run[], span: Span): Iterator<Entry> {
    const { from: lower, to: upper, reverse } = span;
    const recent = this.#recent
      .range({ lower, lowerIncluded: true, upper, upperIncluded: false, reverse })
      .map(([, entry]) => entry);
    return mergeEntries([...runs.map((run) => run.range(this.#options.table, span)), recent], reverse);
  }

  #guard<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw this.#options.onFault(LatticeError.from(error));
    }
  }
}

function spanOf({ lower = "", lowerIncluded, upper, upperIncluded, reverse }: KeyBounds): Span {
  return {
    from: lowerIncluded && lower !== "" ? lower : `${lower}\0`,
    to: upper === undefined ? ALL_KEYS.to : upperIncluded ? `${upper}\0` : upper,
    reverse,
  };
}
