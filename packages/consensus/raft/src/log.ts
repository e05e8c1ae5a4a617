/**
 * The log of a member. Entries after the base are in memory.
 *
 * Invariants
 *  1. Entries follow the base without gaps, and terms never decrease.
 *  2. base <= snapshot, and everything up to the snapshot is committed.
 *  3. stable <= taken <= last: the durable entries, those handed out for writing, and all entries.
 *  4. The latest membership in the log is in effect, committed or not (thesis §4.1). If its entry is removed, the previous
 *     one is in effect again.
 */
import { assert } from "@lattice/model";
import { EntryKind, type Entry, type EntryId } from "./entry.ts";
import { logIndex, minIndex, NO_INDEX, NO_TERM, plus, type LogIndex, type Term } from "./ids.ts";
import { NO_MEMBERS, type Membership } from "./membership.ts";
import type { Persisted, SnapshotMeta } from "./storage.ts";

export interface EntryBounds {
  readonly countMax: number;
  /** The first entry is returned even if it is larger. */
  readonly bytesMax: number;
}

interface MembershipAt {
  readonly index: LogIndex;
  readonly membership: Membership;
}

const START: EntryId = { index: NO_INDEX, term: NO_TERM };

export class RaftLog {
  #base: EntryId;
  #entries: Entry[];
  #snapshot: SnapshotMeta | undefined;
  /** In log order. The first one is that of the snapshot, or empty. */
  #memberships: MembershipAt[];
  #stable: LogIndex;
  #taken: LogIndex;

  constructor(persisted?: Pick<Persisted, "base" | "entries" | "snapshot">) {
    this.#base = persisted?.base ?? START;
    this.#entries = [...(persisted?.entries ?? [])];
    this.#snapshot = persisted?.snapshot;
    this.#stable = this.lastIndex;
    this.#taken = this.lastIndex;
    this.#memberships = [
      {
        index: this.#snapshot?.index ?? this.#base.index,
        membership: this.#snapshot?.membership ?? NO_MEMBERS,
      },
    ];
    for (const entry of this.#entries) this.#noteMembership(entry);
  }

  get base(): EntryId {
    return this.#base;
  }

  get snapshot(): SnapshotMeta | undefined {
    return this.#snapshot;
  }

  get lastIndex(): LogIndex {
    return plus(this.#base.index, this.#entries.length);
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#base.term;
  }

  get stable(): LogIndex {
    return this.#stable;
  }

  get membership(): Membership {
    return this.#memberships.at(-1)!.membership;
  }

  get membershipIndex(): LogIndex {
    return this.#memberships.at(-1)!.index;
  }

  /** `index` must not be before the snapshot. */
  membershipAt(index: LogIndex): Membership {
    const at = this.#memberships.findLast((each) => each.index <= index);
    assert(at !== undefined, "the membership before the snapshot is not known");
    return at.membership;
  }

  /** Returns undefined before the base and after the last entry. */
  termAt(index: LogIndex): Term | undefined {
    if (index === this.#base.index) return this.#base.term;
    return this.#entries[index - this.#base.index - 1]?.term;
  }

  at(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.#base.index - 1];
  }

  holds({ index, term }: EntryId): boolean {
    return this.termAt(index) === term;
  }

  /** Returns whether a log that ends with `last` is at least as up to date as this one (Raft §5.4.1). */
  isBehind(last: EntryId): boolean {
    return last.term > this.lastTerm || (last.term === this.lastTerm && last.index >= this.lastIndex);
  }

  /** Returns the last entry up to `index` and `term`, or the base if there is none. */
  lastWithTermUpTo(index: LogIndex, term: Term): EntryId {
    let at = minIndex(index, this.lastIndex);
    while (at > this.#base.index && this.termAt(at)! > term) at = plus(at, -1);
    return at <= this.#base.index ? this.#base : { index: at, term: this.termAt(at)! };
  }

  append(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1 && entry.term >= this.lastTerm, "log invariant 1");
    this.#entries.push(entry);
    this.#noteMembership(entry);
  }

  /** Removes the entry at `index` and all later ones. */
  truncate(index: LogIndex): void {
    const before = plus(index, -1);
    assert(before >= (this.#snapshot?.index ?? NO_INDEX), "log invariant 2: a snapshot covers the entry");
    this.#entries.length = before - this.#base.index;
    this.#stable = minIndex(this.#stable, before);
    this.#taken = minIndex(this.#taken, before);
    while (this.membershipIndex > before) this.#memberships.pop();
  }

  /** Includes `to`, if the bounds allow. */
  slice(from: LogIndex, to: LogIndex, { countMax, bytesMax }: EntryBounds): Entry[] {
    const start = from - this.#base.index - 1;
    const end = Math.min(to - this.#base.index, start + countMax);
    let bytes = 0;
    let at = start;
    for (; at < end; at++) {
      bytes += this.#entries[at]!.data.length;
      if (bytes > bytesMax && at > start) break;
    }
    return this.#entries.slice(start, at);
  }

  /** Returns the entries that have yet to be written. */
  take(): readonly Entry[] {
    if (this.#taken === this.lastIndex) return NOTHING;
    const entries = this.#entries.slice(this.#taken - this.#base.index);
    this.#taken = this.lastIndex;
    return entries;
  }

  markStable(index: LogIndex): void {
    assert(index <= this.#taken, "log invariant 3");
    if (index > this.#stable) this.#stable = index;
  }

  /** Records a snapshot of this member's own state, and removes the entries up to `base`. */
  compact(snapshot: SnapshotMeta, base: EntryId): void {
    assert(base.index <= snapshot.index && this.holds(snapshot), "log invariant 2");
    this.#snapshot = snapshot;
    const membership = this.membershipAt(snapshot.index);
    this.#memberships = [
      { index: snapshot.index, membership },
      ...this.#memberships.filter(({ index }) => index > snapshot.index),
    ];
    if (base.index <= this.#base.index) return;
    this.#entries.splice(0, base.index - this.#base.index);
    this.#base = base;
  }

  /** Replaces the log with a snapshot from the leader, which is not durable yet. */
  reset(snapshot: SnapshotMeta): void {
    this.#base = { index: snapshot.index, term: snapshot.term };
    this.#entries = [];
    this.#snapshot = snapshot;
    this.#memberships = [{ index: snapshot.index, membership: snapshot.membership }];
    this.#stable = NO_INDEX;
    this.#taken = snapshot.index;
  }

  /** Omits the memberships, because they follow from the rest. */
  describe(): unknown {
    const { base, snapshot, stable } = this;
    return { base, snapshot, entries: this.#entries, stable, taken: this.#taken };
  }

  clone(): RaftLog {
    const copy = new RaftLog();
    copy.#base = this.#base;
    copy.#entries = [...this.#entries];
    copy.#snapshot = this.#snapshot;
    copy.#memberships = [...this.#memberships];
    copy.#stable = this.#stable;
    copy.#taken = this.#taken;
    return copy;
  }

  #noteMembership({ index, kind, membership }: Entry): void {
    if (kind !== EntryKind.MEMBERSHIP || index <= (this.#snapshot?.index ?? logIndex(0))) return;
    this.#memberships.push({ index, membership: membership! });
  }
}

const NOTHING: readonly Entry[] = [];
