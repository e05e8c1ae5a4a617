/**
 * The row of a key: the location of its last change, and pointers to earlier ones.
 *
 *   flags u8 | last change | create revision, version, lease i64 (the flags say which) | ordinal | spine
 *
 * Walking back one change at a time would make old reads of a busy key slow, so its changes form a skip list. They are
 * numbered from 1, and `ordinal` is the number of the last one. Change n points to change n - 1, and to the number that
 * results from clearing the lowest set bit of n: 12 (1100) points to 11 and 8. So the change at any revision is found in
 * O(log² n) steps. The *spine* has the pointers that the next changes will need: n with its lowest bit cleared, then with
 * the next one cleared, and so on, down to but not including 0.
 *
 * Pointers to changes that compaction has removed may remain, but are never followed: a pointer is only followed to a
 * change after the wanted revision, and these are not removed.
 */
import { damaged } from "../damaged.ts";
import { readLocation, writeLocation, LOCATION_BYTES_MAX, type Location } from "./location.ts";
import { NO_LEASE } from "./key-value.ts";
import { VarintReader, VARINT_BYTES_MAX, VARINT64_BYTES_MAX, writeVarint, writeVarint64 } from "./varint.ts";

export interface KeyRow {
  readonly last: Location;
  readonly isDeleted: boolean;
  /** This and the next two are 0 if the key is deleted. */
  readonly createRevision: number;
  readonly version: number;
  readonly lease: bigint;
  readonly ordinal: number;
  readonly spine: readonly Location[];
}

const DELETED = 1;
const LEASE = 2;
/** For ordinals below 2^53. */
const SPINE_COUNT_MAX = 52;

const scratch = new Uint8Array(
  1 + 3 * VARINT_BYTES_MAX + VARINT64_BYTES_MAX + (1 + SPINE_COUNT_MAX) * LOCATION_BYTES_MAX,
);

/** Returns a view that the next call overwrites. */
export function encodeKeyRow(row: KeyRow): Uint8Array {
  scratch[0] = (row.isDeleted ? DELETED : 0) | (row.lease === NO_LEASE ? 0 : LEASE);
  let at = writeLocation(scratch, 1, row.last);
  if (!row.isDeleted) {
    at = writeVarint(scratch, at, row.createRevision);
    at = writeVarint(scratch, at, row.version);
    if (row.lease !== NO_LEASE) at = writeVarint64(scratch, at, row.lease);
  }
  at = writeVarint(scratch, at, row.ordinal);
  for (const location of row.spine) at = writeLocation(scratch, at, location);
  return scratch.subarray(0, at);
}

export function decodeKeyRow(bytes: Uint8Array): KeyRow {
  const flags = bytes[0]!;
  const isDeleted = (flags & DELETED) !== 0;
  const reader = new VarintReader(bytes, 1);
  const last = readLocation(reader);
  const createRevision = isDeleted ? 0 : reader.varint();
  const version = isDeleted ? 0 : reader.varint();
  const lease = (flags & LEASE) === 0 ? NO_LEASE : reader.varint64();
  const ordinal = reader.varint();
  const spine: Location[] = [];
  while (reader.at < bytes.length) spine.push(readLocation(reader));
  // Damaged data can make the reader go past the end.
  if (reader.at !== bytes.length) throw damaged("the row of a key");
  return { last, isDeleted, createRevision, version, lease, ordinal, spine };
}

export interface NextLinks {
  readonly ordinal: number;
  readonly spine: readonly Location[];
  readonly previous: Location | undefined;
  readonly jump: Location | undefined;
}

const FIRST: NextLinks = { ordinal: 1, spine: [], previous: undefined, jump: undefined };

export function nextLinks(row: KeyRow | undefined): NextLinks {
  if (row === undefined) return FIRST;
  const { ordinal, last } = row;
  // Adding 1 clears the trailing ones, whose pointers are no longer needed.
  const spine = [last, ...row.spine].slice(trailingOnes(ordinal));
  // For an odd number, clearing the lowest bit gives the previous change.
  const jump = ordinal % 2 === 0 ? undefined : spine[0];
  return { ordinal: ordinal + 1, spine, previous: last, jump };
}

function trailingOnes(value: number): number {
  let count = 0;
  for (let rest = value; rest % 2 === 1; rest = (rest - 1) / 2) count += 1;
  return count;
}
