/**
 * The content of a data entry. The member that receives a request numbers it. Consecutive requests that it
 * proposes together form a *group*, and an entry is a sequence of groups. A group is encoded once, and the
 * same bytes are forwarded, replicated and stored.
 *
 *   group  [member, session, first number, [request, …]]
 */
import { LatticeError } from "@lattice/model";
import {
  EntryKind,
  memberId,
  NOBODY,
  PackReader,
  PackWriter,
  type Entry,
  type MemberId,
} from "@lattice/raft";

export interface RequestGroup {
  /** The member that waits for the results, or `NOBODY`. */
  readonly member: MemberId;
  /** A random number that changes whenever the member starts. */
  readonly session: number;
  /** The others follow without gaps. */
  readonly first: number;
  readonly requests: readonly Uint8Array[];
}

const SLAB_BYTES = 16 << 10;

const scratch = new PackWriter();
let slab = new ArrayBuffer(0);
let slabUsed = 0;

export function encodeGroup({ member, session, first, requests }: RequestGroup): Uint8Array {
  scratch.clear();
  scratch.array(4);
  scratch.uint(member);
  scratch.uint(session);
  scratch.uint(first);
  scratch.array(requests.length);
  for (const request of requests) scratch.bin(request);
  return kept(scratch.written);
}

/** Small groups share a buffer, because each buffer prolongs a garbage collection. The log drops them in their order. */
function kept(bytes: Uint8Array): Uint8Array {
  if (bytes.length > SLAB_BYTES / 16) return new Uint8Array(bytes);
  if (slabUsed + bytes.length > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES);
    slabUsed = 0;
  }
  const copy = new Uint8Array(slab, slabUsed, bytes.length);
  copy.set(bytes);
  slabUsed += bytes.length;
  return copy;
}

/** Requests share memory with `data`. Throws `corrupt`. */
export function decodeGroups(data: Uint8Array): RequestGroup[] {
  const reader = new PackReader(data);
  const groups: RequestGroup[] = [];
  while (!reader.isAtEnd) groups.push(readGroup(reader));
  return groups;
}

function readGroup(reader: PackReader): RequestGroup {
  reader.array(4);
  const member = memberId(reader.uint());
  const session = reader.uint();
  const first = reader.uint();
  const requests: Uint8Array[] = [];
  for (let left = reader.array(); left > 0; left--) requests.push(reader.bin());
  if (!Number.isSafeInteger(first + requests.length)) {
    throw new LatticeError("corrupt", "request numbers must be below 2^53");
  }
  return { member, session, first, requests };
}

/** Returns none for entries without data. Throws `corrupt`. */
export function requestsIn({ kind, data }: Entry): readonly Uint8Array[] {
  return kind === EntryKind.DATA ? requestsOf(decodeGroups(data)) : [];
}

export function requestsOf(groups: readonly RequestGroup[]): readonly Uint8Array[] {
  return groups.length === 1 ? groups[0]!.requests : groups.flatMap(({ requests }) => requests);
}

/** Encodes an entry whose results no member waits for. */
export function encodeRequests(requests: readonly Uint8Array[]): Uint8Array {
  return encodeGroup({ member: NOBODY, session: 0, first: 0, requests });
}

/** Joins groups to as few entries as possible. Only an entry with a single group may exceed `bytesMax`. */
export function packEntries(groups: readonly Uint8Array[], bytesMax: number): Uint8Array[] {
  const entries: Uint8Array[] = [];
  let start = 0;
  let bytes = 0;
  for (const [at, group] of groups.entries()) {
    if (at > start && bytes + group.length > bytesMax) {
      entries.push(joined(groups.slice(start, at), bytes));
      start = at;
      bytes = 0;
    }
    bytes += group.length;
  }
  if (start < groups.length) entries.push(joined(groups.slice(start), bytes));
  return entries;
}

function joined(groups: readonly Uint8Array[], bytes: number): Uint8Array {
  if (groups.length === 1) return groups[0]!;
  const all = new Uint8Array(bytes);
  let at = 0;
  for (const group of groups) {
    all.set(group, at);
    at += group.length;
  }
  return all;
}
