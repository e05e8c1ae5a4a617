/**
 * Lets kvstore's registers work on both layouts of the state, so that both merge with the same code. Core; no I/O.
 *
 * A row consists of *cells*, each of which is a *register* that keeps concurrent writes: its existence, its birth, its
 * fields and the elements of its sets. Layout 1 stores each under the key `table 0 id 0 name`, as kvstore expects. For
 * speed, layout 2 packs most of them into one *record* under `table 0 id 0`. This file makes a record look like
 * separate entries.
 *
 * In layout 2, a cell is in one of three places:
 *
 *   held     It is among the row's first 64 by name, and its value has at most 2 KiB. The record has it.
 *   loose    It is among those, but its value is larger. The record lists its name, and it has an entry as in layout 1.
 *   unlisted It comes after those, or it is an element of a set. It only has an entry as in layout 1.
 *
 * Nodes must store the same bytes, so the place of a cell must not depend on the order of writes. It does not, because
 * the register of a field is never deleted, not even by a removal: no cell ever moves up into the first 64.
 *
 * In this file, `Row` is kvstore's word for a stored register: its winning write and the number of other concurrent
 * ones.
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

/** Returns the registers of all rows, in either layout. They can be read only by key, and not as a range. */
export function readCells(read: StateReader): RegisterReader {
  const table = read.table(CELLS);
  const get = (key: Uint8Array): Uint8Array | undefined => {
    const nameStart = cellNameStart(key);
    const name = key.subarray(nameStart);
    // In layout 1 there is no record, so each cell comes from its own entry.
    const record = table.get(key.subarray(0, nameStart));
    const held = record && decodeRecord(record).cells.find((cell) => equalBytes(cell.name, name))?.row;
    return held === undefined ? table.get(key) : encodeRow(held);
  };
  return readRegisters(withCells(read, { get }), CELLS);
}

/**
 * Returns the registers in one entry of `CELLS`, with their keys: those that a record holds, or the entry's only one.
 */
export function cellsIn(key: Uint8Array, value: Uint8Array): (readonly [key: Uint8Array, row: Row])[] {
  if (!isRecordKey(key)) return [[key, decodeRow(value)]];
  return decodeRecord(value).cells.flatMap(({ name, row }) =>
    row ? [[concatBytes(key, name), row] as const] : [],
  );
}

/**
 * Returns the state with `cells` in place of its table `CELLS`. The cast is safe for work on single registers, which
 * calls only `get`, `put` and `delete` of that table.
 */
export function withCells<State extends StateReader>(state: State, cells: Partial<StateTable>): State {
  return { table: (name) => (name === CELLS ? cells : state.table(name)) } as State;
}

/**
 * The cells of one row while a write changes them. It takes the place of the table `CELLS`, until `save` stores the
 * record.
 */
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

  /** For speed, it asks the table only if the record shows that the cell may have an entry there. */
  get(key: Uint8Array): Uint8Array | undefined {
    const { cells, hasElements } = this.#record;
    if (isElementKey(key)) return hasElements ? this.#table.get(key) : undefined;

    const { at, isListed } = this.#find(this.#nameIn(key));
    const held = isListed ? cells[at]!.row : undefined;
    if (held !== undefined) return encodeRow(held);

    // A listed cell that the record does not hold is loose. A cell that is not listed can exist only if it sorts after
    // a full list.
    const isAfterFullList = at === RECORD_CELL_COUNT_MAX;
    return isListed || isAfterFullList ? this.#table.get(key) : undefined;
  }

  put(key: Uint8Array, stored: Uint8Array): void {
    const { cells } = this.#record;
    this.#isChanged = true;
    if (isElementKey(key)) {
      this.#record.hasElements = true;
      return this.#table.put(key, stored);
    }

    const name = this.#nameIn(key);
    const { at, isListed } = this.#find(name);
    const isAfterFullList = at === RECORD_CELL_COUNT_MAX;
    if (isAfterFullList) return this.#table.put(key, stored);

    const row = decodeRow(stored);
    const wasLoose = isListed && cells[at]!.row === undefined;
    const isLoose = (row.winner.value?.length ?? 0) > RECORD_VALUE_BYTES_MAX;
    if (isLoose) this.#table.put(key, stored);
    else if (wasLoose) this.#table.delete(key);
    cells.splice(at, isListed ? 1 : 0, { name, row: isLoose ? undefined : row });

    if (cells.length > RECORD_CELL_COUNT_MAX) this.#unlistLast();
  }

  /**
   * A register calls this only if it has no write that counts, as when the first write to a cell is cut. Nothing was
   * stored for such a cell, so there is nothing to delete.
   */
  delete(): boolean {
    return false;
  }

  /** Returns what it has stored. Without a change that is nothing, so a row that has had only cut writes gets no record. */
  save(): Uint8Array | undefined {
    if (!this.#isChanged) return undefined;
    const encoded = encodeRecord(this.#record);
    this.#table.put(this.#key, encoded);
    return encoded;
  }

  /** A new name has pushed the last cell out of a full list. If that cell is loose, it has its entry already. */
  #unlistLast(): void {
    const { name, row } = this.#record.cells.pop()!;
    if (row !== undefined) this.#table.put(concatBytes(this.#key, name), encodeRow(row));
  }

  /**
   * Returns the name of a cell. `slice` is faster here than `subarray`, for which V8 would first move the short key out
   * of its heap.
   */
  #nameIn(key: Uint8Array): Uint8Array {
    return key.slice(this.#key.length);
  }

  /**
   * Returns the index at which the record lists a name, or at which the name would be inserted. The list is short and
   * sorted, and the direction of the search does not affect the result.
   */
  #find(name: Uint8Array): { at: number; isListed: boolean } {
    const { cells } = this.#record;
    for (let at = cells.length - 1; at >= 0; at--) {
      const order = compareBytes(cells[at]!.name, name);
      if (order === 0) return { at, isListed: true };
      if (order < 0) return { at: at + 1, isListed: false };
    }
    return { at: 0, isListed: false };
  }
}

/** Writes one entry of a snapshot with layout 1 into a state with layout 2. Only the table `CELLS` differs. */
export function convertRow(tx: StateTx, { table, key, value }: StateRow): void {
  if (table !== CELLS) return tx.table(table).put(key, value);
  const record = new OpenRecord(tx, key.subarray(0, cellNameStart(key)));
  record.put(key, value);
  record.save();
}

/**
 * kvstore's rule for what a snapshot leaves out. The only removed cells that it may drop here are elements: the places
 * of the others must not change, as the header explains.
 */
const isObsoleteRegister = obsoleteRegisterRows(CELLS, isElementKey);

/** Whether a snapshot may leave an entry out. A record always stays, and kvstore could not decode it. */
export function isObsolete(row: StateRow, read: StateReader): boolean {
  const isRecord = row.table === CELLS && isRecordKey(row.key);
  return !isRecord && isObsoleteRegister(row, read);
}
