/**
 * The MessagePack format of entries and snapshots, used on disk and between members.
 *
 *   entry       [index, term, kind, body]   body: nil for a no-op, bin for data, or a membership
 *   membership  [[voters], [outgoing], [learners], [learnersNext]]
 *   snapshot    [index, term, membership, size in bytes, checksum]
 *   hard state  [term, vote, commit]
 *   entry id    [index, term]
 *
 * Invariants
 *  1. The encoding is canonical: each value has exactly one, the shortest, and readers reject any other. So a member can
 *     forward the bytes of an entry instead of encoding it again.
 *  2. For any input, a reader returns a value or throws `corrupt`, and uses no more memory than the input.
 *  3. Data shares memory with the input, which must not change.
 */
import { EntryKind, type Entry, type EntryId } from "./entry.ts";
import { logIndex, memberId, term, type MemberId } from "./ids.ts";
import type { Membership } from "./membership.ts";
import { corrupt, PackReader, PackWriter, invalid } from "./message-pack.ts";
import type { HardState, SnapshotMeta } from "./storage.ts";

const NO_DATA = new Uint8Array(0);

export function encodeMembership(membership: Membership): Uint8Array {
  const to = new PackWriter();
  writeMembership(to, membership);
  return new Uint8Array(to.written);
}

/** Throws `corrupt`, like all readers in this file. */
export function decodeMembership(bytes: Uint8Array): Membership {
  const from = new PackReader(bytes);
  const membership = readMembership(from);
  from.end();
  return membership;
}

/** Throws `invalid-argument` for values that could not be read back, like all writers in this file. */
export function writeEntry(to: PackWriter, entry: Entry): void {
  const { index, kind, data, membership } = entry;
  if (index === 0) throw invalid("the index of an entry must be at least 1");
  to.array(4);
  to.uint(index);
  to.uint(entry.term);
  to.uint(kind);
  if (kind !== EntryKind.DATA && data.length > 0)
    throw invalid(`entry ${index} has kind ${kind}, which cannot have data`);
  if ((kind === EntryKind.MEMBERSHIP) !== (membership !== undefined)) {
    throw invalid(
      `entry ${index} has kind ${kind}, which ${membership ? "cannot have" : "needs"} a membership`,
    );
  }
  if (membership) writeMembership(to, membership);
  else if (kind === EntryKind.DATA) to.bin(data);
  else to.nil();
}

export function readEntry(from: PackReader): Entry {
  from.array(4);
  const index = logIndex(from.uint());
  if (index === 0) throw corrupt("an entry has index 0");
  const entryTerm = term(from.uint());
  const kind = from.uint();
  switch (kind) {
    case EntryKind.NOOP:
      from.nil();
      return { index, term: entryTerm, kind, data: NO_DATA, membership: undefined };
    case EntryKind.DATA:
      return { index, term: entryTerm, kind, data: from.bin(), membership: undefined };
    case EntryKind.MEMBERSHIP:
      return { index, term: entryTerm, kind, data: NO_DATA, membership: readMembership(from) };
    default:
      throw corrupt(`an entry has the unknown kind ${kind}`);
  }
}

export function writeEntryId(to: PackWriter, id: EntryId): void {
  to.array(2);
  to.uint(id.index);
  to.uint(id.term);
}

export function readEntryId(from: PackReader): EntryId {
  from.array(2);
  return { index: logIndex(from.uint()), term: term(from.uint()) };
}

export function writeMembership(to: PackWriter, membership: Membership): void {
  to.array(4);
  writeMembers(to, membership.voters);
  writeMembers(to, membership.outgoing);
  writeMembers(to, membership.learners);
  writeMembers(to, membership.learnersNext);
}

export function readMembership(from: PackReader): Membership {
  from.array(4);
  return {
    voters: readMembers(from),
    outgoing: readMembers(from),
    learners: readMembers(from),
    learnersNext: readMembers(from),
  };
}

export function writeSnapshotMeta(to: PackWriter, meta: SnapshotMeta): void {
  to.array(5);
  to.uint(meta.index);
  to.uint(meta.term);
  writeMembership(to, meta.membership);
  to.uint(meta.sizeBytes);
  to.uint(meta.checksum);
}

export function readSnapshotMeta(from: PackReader): SnapshotMeta {
  from.array(5);
  return {
    index: logIndex(from.uint()),
    term: term(from.uint()),
    membership: readMembership(from),
    sizeBytes: from.uint(),
    checksum: from.uint(),
  };
}

export function writeHardState(to: PackWriter, state: HardState): void {
  to.array(3);
  to.uint(state.term);
  to.uint(state.vote);
  to.uint(state.commit);
}

export function readHardState(from: PackReader): HardState {
  from.array(3);
  return { term: term(from.uint()), vote: memberId(from.uint()), commit: logIndex(from.uint()) };
}

function writeMembers(to: PackWriter, ids: readonly MemberId[]): void {
  to.array(ids.length);
  let before = 0;
  for (const id of ids) {
    if (id <= before) throw invalid("member ids must be at least 1 and in ascending order");
    to.uint(id);
    before = id;
  }
}

function readMembers(from: PackReader): MemberId[] {
  const ids: MemberId[] = [];
  for (let left = from.array(), before = 0; left > 0; left--) {
    const id = from.uint();
    if (id <= before) throw corrupt("member ids are not in ascending order");
    ids.push(memberId(id));
    before = id;
  }
  return ids;
}
