/**
 * The record of a row in layout 2. It holds the registers that layout 1 keeps as entries of their own, and names each write
 * once. Core; no I/O.
 *
 *   record  has elements u8 ‖ writes u8 ‖ cells u8 ‖ (id [40] ‖ author [32])… ‖ cell…
 *   cell    length u8 ‖ name ‖ kind u8 ‖ write u8 ‖ length u16 ‖ value ‖ losers u32, if the kind says so
 *
 * Cells are in the order of their names, and writes in that of their first use. So a record depends only on its registers.
 */
import type { Head, Row } from "@lattice/kvstore/internal";
import {
  equalBytes,
  ID_BYTES,
  newBytes,
  PUBKEY_BYTES,
  utf8,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { damagedState } from "@lattice/store";
import { RECORD_CELL_COUNT_MAX } from "../limits.ts";
import { kindOfContent } from "./content.ts";
import { byteCount, decodeUtf8 } from "../utf8.ts";

export interface RecordCell {
  /** The end of its key. */
  readonly name: Uint8Array;
  /** Undefined if the value is too large, so that the register has an entry of its own. */
  readonly row: Row | undefined;
}

export interface RowRecord {
  /** Whether the row has ever had an element of a set. Elements have entries of their own, which a snapshot can drop. */
  hasElements: boolean;
  readonly cells: RecordCell[];
}

const HAS_VALUE = 1;
const HAS_LOSERS = 2;
const IS_LOOSE = 4;

const WRITES_AT = 3;
const WRITE_BYTES = ID_BYTES + PUBKEY_BYTES;
/** From the kind of a cell to its value. */
const VALUE_AT = 4;
const LOSERS_BYTES = 4;

export function encodeRecord({ hasElements, cells }: RowRecord): Uint8Array {
  const writes: Head[] = [];
  let length = WRITES_AT;
  const places = cells.map(({ name, row }) => {
    length +=
      1 + name.length + VALUE_AT + (row?.winner.value?.length ?? 0) + (row?.loserCount ? LOSERS_BYTES : 0);
    if (row === undefined) return 0;
    const known = writes.findIndex(({ id }) => id === row.winner.id || equalBytes(id, row.winner.id));
    return known < 0 ? writes.push(row.winner) - 1 : known;
  });
  const out = newBytes(length + writes.length * WRITE_BYTES);
  out[0] = Number(hasElements);
  out[1] = writes.length;
  out[2] = cells.length;
  let at = WRITES_AT;
  const append = (bytes: Uint8Array): void => {
    out.set(bytes, at);
    at += bytes.length;
  };
  for (const { id, author } of writes) {
    append(id);
    append(author);
  }
  for (const [index, { name, row }] of cells.entries()) {
    const value = row?.winner.value;
    out[at++] = name.length;
    append(name);
    out[at++] = row === undefined ? IS_LOOSE : (value ? HAS_VALUE : 0) | (row.loserCount ? HAS_LOSERS : 0);
    out[at++] = places[index]!;
    out[at++] = (value?.length ?? 0) >> 8;
    out[at++] = value?.length ?? 0;
    if (value !== undefined) append(value);
    if (row?.loserCount) for (const shift of [24, 16, 8, 0]) out[at++] = row.loserCount >>> shift;
  }
  return out;
}

/** Like `encodeRecord`, for cells that all have a small value from the same write, and no losers. */
export function encodeNewRecord(
  { id, author }: Pick<Head, "id" | "author">,
  names: readonly Uint8Array[],
  contents: readonly string[],
): Uint8Array {
  const lengths = contents.map(byteCount);
  let at = WRITES_AT + WRITE_BYTES;
  const out = newBytes(
    names.reduce((sum, name, cell) => sum + 1 + name.length + VALUE_AT + lengths[cell]!, at),
  );
  out[1] = 1;
  out[2] = names.length;
  out.set(id, WRITES_AT);
  out.set(author, WRITES_AT + ID_BYTES);
  for (let cell = 0; cell < names.length; cell++) {
    const name = names[cell]!;
    const content = contents[cell]!;
    const length = lengths[cell]!;
    out[at++] = name.length;
    out.set(name, at);
    at += name.length;
    out[at++] = HAS_VALUE;
    out[at++] = 0;
    out[at++] = length >> 8;
    out[at++] = length;
    if (length > content.length) out.set(utf8(content), at);
    else for (let unit = 0; unit < length; unit++) out[at + unit] = content.charCodeAt(unit);
    at += length;
  }
  return out;
}

/** Returns views of `bytes`. Throws `corrupt` if they are not a record. */
export function decodeRecord(bytes: Uint8Array): RowRecord {
  const writes: Pick<Head, "id" | "author">[] = [];
  let at = WRITES_AT;
  for (; writes.length < bytes[1]!; at += WRITE_BYTES)
    writes.push({
      id: bytes.subarray(at, at + ID_BYTES) as IntentionId,
      author: bytes.subarray(at + ID_BYTES, at + WRITE_BYTES) as PubKey,
    });
  const cells: RecordCell[] = [];
  while (at < bytes.length) {
    const kindAt = at + 1 + bytes[at]!;
    const name = bytes.subarray(at + 1, kindAt);
    const kind = bytes[kindAt]!;
    const write = writes[bytes[kindAt + 1]!];
    const end = valueEnd(bytes, kindAt);
    at = cellEnd(bytes, kindAt);
    if (kind === IS_LOOSE) cells.push({ name, row: undefined });
    else if (write !== undefined) {
      const value = kind & HAS_VALUE ? bytes.subarray(kindAt + VALUE_AT, end) : undefined;
      const loserCount = at === end ? 0 : bytes.subarray(end, at).reduce((sum, byte) => sum * 256 + byte, 0);
      cells.push({ name, row: { winner: { id: write.id, author: write.author, value }, loserCount } });
    }
  }
  if (at !== bytes.length || cells.length !== bytes[2] || cells.length > RECORD_CELL_COUNT_MAX)
    throw damagedState(`a row's record of ${bytes.length} bytes is invalid`);
  return { hasElements: hasElements(bytes), cells };
}

export function hasElements(record: Uint8Array): boolean {
  return record[0] === 1;
}

export function hasLosers(record: Uint8Array): boolean {
  for (let at = WRITES_AT + record[1]! * WRITE_BYTES; at < record.length;) {
    const kindAt = at + 1 + record[at]!;
    if (record[kindAt]! & HAS_LOSERS) return true;
    at = cellEnd(record, kindAt);
  }
  return false;
}

/** Far below `READ_WEIGHT_MAX`, so such a row is never cropped. */
const SHAPED_BYTES_MAX = 128 << 10;
/** For each first byte of a content, the lowest one of the same kind. */
const KIND_BYTES = Array.from({ length: 256 }, (_, byte) => kindOfContent(String.fromCharCode(byte))).map(
  (kind, _, kinds) => kinds.indexOf(kind),
);

/**
 * Returns a text that is equal for records with the same names and kinds of values. Undefined if the record is invalid, or if
 * its row may have more: sets, conflicts or loose cells.
 */
export function shapeOf(record: Uint8Array): string | undefined {
  const { length } = record;
  if (hasElements(record) || record[2]! >= RECORD_CELL_COUNT_MAX || length > SHAPED_BYTES_MAX)
    return undefined;
  const shape: number[] = [];
  let size = 0;
  let at = WRITES_AT + record[1]! * WRITE_BYTES;
  for (let left = record[2]!; left > 0; left--) {
    const kindAt = at + 1 + record[at]!;
    if (record[kindAt]! > HAS_VALUE || record[kindAt + 1]! >= record[1]!) return undefined;
    while (at <= kindAt) shape[size++] = record[at++]!;
    at = valueEnd(record, kindAt);
    shape[size++] = at === kindAt + VALUE_AT ? 0xff : KIND_BYTES[record[kindAt + VALUE_AT]!]!;
  }
  return at === length ? String.fromCharCode.apply(undefined, shape) : undefined;
}

/** Results of `findCell`. */
export const ABSENT = -1;
export const UNKNOWN = -2;
/** With more large values before a cell, readers may not get to it; see `READ_WEIGHT_MAX`. */
const LARGE_COUNT_MAX = 4;

/** For scans: returns the place of a cell without decoding the others. `UNKNOWN` if the record alone does not show it. */
export function findCell(record: Uint8Array, name: Uint8Array): number {
  let largeCount = 0;
  for (let at = WRITES_AT + record[1]! * WRITE_BYTES; at < record.length;) {
    const kindAt = at + 1 + record[at]!;
    const isElsewhere = record[kindAt] === IS_LOOSE || record[kindAt] === HAS_LOSERS;
    if (isNamed(record, at, name)) return isElsewhere ? UNKNOWN : kindAt;
    if (isElsewhere && ++largeCount > LARGE_COUNT_MAX) return UNKNOWN;
    at = cellEnd(record, kindAt);
  }
  return record[2] === RECORD_CELL_COUNT_MAX ? UNKNOWN : ABSENT;
}

/** `place` is a result of `findCell`, as below. */
export function contentAt(record: Uint8Array, place: number): string {
  return decodeUtf8(record, place + VALUE_AT, valueEnd(record, place));
}

export function hasValueAt(record: Uint8Array, place: number): boolean {
  return (record[place]! & HAS_VALUE) !== 0;
}

export function writeAt(record: Uint8Array, place: number): IntentionId {
  const at = WRITES_AT + record[place + 1]! * WRITE_BYTES;
  return record.subarray(at, at + ID_BYTES) as IntentionId;
}

function isNamed(record: Uint8Array, at: number, name: Uint8Array): boolean {
  if (record[at] !== name.length) return false;
  for (let index = 0; index < name.length; index++) if (record[at + 1 + index] !== name[index]) return false;
  return true;
}

function valueEnd(record: Uint8Array, kindAt: number): number {
  return kindAt + VALUE_AT + ((record[kindAt + 2]! << 8) | record[kindAt + 3]!);
}

function cellEnd(record: Uint8Array, kindAt: number): number {
  return valueEnd(record, kindAt) + (record[kindAt]! & HAS_LOSERS ? LOSERS_BYTES : 0);
}
