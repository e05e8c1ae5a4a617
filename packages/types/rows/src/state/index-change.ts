/**
 * The change that a write to one row makes to the indexes: the difference between the row's entries before and after it.
 * Core; no I/O.
 *
 * Finding the entries means decoding the whole row, and most writes change none. So this first compares the *shapes* of
 * the row's record, which show the names of its cells and the kinds of their values. If a record has a shape, it holds
 * all cells of its row, so its old bytes can still be decoded after the write.
 */
import type { StateTx } from "@lattice/store";
import type { RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { entriesOf, type Entries, type IndexWriter } from "./indexes.ts";
import { CELLS, recordKey } from "./keys.ts";
import { shapeOf } from "./record.ts";
import { StoredRow } from "./stored-row.ts";

export class IndexChange {
  readonly #tx: StateTx;
  readonly #row: RowWrite;
  readonly #recordBefore: Uint8Array | undefined;
  readonly #shapeBefore: string | undefined;
  /** Set only if there is no shape. */
  readonly #entriesBefore: Entries | undefined;

  /** Must be created before the write is applied. */
  constructor(tx: StateTx, row: RowWrite) {
    this.#tx = tx;
    this.#row = row;
    this.#recordBefore = tx.table(CELLS).get(recordKey(row));
    if (this.#recordBefore !== undefined && isShownByShape(row))
      this.#shapeBefore = shapeOf(this.#recordBefore);
    if (this.#shapeBefore === undefined) this.#entriesBefore = this.#entriesOf(this.#recordBefore);
  }

  /** Must be called after the write is applied. `record` is the new one, if the write has stored one. */
  finish(indexes: IndexWriter, record: Uint8Array | undefined): void {
    if (this.#shapeBefore !== undefined && record !== undefined && shapeOf(record) === this.#shapeBefore)
      return;
    indexes.replace(this.#entriesOf(record), this.#entriesBefore ?? this.#entriesOf(this.#recordBefore));
  }

  #entriesOf(record: Uint8Array | undefined): Entries {
    return entriesOf(this.#tx, new StoredRow(this.#tx, this.#row, record));
  }
}

/** A shape shows neither which file a field has, nor the row's rich texts. A new birth hides the earlier texts. */
function isShownByShape({ birth, cells, texts }: RowWrite): boolean {
  return birth === undefined && texts.length === 0 && cells.every(({ file }) => file === undefined);
}
