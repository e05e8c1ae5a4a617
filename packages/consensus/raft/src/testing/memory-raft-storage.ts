/**
 * A `RaftStorage` in memory, for tests and simulations, which can simulate crashes. It is also the reference
 * for what a write does.
 */
import { LatticeError } from "@lattice/model";
import type { Entry, EntryId } from "../entry.ts";
import { NO_INDEX, NO_TERM, NOBODY } from "../ids.ts";
import type { Persisted, RaftStorage, RaftWrite, SnapshotMeta } from "../storage.ts";

/** The data of a new member. */
export const NOTHING_PERSISTED: Persisted = {
  hardState: { term: NO_TERM, vote: NOBODY, commit: NO_INDEX },
  snapshot: undefined,
  base: { index: NO_INDEX, term: NO_TERM },
  entries: [],
};

export interface MemoryRaftStorageOptions {
  /** Default: `NOTHING_PERSISTED`. */
  readonly persisted?: Persisted;
  /** Simulates a flush, which makes all earlier writes durable. If it rejects, the storage fails. */
  readonly disk?: () => Promise<void>;
}

interface Pending {
  readonly after: Persisted;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class MemoryRaftStorage implements RaftStorage {
  readonly persisted: Persisted;
  readonly #disk: () => Promise<void>;
  #durable: Persisted;
  #pending: Pending[] = [];
  #flushing: Promise<void> | undefined;
  /** The error of all further writes. */
  #ended: LatticeError | undefined;

  constructor({ persisted = NOTHING_PERSISTED, disk = async () => {} }: MemoryRaftStorageOptions = {}) {
    this.persisted = persisted;
    this.#durable = persisted;
    this.#disk = disk;
  }

  /** The data that every crash keeps. */
  get durable(): Persisted {
    return this.#durable;
  }

  /** The data including pending writes. */
  get latest(): Persisted {
    return this.#pending.at(-1)?.after ?? this.#durable;
  }

  /** The number of writes that a crash may lose. */
  get pendingCount(): number {
    return this.#pending.length;
  }

  async write(write: RaftWrite): Promise<void> {
    if (this.#ended) throw this.#ended;
    const after = afterWrite(this.latest, write);
    const durable = new Promise<void>((resolve, reject) => this.#pending.push({ after, resolve, reject }));
    this.#flushing ??= this.#flushAll();
    await durable;
  }

  async close(): Promise<void> {
    this.#ended ??= new LatticeError("closed", "the storage is closed");
    await this.#flushing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Simulates a crash, and returns the storage that the next process opens. It has the durable data and the
   * oldest `keeps` pending writes (default: 0). May be called after `close`.
   */
  crash({
    keeps = 0,
    disk = this.#disk,
  }: { keeps?: number; disk?: () => Promise<void> } = {}): MemoryRaftStorage {
    const persisted = this.#pending[Math.min(keeps, this.#pending.length) - 1]?.after ?? this.#durable;
    this.#fail(new LatticeError("closed", "the storage has crashed"));
    return new MemoryRaftStorage({ persisted, disk });
  }

  async #flushAll(): Promise<void> {
    // Writes of the same turn share a flush.
    await Promise.resolve();
    while (this.#pending.length > 0) {
      const count = this.#pending.length;
      try {
        await this.#disk();
      } catch (error) {
        this.#fail(LatticeError.from(error));
      }
      const flushed = this.#pending.splice(0, count);
      this.#durable = flushed.at(-1)?.after ?? this.#durable;
      for (const { resolve } of flushed) resolve();
    }
    this.#flushing = undefined;
  }

  #fail(error: LatticeError): void {
    this.#ended ??= error;
    for (const { reject } of this.#pending.splice(0)) reject(error);
  }
}

/** Applies a write. Throws `invalid-argument` if it does not fit the data. */
export function afterWrite(before: Persisted, write: RaftWrite): Persisted {
  const changed = { ...before, hardState: write.hardState ?? before.hardState };
  const restored = write.snapshot ? withSnapshot(changed, write.snapshot) : changed;
  const appended = withEntries(restored, write.entries ?? []);
  return write.compactTo ? compacted(appended, write.compactTo) : appended;
}

function withSnapshot(before: Persisted, snapshot: SnapshotMeta): Persisted {
  const { index, term } = snapshot;
  const had = before.snapshot?.index ?? NO_INDEX;
  if (index === NO_INDEX || index < had)
    throw invalid(`the snapshot at entry ${index} is older than the one at entry ${had}`);
  if (termAt(before, snapshot) === term) return { ...before, snapshot };
  return { ...before, snapshot, base: { index, term }, entries: [] };
}

function withEntries(before: Persisted, entries: readonly Entry[]): Persisted {
  const { base, snapshot } = before;
  const added = entries.filter((entry) => entry.index > base.index);
  const [first] = added;
  if (!first) return before;
  if (first.index <= (snapshot?.index ?? NO_INDEX)) {
    throw invalid(`entry ${first.index} is covered by the snapshot and cannot be replaced`);
  }
  const kept = before.entries.slice(0, first.index - base.index - 1);
  const all = [...kept, ...added];
  const stray = all.find((entry, at) => entry.index !== base.index + 1 + at);
  if (stray) throw invalid(`entry ${stray.index} does not follow the one before it`);
  return { ...before, entries: all };
}

function compacted(before: Persisted, to: EntryId): Persisted {
  const { base, snapshot, entries } = before;
  if (to.index > (snapshot?.index ?? NO_INDEX))
    throw invalid(`the log cannot be truncated up to entry ${to.index}, which is after its snapshot`);
  if (to.index <= base.index) return before;
  if (termAt(before, to) !== to.term) throw invalid(`the log has no entry ${to.index} of term ${to.term}`);
  const { index, term } = to;
  return { ...before, base: { index, term }, entries: entries.slice(index - base.index) };
}

function termAt({ base, entries }: Persisted, { index }: EntryId): number | undefined {
  return index === base.index ? base.term : entries[index - base.index - 1]?.term;
}

function invalid(what: string): LatticeError {
  return new LatticeError("invalid-argument", what);
}
