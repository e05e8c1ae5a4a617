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
import { birthContent, REMOVED } from "./content.ts";
import { BIRTH, cellKey, CELLS, EXISTENCE, FIELD } from "./keys.ts";
import { encodeRecord, type RecordCell } from "./record.ts";

export class NewRows {
  readonly #tx: StateTx;
  readonly #op: Op<RowsOp>;
  /** The rows of one write mostly have the same fields. */
  readonly #names = new Map<string, Uint8Array>();

  constructor(tx: StateTx, op: Op<RowsOp>) {
    this.#tx = tx;
    this.#op = op;
  }

  /** Takes a valid row of a write that counts, in layout 2. Returns false if it needs the registers. */
  put(row: RowWrite): boolean {
    if (!isPlain(row)) return false;
    const [table, key] = [this.#tx.table(CELLS), cellKey(row, "")];
    if (table.get(key) !== undefined) return false;
    const cells = [
      this.#cell(utf8(EXISTENCE), String(this.#op.seq)),
      this.#cell(utf8(BIRTH), birthContent(row.birth!)),
    ];
    for (const { field, value } of row.cells) cells.push(this.#cell(this.#nameOf(field), value));
    if (cells.some((cell) => cell.row!.winner.value!.length > RECORD_VALUE_BYTES_MAX)) return false;
    cells.sort((a, b) => compareBytes(a.name, b.name));
    table.put(key, encodeRecord({ hasElements: false, cells }));
    return true;
  }

  #cell(name: Uint8Array, content: string): RecordCell {
    const { id, author } = this.#op;
    return { name, row: { winner: { id, author, value: utf8(content) }, loserCount: 0 } };
  }

  #nameOf(field: string): Uint8Array {
    let name = this.#names.get(field);
    if (name === undefined) this.#names.set(field, (name = utf8(FIELD + field)));
    return name;
  }
}

/** An insertion of a few values that replaces nothing. */
function isPlain({ isDeleted, supersedes, birth, cells, texts }: RowWrite): boolean {
  return (
    !isDeleted &&
    birth !== undefined &&
    supersedes.length + birth.supersedes.length + texts.length === 0 &&
    cells.length + 2 <= RECORD_CELL_COUNT_MAX &&
    cells.every((cell) => cell.element === "" && cell.value !== REMOVED && cell.supersedes.length === 0)
  );
}
