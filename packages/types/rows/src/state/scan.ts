/** Passes over rows in the order of their keys, and decodes only the fields that the caller asks for. Core; no I/O. */
import { utf8 } from "@lattice/model";
import type { StateRange, StateReader } from "@lattice/store";
import type { Json } from "../query.ts";
import { kindsOf } from "./catalog.ts";
import { isValue, valueOf } from "./content.ts";
import { BIRTH, CELLS, cellName, EXISTENCE, isRecordKey, type RowName } from "./keys.ts";
import { ABSENT, contentAt, findCell, hasElements, hasValueAt, shapeOf, UNKNOWN, writeAt } from "./record.ts";
import { StoredRow, timeOf } from "./stored-row.ts";
import { decodeUtf8 } from "../utf8.ts";

const BATCH_COST_MAX = 500;
const EXISTENCE_NAME = utf8(EXISTENCE);
const BIRTH_NAME = utf8(BIRTH);

export interface Batch {
  /** Deleted ones too. Use them before the state changes. */
  readonly rows: readonly ScannedRow[];
  /** See `TURN_COST_MAX`. It grows as the rows are read. */
  cost: number;
  /** The range of the next batch; undefined after the last. */
  readonly rest: StateRange | undefined;
}

/** Keeps no range open. */
export function scanBatch(read: StateReader, range: StateRange): Batch {
  const batch = new ScannedBatch(read);
  for (const [key, value] of read.table(CELLS).range(range)) {
    if (isRecordKey(key)) batch.rows.push(new ScannedRow(batch, key, value));
    else if (key.at(-2) === 0 && key.at(-1) === EXISTENCE_NAME[0])
      batch.rows.push(new ScannedRow(batch, key));
    if ((batch.cost += 1 + (value.length >> 10)) < BATCH_COST_MAX) continue;
    const { gte: _gte, ...others } = range;
    batch.rest = range.reverse === true ? { ...range, lt: key } : { ...others, gt: key };
    break;
  }
  return batch;
}

/** Yields the rows that were ever written. Each is read when its turn comes. */
export function* allRows(read: StateReader): Iterable<StoredRow> {
  for (let range: StateRange | undefined = {}; range !== undefined;) {
    const { rows, rest }: Batch = scanBatch(read, range);
    for (const row of rows) yield new StoredRow(read, row);
    range = rest;
  }
}

class ScannedBatch implements Batch {
  readonly rows: ScannedRow[] = [];
  cost = 0;
  rest: StateRange | undefined;
  readonly read: StateReader;
  readonly #names = new Map<string, Uint8Array>();
  readonly #isSet = new Map<string, boolean>();

  constructor(read: StateReader) {
    this.read = read;
  }

  nameOf(field: string): Uint8Array {
    let name = this.#names.get(field);
    if (name === undefined) this.#names.set(field, (name = utf8(cellName({ field }))));
    return name;
  }

  /** Only a batch of one table is asked for values. */
  mayBeSet(row: RowName, field: string): boolean {
    if (!this.#isSet.has(field)) this.#isSet.set(field, kindsOf(this.read, row.table, field).has("set"));
    return this.#isSet.get(field)!;
  }
}

/** Answers as `StoredRow` does, and asks that if the record alone does not tell. */
export class ScannedRow implements RowName {
  readonly #batch: ScannedBatch;
  readonly #key: Uint8Array;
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

  get id(): string {
    return decodeUtf8(this.#key, this.#key.indexOf(0) + 1, this.#key.lastIndexOf(0));
  }

  get whole(): StoredRow {
    if (this.#whole !== undefined) return this.#whole;
    this.#whole = new StoredRow(this.#batch.read, this, this.#record);
    this.#batch.cost += this.#whole.cost;
    return this.#whole;
  }

  /** See `shapeOf`. Also undefined if its name is not ASCII. */
  get shape(): string | undefined {
    const key = this.#key;
    for (let at = key.length - 1; at >= 0; at--) if (key[at]! >= 0x80) return undefined;
    return this.#record && shapeOf(this.#record);
  }

  get exists(): boolean {
    const place = this.#find(EXISTENCE_NAME);
    return place < 0 ? this.whole.exists : hasValueAt(this.#record!, place);
  }

  value(name: string): Json | undefined {
    if (name === "id") return this.id;
    if (name === "$author") return this.whole.value(name);
    if (name[0] === "$") return this.#time(name === "$created");
    const place = this.#find(this.#batch.nameOf(name));
    if (place === UNKNOWN || (hasElements(this.#record!) && this.#batch.mayBeSet(this, name)))
      return this.whole.value(name);
    const content = place === ABSENT ? "" : contentAt(this.#record!, place);
    return isValue(content) ? valueOf(content) : undefined;
  }

  #time(isCreation: boolean): number {
    const place = this.#find(isCreation ? BIRTH_NAME : EXISTENCE_NAME);
    if (place < 0) return isCreation ? this.whole.createdMs : this.whole.updatedMs;
    const given = isCreation ? contentAt(this.#record!, place).split(" ")[1] : undefined;
    return given === undefined ? timeOf(writeAt(this.#record!, place)) : Number(given);
  }

  #find(name: Uint8Array): number {
    return this.#record === undefined ? UNKNOWN : findCell(this.#record, name);
  }
}
