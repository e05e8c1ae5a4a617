/**
 * A fast path of `apply`, which saves most of the work of an import. It exists only for speed, and must store the same
 * bytes as the general path. A property test compares the two. Core; no I/O.
 *
 * The *layout* is the version of the state's format. In layout 2, a row is one *record* that packs its *cells*: its
 * existence, its birth and its fields. The *birth* has the row's `generation`, which counts the insertions over a
 * deleted row of the same id. The general path merges each cell as a multi-value register, and reads the row before and
 * after for the indexes. But if a row has no record yet, no write has counted for it, so there is nothing to merge
 * with. This write becomes the only one of each cell, and the record and its index entries follow from the op alone.
 */
import { compareBytes, utf8 } from "@lattice/model";
import type { Op, StateTable, StateTx } from "@lattice/store";
import type { CellWrite, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { RECORD_CELL_COUNT_MAX, RECORD_VALUE_BYTES_MAX } from "../limits.ts";
import { textFieldsOf } from "../text/document-name.ts";
import { fitsInBytes } from "../utf8.ts";
import { countKey, WIDE_IDS, WIDE_LETTER } from "./catalog.ts";
import { birthContent, kindOfContent, REMOVED } from "./content.ts";
import type { Entries } from "./indexes.ts";
import { BIRTH, cellName, CELLS, EXISTENCE, NO_ELEMENT, recordKey } from "./keys.ts";
import { encodeNewRecord } from "./record.ts";

/** Besides its fields, each new row has two cells: its existence and its birth. */
const BUILT_IN_CELL_COUNT = 2;

/** What rows share if they have the same table, fields and kinds of values. Neighbours in an op mostly do. */
interface Shape {
  readonly table: string;
  /** For each of a row's `cells`, its field and the kind of its value. */
  readonly fields: readonly string[];
  readonly kinds: readonly string[];
  /** Indexes into a row's `cells`, sorted by name, as a record has them. */
  readonly order: readonly number[];
  /** The names of all cells of the record, in its order. */
  readonly names: readonly Uint8Array[];
  /** Those of a row that has neither a wide id nor rich texts. */
  readonly entries: Entries;
}

/** Only the last shape is kept, because rows of one shape mostly follow each other, also in separate ops. */
let lastShape: Shape | undefined;

/** Writes the new rows of one op. The op must be valid and not cut, and the state must have layout 2. */
export class NewRows {
  readonly #tx: StateTx;
  readonly #cells: StateTable;
  readonly #op: Op<RowsOp>;
  /** The content of each row's existence is the write's sequence number. */
  readonly #existence: string;

  constructor(tx: StateTx, op: Op<RowsOp>) {
    this.#tx = tx;
    this.#cells = tx.table(CELLS);
    this.#op = op;
    this.#existence = String(op.seq);
  }

  /**
   * Returns the row's entries for the indexes. If it needs the general path, this writes nothing and returns undefined.
   */
  put(row: RowWrite): Entries | undefined {
    if (!isSimpleInsertion(row)) return undefined;
    const key = recordKey(row);
    if (this.#cells.get(key) !== undefined) return undefined;

    if (lastShape === undefined || !hasShape(row, lastShape)) lastShape = shapeOf(row);
    const { order, names, entries } = lastShape;

    const { table, id, birth, cells } = row;
    const contents = [this.#existence, birthContent(birth!)];
    for (const at of order) contents.push(cells[at]!.value);
    this.#cells.put(key, encodeNewRecord(this.#op, names, contents));

    // This write has no rich texts, but the general path also counts those that are stored already, so this does too.
    // That is only defensive: a write that stores a text also stores the record.
    const textFields = textFieldsOf(this.#tx, { table, id, generation: birth!.generation });
    const counts = textFields.map((field) => countKey(table, field, "text"));
    // The index also counts the ids with *wide* letters, such as emoji, because keys and queries sort those
    // differently. `WIDE_IDS` is a reserved field name for that count.
    if (WIDE_LETTER.test(id)) counts.push(countKey(table, WIDE_IDS, "string"));
    return counts.length === 0 ? entries : { counts: [...entries.counts, ...counts], files: [] };
  }
}

/**
 * Whether a write inserts a row, replaces no earlier write, and has only values that all fit into the record. Only an
 * insertion has a `birth`. `supersedes` lists the writes that are replaced. A register notes those even if it does not
 * have them, which this path does not do.
 */
function isSimpleInsertion({ isDeleted, supersedes, birth, cells, texts }: RowWrite): boolean {
  if (isDeleted || birth === undefined || texts.length > 0) return false;
  if (supersedes.length > 0 || birth.supersedes.length > 0) return false;
  return cells.length + BUILT_IN_CELL_COUNT <= RECORD_CELL_COUNT_MAX && cells.every(isSmallNewValue);
}

/**
 * `value` is JSON. Elements of sets are never in a record. A file has an empty `value`, like a removal, so it fails
 * this test too.
 */
function isSmallNewValue({ element, value, supersedes }: CellWrite): boolean {
  return (
    element === NO_ELEMENT &&
    value !== REMOVED &&
    supersedes.length === 0 &&
    fitsInBytes(value, RECORD_VALUE_BYTES_MAX)
  );
}

function hasShape({ table, cells }: RowWrite, shape: Shape): boolean {
  if (table !== shape.table || cells.length !== shape.fields.length) return false;
  return cells.every(
    ({ field, value }, at) => field === shape.fields[at] && kindOfContent(value) === shape.kinds[at],
  );
}

function shapeOf({ table, cells }: RowWrite): Shape {
  const fields = cells.map(({ field }) => field);
  const kinds = cells.map(({ value }) => kindOfContent(value));
  const names = cells.map((cell) => utf8(cellName(cell)));
  const order = [...names.keys()].sort((a, b) => compareBytes(names[a]!, names[b]!));
  const counts = fields.map((field, at) => countKey(table, field, kinds[at]!));
  return {
    table,
    fields,
    kinds,
    order,
    names: [utf8(EXISTENCE), utf8(BIRTH), ...order.map((at) => names[at]!)],
    entries: { counts: [countKey(table, "id", "string"), ...counts], files: [] },
  };
}
