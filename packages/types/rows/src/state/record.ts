/**
 * The bytes of a *record*: the one entry in which layout 2 of the state keeps a row. It is a released format.
 * Core; no I/O.
 *
 * A row consists of *cells*, such as its fields, and each is a multi-value register. A register has a *winner*, the
 * latest of its concurrent writes, and may have *losers*, which are in another table. kvstore calls the winner with the
 * number of losers a `Row`. Layout 1 has an entry for each cell. A record is smaller and faster, because it names each
 * write only once:
 *
 *   record  hasElements u8 ‖ number of writes u8 ‖ number of cells u8 ‖ write… ‖ cell…
 *   write   id [40] ‖ author [32]
 *   cell    length u8 ‖ name ‖ flags u8 ‖ index of its write u8 ‖ length u16 ‖ value ‖ losers u32, only with HAS_LOSERS
 *
 * Numbers are big-endian. Cells are in the order of their names, and writes in that of their first use. So nodes with
 * the same registers store the same bytes, which they must, because they compare hashes of their states.
 *
 * A record lists only the first 64 cells of its row, and no elements of sets. The other cells have entries of their
 * own. A *loose* cell has one too: the record lists its name, but its value is too large for the record.
 *
 * A scan calls `findCell` and the other readers at the end of this file for each row. For speed, they work on offsets,
 * and create no objects for cells.
 */
import type { Head, Row } from "@lattice/kvstore/internal";
import { equalBytes, ID_BYTES, newBytes, PUBKEY_BYTES, type IntentionId, type PubKey } from "@lattice/model";
import { damagedState } from "@lattice/store";
import { RECORD_CELL_COUNT_MAX, RECORD_VALUE_BYTES_MAX } from "../limits.ts";
import { decodeUtf8, writeUtf8 } from "../utf8.ts";
import { kindOfContent } from "./content.ts";

export interface RecordCell {
  /** What its key has after that of the record, such as "ftitle" for the field "title". */
  readonly name: Uint8Array;
  /** Undefined if the cell is loose. */
  readonly row: Row | undefined;
}

export interface RowRecord {
  /**
   * Whether the row has ever had an element of a set. If not, readers need not look for any. It is never reset, so the
   * record is the same whether or not a snapshot has dropped the entries of removed elements.
   */
  hasElements: boolean;
  readonly cells: RecordCell[];
}

// Offsets in a record.
const HAS_ELEMENTS_AT = 0;
const WRITE_COUNT_AT = 1;
const CELL_COUNT_AT = 2;
const WRITES_AT = 3;
const WRITE_BYTES = ID_BYTES + PUBKEY_BYTES;

// Offsets in a cell. The name before them varies in length, so they count from the cell's flags.
const WRITE_INDEX_OFFSET = 1;
const VALUE_LENGTH_OFFSET = 2;
const VALUE_OFFSET = 4;
const NAME_LENGTH_BYTES = 1;
const LOSERS_BYTES = 4;

// The flags of a cell. Without `HAS_VALUE`, the winner is a removal.
// `IS_LOOSE` comes alone, with zeros for the write and length.
const HAS_VALUE = 1;
const HAS_LOSERS = 2;
const IS_LOOSE = 4;

export function encodeRecord({ hasElements, cells }: RowRecord): Uint8Array {
  const writes: Head[] = [];
  const writeIndexes = cells.map(({ row }) => (row === undefined ? 0 : listWrite(writes, row.winner)));

  let length = WRITES_AT + writes.length * WRITE_BYTES;
  for (const { name, row } of cells) {
    length += NAME_LENGTH_BYTES + name.length + VALUE_OFFSET + (row?.winner.value?.length ?? 0);
    if (row?.loserCount) length += LOSERS_BYTES;
  }

  const out = newBytes(length);
  out[HAS_ELEMENTS_AT] = Number(hasElements);
  out[WRITE_COUNT_AT] = writes.length;
  out[CELL_COUNT_AT] = cells.length;

  let at = WRITES_AT;
  const append = (bytes: Uint8Array): void => {
    out.set(bytes, at);
    at += bytes.length;
  };
  for (const { id, author } of writes) {
    append(id);
    append(author);
  }

  // A `Uint8Array` keeps only the lowest byte of a number, so the shifts need no masks.
  for (const [index, { name, row }] of cells.entries()) {
    const value = row?.winner.value;
    const valueLength = value?.length ?? 0;
    out[at++] = name.length;
    append(name);
    out[at++] = flagsOf(row);
    out[at++] = writeIndexes[index]!;
    out[at++] = valueLength >> 8;
    out[at++] = valueLength;
    if (value !== undefined) append(value);
    if (row?.loserCount) for (const shift of [24, 16, 8, 0]) out[at++] = row.loserCount >>> shift;
  }
  return out;
}

/** Adds a write to the list unless that has it, and returns its index. */
function listWrite(writes: Head[], write: Head): number {
  // Decoded cells of one write share the array of its id, so `===` mostly saves comparing the bytes.
  const known = writes.findIndex(({ id }) => id === write.id || equalBytes(id, write.id));
  if (known >= 0) return known;
  writes.push(write);
  return writes.length - 1;
}

function flagsOf(row: Row | undefined): number {
  if (row === undefined) return IS_LOOSE;
  return (row.winner.value ? HAS_VALUE : 0) | (row.loserCount ? HAS_LOSERS : 0);
}

const CELL_BYTES_MAX = NAME_LENGTH_BYTES + 0xff + VALUE_OFFSET + RECORD_VALUE_BYTES_MAX;
/** The largest result of `encodeNewRecord` fits. It is created on first use. */
let newRecordBuffer: Uint8Array | undefined;

/**
 * A faster `encodeRecord` for imports, which gives the same bytes. All cells must have a small value from one write,
 * and no losers. `names` must be sorted, and `contents` has the value for each.
 *
 * The next call overwrites the result. A table copies what it stores, so new memory for each row would only be garbage.
 */
export function encodeNewRecord(
  { id, author }: Pick<Head, "id" | "author">,
  names: readonly Uint8Array[],
  contents: readonly string[],
): Uint8Array {
  const cellsAt = WRITES_AT + WRITE_BYTES;
  // Nothing writes the byte `hasElements`, so it stays false.
  const out = (newRecordBuffer ??= new Uint8Array(cellsAt + RECORD_CELL_COUNT_MAX * CELL_BYTES_MAX));
  out[WRITE_COUNT_AT] = 1;
  out[CELL_COUNT_AT] = names.length;
  out.set(id, WRITES_AT);
  out.set(author, WRITES_AT + ID_BYTES);

  let at = cellsAt;
  for (let cell = 0; cell < names.length; cell++) {
    const name = names[cell]!;
    out[at++] = name.length;
    // For short names, a loop is faster than `set`.
    for (let index = 0; index < name.length; index++) out[at++] = name[index]!;

    const valueLength = writeUtf8(contents[cell]!, out, at + VALUE_OFFSET);
    out[at++] = HAS_VALUE;
    out[at++] = 0; // The index of the only write.
    out[at++] = valueLength >> 8;
    out[at++] = valueLength;
    at += valueLength;
  }
  return out.subarray(0, at);
}

/** The names, ids and values in the result are views of `bytes`. Throws `corrupt` if they are not a record. */
export function decodeRecord(bytes: Uint8Array): RowRecord {
  const writes: Pick<Head, "id" | "author">[] = [];
  let at = WRITES_AT;
  while (writes.length < bytes[WRITE_COUNT_AT]!) {
    writes.push({
      id: bytes.subarray(at, at + ID_BYTES) as IntentionId,
      author: bytes.subarray(at + ID_BYTES, at + WRITE_BYTES) as PubKey,
    });
    at += WRITE_BYTES;
  }

  const cells: RecordCell[] = [];
  while (at < bytes.length) {
    const flagsAt = flagsAtOf(bytes, at);
    const name = bytes.subarray(at + NAME_LENGTH_BYTES, flagsAt);
    const flags = bytes[flagsAt]!;
    const write = writes[bytes[flagsAt + WRITE_INDEX_OFFSET]!];
    const losersAt = valueEnd(bytes, flagsAt);
    at = cellEnd(bytes, flagsAt);

    if (flags === IS_LOOSE) {
      cells.push({ name, row: undefined });
      continue;
    }
    // A damaged cell that names no write is left out, so the check of the count below fails.
    if (write === undefined) continue;
    const value = flags & HAS_VALUE ? bytes.subarray(flagsAt + VALUE_OFFSET, losersAt) : undefined;
    const loserCount = at === losersAt ? 0 : readBigEndian(bytes.subarray(losersAt, at));
    cells.push({ name, row: { winner: { id: write.id, author: write.author, value }, loserCount } });
  }

  const hasValidCount = cells.length === bytes[CELL_COUNT_AT] && cells.length <= RECORD_CELL_COUNT_MAX;
  if (at !== bytes.length || !hasValidCount)
    throw damagedState(`a row's record of ${bytes.length} bytes is invalid`);
  return { hasElements: hasElements(bytes), cells };
}

function readBigEndian(bytes: Uint8Array): number {
  return bytes.reduce((sum, byte) => sum * 256 + byte, 0);
}

export function hasElements(record: Uint8Array): boolean {
  return record[HAS_ELEMENTS_AT] === 1;
}

/** Whether a cell that the record holds has concurrent writes. */
export function hasLosers(record: Uint8Array): boolean {
  for (let at = firstCellAt(record); at < record.length;) {
    const flagsAt = flagsAtOf(record, at);
    if (record[flagsAt]! & HAS_LOSERS) return true;
    at = cellEnd(record, flagsAt);
  }
  return false;
}

/**
 * Readers get only the first 1.5 MiB of a row, and the indexes count only that part. The row of a record up to this
 * size is far below that limit, so all its cells are counted. A larger record gets no shape.
 */
const SHAPED_BYTES_MAX = 128 << 10;
/** The kind of a value, such as "number", for each first byte of its JSON. */
const KIND_BY_BYTE = Array.from({ length: 256 }, (_, byte) => kindOfContent(String.fromCharCode(byte)));
/** A number for each kind, by the same first byte: the lowest byte that gives this kind. So all digits get one code. */
const KIND_CODE_BY_BYTE = KIND_BY_BYTE.map((kind) => KIND_BY_BYTE.indexOf(kind));
/** The code of a removal. No kind has it, because a lower byte already gives "number". */
const NO_VALUE_CODE = 0xff;

/**
 * Returns a text that is equal for records with the same names and kinds of values, so that the indexes
 * can count such rows without decoding each. Undefined if the record is invalid, or if its row may have more than the
 * record shows: sets, losers, or cells that are loose or not listed.
 */
export function shapeOf(record: Uint8Array): string | undefined {
  const { length } = record;
  const cellCount = record[CELL_COUNT_AT]!;
  // A full list may be followed by cells that it lacks.
  if (hasElements(record) || cellCount >= RECORD_CELL_COUNT_MAX || length > SHAPED_BYTES_MAX)
    return undefined;

  const shape: number[] = [];
  let size = 0;
  let at = firstCellAt(record);
  for (let left = cellCount; left > 0; left--) {
    const flagsAt = flagsAtOf(record, at);
    // The other two flags are both greater than `HAS_VALUE`. A cell lacks its write only in a damaged record.
    const isLooseOrHasLosers = record[flagsAt]! > HAS_VALUE;
    const lacksWrite = record[flagsAt + WRITE_INDEX_OFFSET]! >= record[WRITE_COUNT_AT]!;
    if (isLooseOrHasLosers || lacksWrite) return undefined;

    // Each cell adds the length of its name, its name, its flags, and then the kind of its value.
    while (at <= flagsAt) shape[size++] = record[at++]!;
    const valueAt = flagsAt + VALUE_OFFSET;
    at = valueEnd(record, flagsAt);
    shape[size++] = at === valueAt ? NO_VALUE_CODE : KIND_CODE_BY_BYTE[record[valueAt]!]!;
  }
  // In a valid record, the last cell ends at the last byte. The text gets one letter for each number.
  return at === length ? String.fromCharCode.apply(undefined, shape) : undefined;
}

/** From `findCell`: the row has no such cell. Like `UNKNOWN`, it is negative, so it differs from every offset. */
export const ABSENT = -1;
/**
 * From `findCell`: the record alone does not show what readers get for the cell, so the caller must read the whole row.
 */
export const UNKNOWN = -2;
/**
 * Readers get only the first 1.5 MiB of a row, and a scan must not see more. A value outside the record can have
 * 256 KiB. So a cell is certainly within that limit only if at most this many such values come before it.
 */
const OUTSIDE_COUNT_MAX = 4;

/** Returns the offset of a cell's flags, which the next functions take. Or returns `ABSENT` or `UNKNOWN`. */
export function findCell(record: Uint8Array, name: Uint8Array): number {
  let outsideCount = 0;
  for (let at = firstCellAt(record); at < record.length;) {
    const flagsAt = flagsAtOf(record, at);
    // `HAS_LOSERS` alone means that the winner is a removal. The cell then shows the value of a loser, if one has a
    // value, and losers are outside the record.
    const isValueOutside = record[flagsAt] === IS_LOOSE || record[flagsAt] === HAS_LOSERS;
    if (isNamed(record, at, name)) return isValueOutside ? UNKNOWN : flagsAt;
    if (isValueOutside) outsideCount += 1;
    if (outsideCount > OUTSIDE_COUNT_MAX) return UNKNOWN;
    at = cellEnd(record, flagsAt);
  }
  const mayHaveUnlistedCells = record[CELL_COUNT_AT] === RECORD_CELL_COUNT_MAX;
  return mayHaveUnlistedCells ? UNKNOWN : ABSENT;
}

/** The winner's value as a text, which is empty for a removal. */
export function contentAt(record: Uint8Array, flagsAt: number): string {
  return decodeUtf8(record, flagsAt + VALUE_OFFSET, valueEnd(record, flagsAt));
}

/** The offset of the winner's value. */
export function valueStart(flagsAt: number): number {
  return flagsAt + VALUE_OFFSET;
}

export function hasValueAt(record: Uint8Array, flagsAt: number): boolean {
  return (record[flagsAt]! & HAS_VALUE) !== 0;
}

/** The id of the winner. */
export function writeAt(record: Uint8Array, flagsAt: number): IntentionId {
  const at = WRITES_AT + record[flagsAt + WRITE_INDEX_OFFSET]! * WRITE_BYTES;
  return record.subarray(at, at + ID_BYTES) as IntentionId;
}

/** The id and the author of a cell's only head. Undefined if the cell has losers. */
export function onlyWriteAt(record: Uint8Array, flagsAt: number): Pick<Head, "id" | "author"> | undefined {
  if (record[flagsAt]! & HAS_LOSERS) return undefined;
  const at = WRITES_AT + record[flagsAt + WRITE_INDEX_OFFSET]! * WRITE_BYTES;
  return { id: writeAt(record, flagsAt), author: record.subarray(at + ID_BYTES, at + WRITE_BYTES) as PubKey };
}

function isNamed(record: Uint8Array, cellAt: number, name: Uint8Array): boolean {
  if (record[cellAt] !== name.length) return false;
  const nameAt = cellAt + NAME_LENGTH_BYTES;
  for (let index = 0; index < name.length; index++) if (record[nameAt + index] !== name[index]) return false;
  return true;
}

function firstCellAt(record: Uint8Array): number {
  return WRITES_AT + record[WRITE_COUNT_AT]! * WRITE_BYTES;
}

function flagsAtOf(record: Uint8Array, cellAt: number): number {
  return cellAt + NAME_LENGTH_BYTES + record[cellAt]!;
}

export function valueEnd(record: Uint8Array, flagsAt: number): number {
  const lengthAt = flagsAt + VALUE_LENGTH_OFFSET;
  return flagsAt + VALUE_OFFSET + ((record[lengthAt]! << 8) | record[lengthAt + 1]!);
}

function cellEnd(record: Uint8Array, flagsAt: number): number {
  return valueEnd(record, flagsAt) + (record[flagsAt]! & HAS_LOSERS ? LOSERS_BYTES : 0);
}
