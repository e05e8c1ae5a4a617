/**
 * Lets kvstore's registers work on records, as if each had an entry of its own. So both layouts merge alike. Core; no I/O.
 *
 * A record lists the first cells of its row by name, without elements, and holds those whose value is small. All others are
 * *loose*: they have an entry as in layout 1. No cell ever goes, so its place does not depend on the order of writes.
 */
import {
  decodeRow,
  encodeRow,
  obsoleteRegisterRows,
  readRegisters,
  type RegisterReader,
  type Row,
} from "@lattice/kvstore/internal";
import { compareBytes, concatBytes, equalBytes } from "@lattice/model";
import type { StateReader, StateRow, StateTable, StateTx } from "@lattice/store";
import { RECORD_CELL_COUNT_MAX, RECORD_VALUE_BYTES_MAX } from "../limits.ts";
import { cellNameStart, CELLS, isElementKey, isRecordKey } from "./keys.ts";
import { decodeRecord, encodeRecord, type RowRecord } from "./record.ts";

export const RECORD_LAYOUT = 2;

/** The registers of all rows, for reads of single keys. */
export function readCells(read: StateReader): RegisterReader {
  const table = read.table(CELLS);
  const get = (key: Uint8Array): Uint8Array | undefined => {
    const start = key.subarray(0, cellNameStart(key));
    const name = key.subarray(cellNameStart(key));
    const record = table.get(start);
    const row = record && decodeRecord(record).cells.find((cell) => equalBytes(cell.name, name))?.row;
    return row === undefined ? table.get(key) : encodeRow(row);
  };
  return readRegisters(withCells(read, { get }), CELLS);
}

/** The registers that an entry of the table holds. */
export function cellsIn(key: Uint8Array, value: Uint8Array): (readonly [key: Uint8Array, row: Row])[] {
  if (!isRecordKey(key)) return [[key, decodeRow(value)]];
  return decodeRecord(value).cells.flatMap(({ name, row }) =>
    row ? [[concatBytes(key, name), row] as const] : [],
  );
}

/** Registers need no more of their first table than `get`, `put` and `delete`. */
export function withCells<State extends StateReader>(state: State, cells: Partial<StateTable>): State {
  return { table: (name) => (name === CELLS ? cells : state.table(name)) } as State;
}

/** The cells of one row while they change. */
export class OpenRecord implements Pick<StateTable, "get" | "put" | "delete"> {
  readonly #table: StateTable;
  readonly #key: Uint8Array;
  readonly #record: RowRecord;
  #isChanged = false;

  constructor(tx: StateTx, key: Uint8Array) {
    this.#table = tx.table(CELLS);
    this.#key = key;
    const stored = this.#table.get(key);
    this.#record = stored === undefined ? { hasElements: false, cells: [] } : decodeRecord(stored);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const { cells, hasElements } = this.#record;
    if (isElementKey(key)) return hasElements ? this.#table.get(key) : undefined;
    const [at, isListed] = this.#find(this.#nameIn(key));
    const row = isListed ? cells[at]!.row : undefined;
    if (row !== undefined) return encodeRow(row);
    return isListed || at === RECORD_CELL_COUNT_MAX ? this.#table.get(key) : undefined;
  }

  put(key: Uint8Array, stored: Uint8Array): void {
    const { cells } = this.#record;
    this.#isChanged = true;
    if (isElementKey(key)) {
      this.#record.hasElements = true;
      return this.#table.put(key, stored);
    }
    const name = this.#nameIn(key);
    const [at, isListed] = this.#find(name);
    if (at === RECORD_CELL_COUNT_MAX) return this.#table.put(key, stored);
    const row = decodeRow(stored);
    const isLoose = (row.winner.value?.length ?? 0) > RECORD_VALUE_BYTES_MAX;
    if (isLoose) this.#table.put(key, stored);
    else if (isListed && cells[at]!.row === undefined) this.#table.delete(key);
    cells.splice(at, Number(isListed), { name, row: isLoose ? undefined : row });
    const last = cells.length > RECORD_CELL_COUNT_MAX ? cells.pop() : undefined;
    if (last?.row !== undefined) this.#table.put(concatBytes(this.#key, last.name), encodeRow(last.row));
  }

  /** Only a cut write of a cell that does not exist asks for this. */
  delete(): boolean {
    return false;
  }

  save(): void {
    if (this.#isChanged) this.#table.put(this.#key, encodeRecord(this.#record));
  }

  /** V8 keeps short arrays on its heap, and a view would first move this one out. */
  #nameIn(key: Uint8Array): Uint8Array {
    return key.slice(this.#key.length);
  }

  #find(name: Uint8Array): [at: number, isListed: boolean] {
    const { cells } = this.#record;
    for (let at = cells.length; at > 0; at--) {
      const order = compareBytes(cells[at - 1]!.name, name);
      if (order <= 0) return order === 0 ? [at - 1, true] : [at, false];
    }
    return [0, false];
  }
}

/** Takes a row of a snapshot in layout 1. */
export function convertRow(tx: StateTx, { table, key, value }: StateRow): void {
  if (table !== CELLS) return tx.table(table).put(key, value);
  const record = new OpenRecord(tx, key.subarray(0, cellNameStart(key)));
  record.put(key, value);
  record.save();
}

const isObsoleteRegister = obsoleteRegisterRows(CELLS, isElementKey);

export function isObsolete(row: StateRow, read: StateReader): boolean {
  return !(row.table === CELLS && isRecordKey(row.key)) && isObsoleteRegister(row, read);
}
