/**
 * Passes over many rows in the order of their keys, for queries, indexes and copies. Core; no I/O.
 *
 * A scan goes in batches of bounded work, so that its caller can pause between them. For speed, it decodes only the
 * fields that the caller asks for, straight from the *record*: the entry that packs a row in layout 2. If the record
 * does not have the answer, or if the state has layout 1, it falls back on `StoredRow`, which reads the whole row.
 *
 * The keys that matter here, with `0` for a zero byte:
 *
 *   table 0 id 0      the record, in layout 2
 *   table 0 id 0 "a"  whether the row exists, in layout 1; each row has exactly one of these two entries
 */
import { utf8 } from "@lattice/model";
import { damagedState, type StateRange, type StateReader } from "@lattice/store";
import { fieldOfInstant, instantOf } from "../instants.ts";
import type { Json } from "../query.ts";
import { decodeUtf8 } from "../utf8.ts";
import { kindsOf } from "./catalog.ts";
import { createdMsInBirth, FILE_MARK, isValue, REMOVED, valueOf } from "./content.ts";
import { JoinedTexts } from "./joined-texts.ts";
import { BIRTH, cellName, CELLS, EXISTENCE, isRecordKey, type RowName } from "./keys.ts";
import { withoutLenses } from "./lens.ts";
import {
  ABSENT,
  contentAt,
  findCell,
  hasElements,
  hasValueAt,
  onlyWriteAt,
  shapeOf,
  UNKNOWN,
  valueEnd,
  valueStart,
  writeAt,
} from "./record.ts";
import { StoredRow, timeOf } from "./stored-row.ts";

/** By default, a batch ends at this *cost*, an estimate of work. Each entry costs 1, and 1 more for each KiB. */
const BATCH_COST_MAX = 500;
const EXISTENCE_NAME = utf8(EXISTENCE);
const BIRTH_NAME = utf8(BIRTH);
const [QUOTE, BACKSLASH, COMMA, FILE_BYTE] = utf8(`"\\,${FILE_MARK}`) as unknown as [
  number,
  number,
  number,
  number,
];

interface AskedField {
  readonly field: string;
  /** The name of its cell. */
  readonly name: Uint8Array;
  readonly unitCountMax: number;
}

export interface Batch {
  /** Includes deleted rows. All rows read from the state on demand, so use them before that changes. */
  readonly rows: readonly ScannedRow[];
  /** The work so far, in the unit of `TURN_COST_MAX`. It grows when a row has to be read whole. */
  cost: number;
  /** The range of the next batch; undefined after the last. */
  readonly rest: StateRange | undefined;
}

/**
 * Reads the first rows in a range. It keeps no iterator open, so the caller may pause or write before the next batch.
 */
export function scanBatch(read: StateReader, range: StateRange, costMax: number = BATCH_COST_MAX): Batch {
  const batch = new ScannedBatch(withoutLenses(read));
  const lastKey = batch.fill(read.table(CELLS).range(range), costMax);
  batch.rest = lastKey && rangeAfter(range, lastKey);
  return batch;
}

/** Returns the `id` of each row, faster than asking each. */
export function idsOf(rows: readonly ScannedRow[]): string[] {
  const joined = new JoinedTexts();
  for (const row of rows) row.addId(joined);
  return joined.text().split("\0", rows.length);
}

/**
 * Returns the `value` of each row of one batch, faster than asking each: it copies their JSON from the records, and
 * parses it in one call. A text with more than `unitCountMax` code units may come with only that many.
 */
export function valuesOf(
  rows: readonly ScannedRow[],
  field: string,
  unitCountMax: number,
): (Json | undefined)[] {
  const timeField = fieldOfInstant(field);
  // The start of a longer text could look like another time, so the texts come whole.
  if (timeField !== undefined) return valuesOf(rows, timeField, Infinity).map(instantOf);
  if (field === "id" || field[0] === "$") return rows.map((row) => row.value(field));
  const asked = { field, name: utf8(cellName({ field })), unitCountMax };
  const joined = new JoinedTexts();
  const isCopied = rows.map((row) => row.addValue(joined, asked));
  // Each copy ends with a comma, so a last item must follow.
  const copies = valueOf(`[${joined.text()}0]`) as Json[];
  let next = 0;
  const values = rows.map((row, at) => (isCopied[at] ? copies[next++] : row.value(field)));
  if (next !== copies.length - 1) throw damagedState("a value of a row is not JSON");
  return values;
}

/** Whether each of these bytes of JSON is one code unit of a text. */
function isPlainText(json: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (json[at]! >= 0x80 || json[at] === BACKSLASH) return false;
  return true;
}

/** The key of no other cell ends like this: a field's name follows an "f", and an element is JSON. */
function isExistenceKey(key: Uint8Array): boolean {
  return key.at(-2) === 0 && key.at(-1) === EXISTENCE_NAME[0];
}

/** The part of a range that follows a key, in the range's direction. */
function rangeAfter(range: StateRange, key: Uint8Array): StateRange {
  if (range.reverse === true) return { ...range, lt: key };
  // A range may have only one bound at each end, so `gte` must go. Above, `lte` needs no such care: no caller sets it.
  const { gte: _gte, ...others } = range;
  return { ...others, gt: key };
}

/**
 * Yields all rows of all tables, also deleted ones. The caller may pause between rows, and the batch may then be
 * outdated. So each row is read again just before it is yielded.
 */
export function* allRows(read: StateReader): Iterable<StoredRow> {
  let range: StateRange | undefined = {};
  while (range !== undefined) {
    const { rows, rest }: Batch = scanBatch(read, range);
    for (const row of rows) yield new StoredRow(read, row);
    range = rest;
  }
}

/** A batch also remembers answers that are the same for all its rows. */
class ScannedBatch implements Batch {
  readonly rows: ScannedRow[] = [];
  cost = 0;
  rest: StateRange | undefined;
  readonly read: StateReader;
  readonly #cellNameByField = new Map<string, Uint8Array>();
  readonly #mayBeSetByField = new Map<string, boolean>();

  constructor(read: StateReader) {
    this.read = read;
  }

  /** Returns the last key that it has taken if the batch is full, and undefined if the entries have ended. */
  fill(
    entries: Iterable<readonly [key: Uint8Array, value: Uint8Array]>,
    costMax: number,
  ): Uint8Array | undefined {
    for (const entry of entries) {
      // Destructuring would make the engine compile a second iterator into this loop.
      const key = entry[0];
      const value = entry[1];
      // All other entries are further cells of a row, such as fields. They only count as work.
      if (isRecordKey(key)) this.rows.push(new ScannedRow(this, key, value));
      else if (isExistenceKey(key)) this.rows.push(new ScannedRow(this, key));

      this.cost += 1 + (value.length >> 10);
      if (this.cost >= costMax) return key;
    }
    return undefined;
  }

  cellNameOf(field: string): Uint8Array {
    let name = this.#cellNameByField.get(field);
    if (name === undefined) {
      name = utf8(cellName({ field }));
      this.#cellNameByField.set(field, name);
    }
    return name;
  }

  /**
   * Whether the field is a set in any row of the table. The answer is kept by field alone, because callers ask for
   * values only in a batch of one table.
   */
  mayBeSet(row: RowName, field: string): boolean {
    if (!this.#mayBeSetByField.has(field))
      this.#mayBeSetByField.set(field, kindsOf(this.read, row.table, field).has("set"));
    return this.#mayBeSetByField.get(field)!;
  }
}

/** A row of a batch. It gives the same answers as `StoredRow`, but decodes each only when it is asked. */
export class ScannedRow implements RowName {
  readonly #batch: ScannedBatch;
  readonly #key: Uint8Array;
  /** Undefined in layout 1. */
  readonly #record: Uint8Array | undefined;
  #whole: StoredRow | undefined;

  constructor(batch: ScannedBatch, key: Uint8Array, record?: Uint8Array) {
    this.#batch = batch;
    this.#key = key;
    this.#record = record;
  }

  get table(): string {
    return decodeUtf8(this.#key, 0, this.#key.indexOf(0));
  }

  /** The last zero ends the id in both kinds of key that a row can have here. */
  get id(): string {
    return decodeUtf8(this.#key, this.#key.indexOf(0) + 1, this.#key.lastIndexOf(0));
  }

  /** Reads all of the row, once. */
  get whole(): StoredRow {
    if (this.#whole !== undefined) return this.#whole;
    this.#whole = new StoredRow(this.#batch.read, this, this.#record);
    this.#batch.cost += this.#whole.cost;
    return this.#whole;
  }

  /**
   * A text that is equal for rows with the same fields and kinds of values, or undefined if that is not cheap to know.
   * A rebuild of the indexes counts such rows as one group. But the indexes also count the ids with certain letters
   * outside ASCII, which a shape does not show. So a row has no shape if its key is not ASCII.
   */
  get shape(): string | undefined {
    const key = this.#key;
    for (let at = key.length - 1; at >= 0; at--) if (key[at]! >= 0x80) return undefined;
    return this.#record && shapeOf(this.#record);
  }

  get exists(): boolean {
    const offset = this.#find(EXISTENCE_NAME);
    return offset < 0 ? this.whole.exists : hasValueAt(this.#record!, offset);
  }

  /** Takes the name of a field or an instant field, or `id`, `$author`, `$created` or `$updated`. */
  value(name: string): Json | undefined {
    if (name === "id") return this.id;
    // `$author` has no shortcut here. The two times do.
    if (name === "$author") return this.whole.value(name);
    const timeField = fieldOfInstant(name);
    if (timeField !== undefined) return instantOf(this.value(timeField));
    if (name[0] === "$") return name === "$created" ? this.#createdMs() : this.#updatedMs();

    const offset = this.#find(this.#batch.cellNameOf(name));
    if (offset === UNKNOWN) return this.whole.value(name);
    // A set hides a value of the same name, and its elements are outside the record. So the whole row is read if the
    // field may be a set. The two tests rule that out for most fields.
    if (hasElements(this.#record!) && this.#batch.mayBeSet(this, name)) return this.whole.value(name);

    const content = offset === ABSENT ? REMOVED : contentAt(this.#record!, offset);
    return isValue(content) ? valueOf(content) : undefined;
  }

  /** The only head of a cell. Undefined if it has none or several, or if the record does not show it. */
  onlyWriteOf(name: Uint8Array): ReturnType<typeof onlyWriteAt> {
    const offset = this.#find(name);
    return offset < 0 ? undefined : onlyWriteAt(this.#record!, offset);
  }

  /** Adds the id and a zero. */
  addId(texts: JoinedTexts): void {
    const key = this.#key;
    texts.add(key, key.indexOf(0) + 1, this.#record === undefined ? key.length - 1 : key.length);
  }

  /** Adds the JSON of a cell and a comma. Returns false instead if the record alone shows no value for it. */
  addValue(texts: JoinedTexts, { field, name, unitCountMax }: AskedField): boolean {
    const offset = this.#find(name);
    if (offset < 0) return false;
    const record = this.#record!;
    const from = valueStart(offset);
    const to = valueEnd(record, offset);
    if (from === to || record[from] === FILE_BYTE) return false;
    if (hasElements(record) && this.#batch.mayBeSet(this, field)) return false;

    const cutAt = from + 1 + unitCountMax;
    const isCut = cutAt < to && record[from] === QUOTE && isPlainText(record, from, cutAt);
    texts.add(record, from, isCut ? cutAt : to);
    if (isCut) texts.addByte(QUOTE);
    texts.addByte(COMMA);
    return true;
  }

  /**
   * The birth is the cell that an insertion writes. It has a time of its own only if the row is older than that write.
   */
  #createdMs(): number {
    const offset = this.#find(BIRTH_NAME);
    if (offset < 0) return this.whole.createdMs;
    return createdMsInBirth(contentAt(this.#record!, offset)) ?? timeOf(writeAt(this.#record!, offset));
  }

  /** Every write to a row writes its existence, so that has the time of the latest. */
  #updatedMs(): number {
    const offset = this.#find(EXISTENCE_NAME);
    return offset < 0 ? this.whole.updatedMs : timeOf(writeAt(this.#record!, offset));
  }

  /**
   * Returns the offset of a cell in the record, or a negative number: `ABSENT` if the row has no such cell, and
   * `UNKNOWN` if only the whole row can tell.
   */
  #find(name: Uint8Array): number {
    return this.#record === undefined ? UNKNOWN : findCell(this.#record, name);
  }
}
