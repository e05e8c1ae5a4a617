/**
 * Writes the record of a plain new row at once, which saves most of the work of an import. Core; no I/O.
 *
 * No write has counted for a row without a record, so it has neither heads nor graves. Each cell then gets this write as its
 * only head, as it would through the registers.
 */
import { compareBytes, utf8 } from "@lattice/model";
import type { Op, StateTx } from "@lattice/store";
import type { RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { RECORD_CELL_COUNT_MAX, RECORD_VALUE_BYTES_MAX } from "../limits.ts";
import { textFieldsOf } from "../text/document-name.ts";
import { WIDE_IDS } from "./catalog.ts";
import { birthContent, kindOfContent, REMOVED } from "./content.ts";
import type { Entries } from "./indexes.ts";
import { BIRTH, cellKey, cellName, CELLS, EXISTENCE } from "./keys.ts";
import { encodeNewRecord } from "./record.ts";
import { fitsInBytes } from "../utf8.ts";

/** What rows share if they have the same table, fields and kinds, as the neighbours in a write mostly do. */
interface Shape {
  readonly row: RowWrite;
  /** The places of the row's cells, by name. */
  readonly order: readonly number[];
  readonly names: readonly Uint8Array[];
  readonly counts: readonly string[];
}

export class NewRows {
  readonly #tx: StateTx;
  readonly #op: Op<RowsOp>;
  #shape: Shape | undefined;

  constructor(tx: StateTx, op: Op<RowsOp>) {
    this.#tx = tx;
    this.#op = op;
  }

  /** Takes a valid row of a write that counts, in layout 2. Returns its entries, or undefined if it needs the registers. */
  put(row: RowWrite): Entries | undefined {
    if (!isPlain(row)) return undefined;
    const key = cellKey(row, "");
    if (this.#tx.table(CELLS).get(key) !== undefined) return undefined;
    if (this.#shape === undefined || !isAlike(row, this.#shape.row)) this.#shape = shapeOf(row);
    const { table, id, birth, cells } = row;
    const contents = [String(this.#op.seq), birthContent(birth!)];
    for (const at of this.#shape.order) contents.push(cells[at]!.value);
    this.#tx.table(CELLS).put(key, encodeNewRecord(this.#op, this.#shape.names, contents));
    const counts = [...this.#shape.counts];
    if (/[^\0-\ud7ff]/.test(id)) counts.push(`${table}\0${WIDE_IDS}\0string`);
    // A cut write may have left a rich text.
    for (const field of textFieldsOf(this.#tx, { table, id, generation: birth!.generation }))
      counts.push(`${table}\0${field}\0text`);
    return { counts, files: [] };
  }
}

function shapeOf(row: RowWrite): Shape {
  const { table, cells } = row;
  const names = cells.map((cell) => utf8(cellName(cell)));
  const order = [...names.keys()].sort((a, b) => compareBytes(names[a]!, names[b]!));
  return {
    row,
    order,
    names: [utf8(EXISTENCE), utf8(BIRTH), ...order.map((at) => names[at]!)],
    counts: [
      `${table}\0id\0string`,
      ...cells.map(({ field, value }) => `${table}\0${field}\0${kindOfContent(value)}`),
    ],
  };
}

function isAlike(row: RowWrite, { table, cells }: RowWrite): boolean {
  return (
    row.table === table &&
    row.cells.length === cells.length &&
    row.cells.every(({ field, value }, at) => {
      const other = cells[at]!;
      return (
        field === other.field &&
        (value[0] === other.value[0] || kindOfContent(value) === kindOfContent(other.value))
      );
    })
  );
}

/** An insertion of a few small values that replaces nothing. */
function isPlain({ isDeleted, supersedes, birth, cells, texts }: RowWrite): boolean {
  return (
    !isDeleted &&
    birth !== undefined &&
    supersedes.length + birth.supersedes.length + texts.length === 0 &&
    cells.length + 2 <= RECORD_CELL_COUNT_MAX &&
    cells.every(
      (cell) =>
        cell.element === "" &&
        cell.value !== REMOVED &&
        cell.supersedes.length === 0 &&
        fitsInBytes(cell.value, RECORD_VALUE_BYTES_MAX),
    )
  );
}
