/**
 * The format of a block of the history: changes in the order of their revisions.
 *
 *   bytes u32 (total size) | main u32 (relative to the block) | sub u32 | flags u8 | locations | KeyValue
 *
 * The flags say which locations are there: that of the key's previous change, and that of an earlier one (see
 * `key-row.ts`). Numbers are big-endian. The `KeyValue` of a delete has only the key, like in etcd.
 */
import { damaged } from "../damaged.ts";
import { LOCATION_BYTES_MAX, readLocation, writeLocation, type Location } from "./location.ts";
import { VarintReader } from "./varint.ts";

export interface Change {
  readonly main: number;
  readonly sub: number;
  readonly isDelete: boolean;
  /** May have been removed. */
  readonly previous: Location | undefined;
  /** Earlier than `previous`. */
  readonly jump: Location | undefined;
  /** An encoded `mvccpb.KeyValue`, as a view of the block. */
  readonly keyValue: Uint8Array;
}

const HEADER_BYTES = 13;
/** The maximum size without the `KeyValue`. */
export const CHANGE_EXTRA_BYTES = HEADER_BYTES + 2 * LOCATION_BYTES_MAX;

const DELETE = 1;
const PREVIOUS = 2;
const JUMP = 4;

/** Returns the position for the `KeyValue`. Call `endChange` after writing it. */
export function beginChange(
  out: Uint8Array,
  at: number,
  head: Omit<Change, "keyValue">,
  blockMain: number,
): number {
  writeU32(out, at + 4, head.main - blockMain);
  writeU32(out, at + 8, head.sub);
  let flags = head.isDelete ? DELETE : 0;
  let next = at + HEADER_BYTES;
  if (head.previous !== undefined) {
    flags |= PREVIOUS;
    next = writeLocation(out, next, head.previous);
  }
  if (head.jump !== undefined) {
    flags |= JUMP;
    next = writeLocation(out, next, head.jump);
  }
  out[at + 12] = flags;
  return next;
}

export function endChange(out: Uint8Array, at: number, end: number): void {
  writeU32(out, at, end - at);
}

/** Searches from the change at `start` on. Returns undefined if the change has been removed. */
export function findChange(block: Uint8Array, location: Location, start = 0): number | undefined {
  const main = location.main - location.blockMain;
  for (let at = start; at < block.length; at = endOf(block, at)) {
    const found = readU32(block, at + 4);
    if (found < main) continue;
    if (found > main) return undefined;
    if (readU32(block, at + 8) === location.sub) return at;
  }
  return undefined;
}

export function readChange(block: Uint8Array, at: number, blockMain: number): Change {
  const flags = block[at + 12]!;
  const reader = new VarintReader(block, at + HEADER_BYTES);
  const previous = (flags & PREVIOUS) === 0 ? undefined : readLocation(reader);
  const jump = (flags & JUMP) === 0 ? undefined : readLocation(reader);
  return {
    main: blockMain + readU32(block, at + 4),
    sub: readU32(block, at + 8),
    isDelete: (flags & DELETE) !== 0,
    previous,
    jump,
    keyValue: block.subarray(reader.at, endOf(block, at)),
  };
}

export function* changesOf(block: Uint8Array, blockMain: number): Generator<Change> {
  for (let at = 0; at < block.length; at = endOf(block, at)) yield readChange(block, at, blockMain);
}

/** `obsolete` has the starts of the changes to remove, in ascending order. */
export function withoutChanges(block: Uint8Array, obsolete: readonly number[]): Uint8Array {
  const out = new Uint8Array(block.length);
  let length = 0;
  let from = 0;
  for (const at of obsolete) {
    out.set(block.subarray(from, at), length);
    length += at - from;
    from = endOf(block, at);
  }
  out.set(block.subarray(from), length);
  return out.subarray(0, length + block.length - from);
}

function endOf(block: Uint8Array, at: number): number {
  const bytes = readU32(block, at);
  if (bytes < HEADER_BYTES || at + bytes > block.length) throw damaged("a block of the history");
  return at + bytes;
}

function writeU32(out: Uint8Array, at: number, value: number): void {
  out[at] = value >>> 24;
  out[at + 1] = value >>> 16;
  out[at + 2] = value >>> 8;
  out[at + 3] = value;
}

function readU32(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;
}
