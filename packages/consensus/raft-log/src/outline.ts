/**
 * The state of the log without its data. It is enough to decide the effect of a `RaftWrite`, and for the
 * start of a new segment.
 *
 * Invariants
 *  1. base <= last, and every entry in between has a known term.
 *  2. base <= snapshot <= last.
 */
import { LatticeError } from "@lattice/model";
import {
  NO_INDEX,
  NO_TERM,
  NOBODY,
  plus,
  type Entry,
  type EntryId,
  type HardState,
  type LogIndex,
  type RaftWrite,
  type SnapshotMeta,
  type Term,
} from "@lattice/raft";
import type { LogChange } from "./change.ts";

export interface LogState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMeta | undefined;
  readonly base: EntryId;
  readonly last: LogIndex;
}

export const EMPTY_LOG: LogState = {
  hardState: { term: NO_TERM, vote: NOBODY, commit: NO_INDEX },
  snapshot: undefined,
  base: { index: NO_INDEX, term: NO_TERM },
  last: NO_INDEX,
};

/** Consecutive entries of a term, up to the next run. */
interface TermRun {
  readonly first: LogIndex;
  readonly term: Term;
}

export class LogOutline {
  #state: LogState;
  #runs: TermRun[] = [];

  /** The terms of entries up to `state.last` are unknown. */
  constructor(state: LogState = EMPTY_LOG) {
    this.#state = state;
  }

  get state(): LogState {
    return this.#state;
  }

  /** Returns the effect of a write. Throws `invalid-argument` if it does not fit the log. */
  plan(write: RaftWrite): LogChange {
    const { snapshot, hardState } = write;
    if (snapshot) this.#checkSnapshot(snapshot);
    const emptied = snapshot && !this.#isAt(snapshot) ? snapshot : undefined;
    const base = emptied ? { index: emptied.index, term: emptied.term } : this.#state.base;
    const last = emptied ? emptied.index : this.#state.last;
    const entries = entriesBehind(base.index, write.entries ?? []);
    checkEntries(entries, { after: (snapshot ?? this.#state.snapshot)?.index ?? NO_INDEX, last });
    const kept = entries.length > 0 ? plus(entries[0]!.index, -1) : last;
    const change = { hardState, snapshot, kept, entries, base: emptied && base };
    return write.compactTo ? this.#compacted(change, write.compactTo) : change;
  }

  /** If the change does not fit the log, returns the reason and changes nothing. */
  apply({ hardState, snapshot, kept, entries, base }: LogChange): string | undefined {
    const before = this.#state;
    const last = plus(kept, entries.length);
    const isEmptied = kept === base?.index;
    if (kept < before.base.index || (kept > before.last && !isEmptied))
      return `its entries start after entry ${kept}, and the log ends at entry ${before.last}`;
    if (entries.some((entry, at) => entry.index !== kept + 1 + at)) return "its entries have gaps";
    if (base && (base.index < before.base.index || base.index > last))
      return `the log cannot start after entry ${base.index}`;
    this.#dropTermsAbove(kept);
    for (const { index, term } of entries) this.#noteTerm(index, term);
    if (base) this.#dropTermsBelow(base.index);
    this.#state = {
      hardState: hardState ?? before.hardState,
      snapshot: snapshot ?? before.snapshot,
      base: base ?? before.base,
      last,
    };
    return undefined;
  }

  #checkSnapshot({ index }: SnapshotMeta): void {
    const before = this.#state.snapshot?.index ?? NO_INDEX;
    if (index === NO_INDEX || index < before)
      throw invalid(`the snapshot at entry ${index} is older than the one at entry ${before}`);
  }

  #compacted(change: LogChange, to: EntryId): LogChange {
    const snapshot = change.snapshot ?? this.#state.snapshot;
    if (to.index > (snapshot?.index ?? NO_INDEX))
      throw invalid(`the log cannot be truncated up to entry ${to.index}, which is after its snapshot`);
    if (to.index <= (change.base ?? this.#state.base).index) return change;
    const found = to.index > change.kept ? change.entries[to.index - change.kept - 1] : undefined;
    const term = to.index > change.kept ? found?.term : this.#termAt(to.index);
    if (term !== to.term) throw invalid(`the log has no entry ${to.index} of term ${to.term}`);
    return { ...change, base: { index: to.index, term: to.term } };
  }

  #isAt({ index, term }: EntryId): boolean {
    const { base, last } = this.#state;
    if (index === base.index) return term === base.term;
    return index > base.index && index <= last && this.#termAt(index) === term;
  }

  #termAt(index: LogIndex): Term | undefined {
    return index > this.#state.last ? undefined : this.#runs.findLast((run) => run.first <= index)?.term;
  }

  #noteTerm(first: LogIndex, term: Term): void {
    if (this.#runs.at(-1)?.term !== term) this.#runs.push({ first, term });
  }

  #dropTermsAbove(kept: LogIndex): void {
    while (this.#runs.length > 0 && this.#runs.at(-1)!.first > kept) this.#runs.pop();
  }

  #dropTermsBelow(base: LogIndex): void {
    const needed = this.#runs.findLastIndex((run) => run.first <= base + 1);
    if (needed > 0) this.#runs.splice(0, needed);
  }
}

/** Entries up to the base are committed and in the snapshot, so they cannot differ. */
function entriesBehind(base: LogIndex, entries: readonly Entry[]): readonly Entry[] {
  const first = entries[0]?.index;
  return first === undefined || first > base ? entries : entries.slice(base - first + 1);
}

/** They must start after `after`, and leave no gap after `last`. */
function checkEntries(entries: readonly Entry[], { after, last }: Record<"after" | "last", LogIndex>): void {
  const first = entries[0]?.index;
  if (first === undefined) return;
  if (first > last + 1) throw invalid(`entry ${first} cannot follow entry ${last}`);
  if (first <= after) throw invalid(`entry ${first} is covered by the snapshot and cannot be replaced`);
  for (let at = 1; at < entries.length; at++) {
    if (entries[at]!.index !== first + at)
      throw invalid(`entry ${entries[at]!.index} does not follow the one before it`);
  }
}

function invalid(what: string): LatticeError {
  return new LatticeError("invalid-argument", what);
}
