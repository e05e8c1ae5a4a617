/**
 * A table of the storage: an overlay in memory with everything written since the last merge, over the rows in
 * LMDB. During a merge in another thread, the merged rows form a frozen layer between the two.
 *
 * Invariants:
 * 1. Every key that was written or deleted since the last merge is in the overlay or the frozen layer.
 * 2. `#count` is the number of rows, if it is defined.
 * 3. The frozen layer does not change during its merge. It hides the rows in LMDB whether they are merged already or not.
 * 4. `#stored` has the rows in LMDB. If it is a copy, it is dropped before a merge.
 */
import { assert, compareBytes, copyBytes, toHex } from "@lattice/model";
import { checkBounds } from "../../key-bounds.ts";
import { checkRow } from "../../row-bounds.ts";
import type { Range, Row, Table } from "../../storage.ts";
import type { Transactor } from "../../transactor.ts";
import { NONE } from "./change-buffer.ts";
import type { JournalRow } from "../journal/journal-frame.ts";
import type { LmdbFile } from "../lmdb-file.ts";
import type { LmdbTable } from "../lmdb-table.ts";
import { Memtable } from "./memtable.ts";
import type { LmdbRow } from "../row-cursor.ts";
import { TableCopy } from "./table-copy.ts";

export interface OverlayTableOptions {
  readonly name: string;
  readonly file: Pick<LmdbFile, "faultOf">;
  readonly base: LmdbTable;
  readonly transactor: Transactor<OverlayTable>;
}

export class OverlayTable implements Table {
  readonly name: string;
  readonly #file: Pick<LmdbFile, "faultOf">;
  readonly #base: LmdbTable;
  #stored: LmdbTable | TableCopy;
  readonly #transactor: Transactor<OverlayTable>;
  #written = new Memtable();
  #frozen: Memtable | undefined;
  #rangeCount = 0;
  #changes = 0;
  #count: number | undefined;

  constructor(options: OverlayTableOptions) {
    this.name = options.name;
    this.#file = options.file;
    this.#stored = this.#base = options.base;
    this.#transactor = options.transactor;
  }

  /** The layer that gets new changes. */
  get overlay(): Memtable {
    return this.#written;
  }

  /** The older one first. */
  get layers(): readonly Memtable[] {
    return this.#frozen ? [this.#frozen, this.#written] : [this.#written];
  }

  get version(): number {
    this.#transactor.assertReadable();
    return this.#changes;
  }

  get(key: Uint8Array, into?: Uint8Array): Uint8Array | undefined {
    this.#transactor.assertReadable();
    const written = this.#written.find(key);
    if (written !== NONE) return this.#written.valueAt(written, into);
    const frozen = this.#frozen?.find(key) ?? NONE;
    if (frozen !== NONE) return this.#frozen!.valueAt(frozen, into);
    try {
      return this.#stored.get(key, into);
    } catch (error) {
      throw this.#fault(error, key);
    }
  }

  has(key: Uint8Array): boolean {
    this.#transactor.assertReadable();
    const written = this.#written.find(key);
    if (written !== NONE) return !this.#written.changes.isDeletion(written);
    const frozen = this.#frozen?.find(key) ?? NONE;
    return frozen === NONE ? this.#isInBase(key) : !this.#frozen!.changes.isDeletion(frozen);
  }

  *range(range: Range = {}): Generator<Row> {
    this.#transactor.assertReadable();
    const changes = this.#changes;
    let left = range.limit ?? Infinity;
    if (left <= 0) return;
    checkBounds(range);
    const base = this.#guarded(this.#stored.range(range));
    let rows = base;
    for (const layer of this.layers)
      if (layer.size > 0) rows = mergeRows(layer.range(range), rows, range.reverse === true);
    this.#rangeCount += 1;
    try {
      for (const { key, value } of rows) {
        yield [key, value];
        if (--left <= 0) return;
        this.#transactor.assertReadable();
        assert(changes === this.#changes, "a range is not continued after a write to its table");
      }
    } finally {
      this.#rangeCount -= 1;
      base.return(undefined);
    }
  }

  count(): number {
    this.#transactor.assertReadable();
    this.#count ??= this.#counted();
    return this.#count;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#transactor.assertWritable();
    checkRow(key, value);
    if (this.#count !== undefined && !this.has(key)) this.#count += 1;
    this.#write(key, value);
  }

  delete(key: Uint8Array): boolean {
    this.#transactor.assertWritable();
    if (!this.has(key)) return false;
    if (this.#count !== undefined) this.#count -= 1;
    this.#write(key, undefined);
    return true;
  }

  /** Undoes the latest change. Only for the transactor. */
  undo(): void {
    const layer = this.#written.size > 0 ? this.#written : this.#frozen!;
    const { changes } = layer;
    const key = copyBytes(changes.key(changes.last));
    const wasPresent = !changes.isDeletion(changes.last);
    layer.undo();
    this.#changes += 1;
    if (this.#count !== undefined) this.#count += Number(this.has(key)) - Number(wasPresent);
  }

  /** Adds rows of the journal when the storage is opened. */
  replay(rows: readonly JournalRow[]): void {
    for (const { key, value } of rows) this.#written.set(key, value);
    this.#written.seal();
  }

  /** Until the next merge, reads do not need the file. There must be no merge in progress. */
  keepInMemory(): void {
    if (this.#stored === this.#base) this.#stored = new TableCopy(this.#guarded(this.#base.range({})));
  }

  /** Writes both layers to LMDB. Requires a write transaction. */
  writeToBase(): void {
    this.#stored = this.#base;
    for (const { changes } of this.layers) changes.writeTo(this.#base);
  }

  /** To be called when LMDB has both layers. */
  mergeDone(): void {
    this.forgetFrozen();
    this.#free(this.#written);
    // Keeping the count costs a read for each write, and now it is cheap to get again.
    this.#count = undefined;
    this.#written = new Memtable();
  }

  /** Moves the overlay to the frozen layer. Returns a copy of its changes for the merge, if there are any. */
  freeze(): [table: string, changes: ArrayBuffer][] {
    assert(!this.#frozen, "one merge at a time");
    if (this.#written.size === 0) return [];
    this.#stored = this.#base;
    this.#frozen = this.#written;
    this.#written = new Memtable();
    return [[this.name, this.#frozen.changes.copy()]];
  }

  /** To be called when LMDB has the frozen layer. */
  forgetFrozen(): void {
    this.#free(this.#frozen);
    this.#frozen = undefined;
  }

  /** Joins both layers after a failed merge. Their changes can no longer be undone. */
  thaw(): void {
    if (!this.#frozen) return;
    for (const { key, value } of this.#written.rows()) this.#frozen.set(key, value);
    this.#written = this.#frozen;
    this.#frozen = undefined;
    this.#changes += 1;
  }

  /** Drops everything written since the last merge began. */
  drop(): void {
    this.#written = new Memtable();
    this.#changes += 1;
    this.#count = undefined;
  }

  #write(key: Uint8Array, value: Uint8Array | undefined): void {
    this.#written.set(key, value);
    this.#transactor.record(this);
    this.#changes += 1;
  }

  /** Unfinished ranges continue with the layers that they began with. */
  #free(layer: Memtable | undefined): void {
    if (this.#rangeCount === 0) layer?.changes.free();
  }

  #isInBase(key: Uint8Array): boolean {
    try {
      return this.#stored.has(key);
    } catch (error) {
      throw this.#fault(error, key);
    }
  }

  #counted(): number {
    const frozen = this.#frozen?.rows().filter(({ key }) => this.#written.find(key) === NONE) ?? [];
    let count: number;
    try {
      count = this.#stored.count();
    } catch (error) {
      throw this.#fault(error, undefined);
    }
    for (const { key, value } of [...frozen, ...this.#written.rows()])
      count += Number(value !== undefined) - Number(this.#isInBase(key));
    return count;
  }

  /** Adds the location to errors of LMDB. */
  *#guarded(rows: Generator<LmdbRow>): Generator<LmdbRow> {
    let last: Uint8Array | undefined;
    try {
      for (const row of rows) {
        last = row.key;
        yield row;
      }
    } catch (error) {
      throw this.#fault(error, last);
    }
  }

  #fault(error: unknown, key: Uint8Array | undefined): Error {
    this.#base.renewView();
    const where = `table ${this.name}${key ? `, at key ${toHex(key.subarray(0, 64))}` : ""}`;
    return this.#file.faultOf(error, where);
  }
}

/** Merges two sequences in the same order. If both have a key, the written row wins. */
function* mergeRows(
  written: Generator<JournalRow, undefined>,
  base: Generator<LmdbRow>,
  reverse: boolean,
): Generator<LmdbRow> {
  let upper = written.next().value;
  let lower = base.next();
  while (upper || !lower.done) {
    const order = !upper
      ? 1
      : lower.done
        ? -1
        : compareBytes(upper.key, lower.value.key) * (reverse ? -1 : 1);
    if (order === 0) lower = base.next();
    if (order > 0 && !lower.done) {
      yield lower.value;
      lower = base.next();
    } else if (upper) {
      if (upper.value) yield { key: upper.key, value: upper.value };
      upper = written.next().value;
    }
  }
}
