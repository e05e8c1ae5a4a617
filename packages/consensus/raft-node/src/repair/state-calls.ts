/**
 * The calls with which a member fetches the state of another. They are open to non-members, because the caller
 * has not joined the network. They need no leader.
 *
 *   "raft.state"   [cluster, member, base, timelines]  → [id, membership]: opens a view at or after `base`, a committed entry
 *   "raft.pieces"  [member, index, checksum]           → [checksum, [piece, …]]: the next pieces of that view; none at its end
 *
 * A member without a timeline file sends no timelines.
 * A checksum is the CRC-32 of all pieces so far. So neither side misses a lost, repeated or changed piece.
 */
import {
  logIndex,
  memberId,
  PackReader,
  PackWriter,
  readEntryId,
  readMembership,
  writeEntryId,
  writeMembership,
  type EntryId,
  type LogIndex,
  type MemberId,
  type Membership,
} from "@lattice/raft";
import type { ClusterId } from "@lattice/raft-net";

export const OPEN_STATE = "raft.state";
export const NEXT_PIECES = "raft.pieces";

interface Codec<T> {
  readonly encode: (value: T) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => T;
}

interface OpenRequest {
  readonly cluster: ClusterId;
  readonly member: MemberId;
  readonly base: EntryId;
  readonly timelines: Uint8Array | undefined;
}

export const openRequest = codec<OpenRequest>(
  (to, { cluster, member, base, timelines }) => {
    to.uint(cluster);
    to.uint(member);
    writeEntryId(to, base);
    if (timelines !== undefined) to.bin(timelines);
  },
  (from) => ({
    cluster: from.uint(),
    member: memberId(from.uint()),
    base: readEntryId(from),
    timelines: from.isAtEnd ? undefined : from.bin(),
  }),
);

export const openAnswer = codec<{ id: EntryId; membership: Membership }>(
  (to, { id, membership }) => {
    writeEntryId(to, id);
    writeMembership(to, membership);
  },
  (from) => ({ id: readEntryId(from), membership: readMembership(from) }),
);

export const piecesRequest = codec<{ member: MemberId; index: LogIndex; checksum: number }>(
  (to, { member, index, checksum }) => {
    for (const each of [member, index, checksum]) to.uint(each);
  },
  (from) => ({ member: memberId(from.uint()), index: logIndex(from.uint()), checksum: from.uint() }),
);

export const piecesAnswer = codec<{ checksum: number; pieces: Uint8Array[] }>(
  (to, { checksum, pieces }) => {
    to.uint(checksum);
    to.array(pieces.length);
    for (const piece of pieces) to.bin(piece);
  },
  (from) => {
    const answer = { checksum: from.uint(), pieces: [] as Uint8Array[] };
    for (let left = from.array(); left > 0; left--) answer.pieces.push(from.bin());
    return answer;
  },
);

function codec<T>(write: (to: PackWriter, value: T) => void, read: (from: PackReader) => T): Codec<T> {
  return {
    encode(value) {
      const to = new PackWriter();
      write(to, value);
      return to.written;
    },
    decode: (bytes) => read(new PackReader(bytes)),
  };
}
