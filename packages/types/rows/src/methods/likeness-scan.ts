/**
 * Finds the rows that may belong to the lines of an imported file, for a `Dump` with `like`. Core; no I/O.
 *
 * The import decides which line takes which row. This scan only spares it the rows that no line can take. So it may
 * find too many rows, but never too few.
 *
 * No index has the endings of ids, so the scan passes the whole table. Of most rows it decodes only the id and one
 * value, and it builds no index in memory.
 */
import { LatticeError } from "@lattice/model";
import type { QueryContext, StateRange, StateReader } from "@lattice/store";
import type { Likeness, RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { parseJson } from "../json.ts";
import { ID_BYTES_MAX, LIKENESS_FIELD_COUNT_MAX } from "../limits.ts";
import { fieldProblem } from "../names.ts";
import type { Json } from "../query.ts";
import { Turn } from "../select/turn.ts";
import { kindsOf } from "../state/catalog.ts";
import { rangeUnder, rowKey } from "../state/keys.ts";
import { scanBatch, type Batch, type ScannedRow } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";

/** An import gives such an id to a new row. The number keeps the rows in order, and a hash of the line follows it. */
const NUMBERED_ID = /^r(\d{8})[0-9a-f]{13}$/;
/** An import ignores spaces around a text, and takes the text `1.234,50` for `1234.50`. */
const IGNORED_LETTERS = /[\s.,']/g;

interface Column {
  readonly field: string;
  /** The keys of the values that the lines have in this field. */
  readonly keys: ReadonlySet<string>;
}

interface ScannedTable {
  readonly table: string;
  /** The ids of the rows that count as deleted because a parent row is. */
  readonly hidden: ReadonlySet<string>;
}

export class LikenessScan {
  readonly #context: QueryContext<RowsOp>;
  readonly #table: string;
  readonly #hidden: ReadonlySet<string>;
  readonly #prefixLength: number;
  readonly #endings: ReadonlySet<string>;
  readonly #endingLengths: readonly number[];
  readonly #columns: readonly Column[];
  /** For each line, its keys in all columns, joined. */
  readonly #lineKeys: ReadonlySet<string>;
  #lastNumber = 0;
  /** The deleted rows that the scan has passed, if their ids have one of the endings. */
  readonly deletedIds: string[] = [];

  constructor(context: QueryContext<RowsOp>, { table, hidden }: ScannedTable, like: Likeness) {
    this.#context = context;
    this.#table = table;
    this.#hidden = hidden;
    this.#prefixLength = like.prefixLength;
    this.#endings = new Set(like.idEndings.filter(({ length }) => length <= ID_BYTES_MAX));
    this.#endingLengths = [...new Set(Array.from(this.#endings, ({ length }) => length))];

    const lines = parseLines(like);
    const compared = [...like.fields.entries()].filter(([, field]) =>
      isComparable(context.read, table, field),
    );
    const keysOfLines = lines.map((values) => compared.map(([index]) => keyOf(values[index])));
    this.#columns = compared.map(([, field], at) => ({
      field,
      keys: new Set(keysOfLines.map((keys) => keys[at]!)),
    }));
    this.#lineKeys = new Set(keysOfLines.map((keys) => keys.join()));
  }

  /** The highest number in the ids of the rows that the scan has passed, or 0. */
  get lastNumber(): number {
    return this.#lastNumber;
  }

  /** Yields the rows in the order of their keys. `lastId` is the last row of the previous page. */
  async *rowsAfter(lastId: string | undefined): AsyncGenerator<StoredRow> {
    const { read } = this.#context;
    const table = this.#table;
    const turn = new Turn();
    let range: StateRange | undefined = rangeUnder(table);
    if (lastId !== undefined) range = { ...range, gte: rangeUnder(rowKey({ table, id: lastId })).lt };

    while (range !== undefined) {
      const batch: Batch = scanBatch(read, range);
      // The state may change at each `yield`, which outdates the batch. So each row is read again by its id.
      for (const id of this.#search(batch)) {
        const row = new StoredRow(read, { table, id });
        turn.spend(row.cost);
        if (row.exists) yield row;
      }
      if (turn.isOverAfter(batch.cost)) await this.#context.pause?.();
      range = batch.rest;
    }
  }

  /** Returns the ids of the rows that resemble a line, and updates `lastNumber` and `deletedIds`. */
  #search({ rows }: Batch): string[] {
    const found: string[] = [];
    for (const row of rows) {
      const { id } = row;
      if (!row.exists || this.#hidden.has(id)) {
        if (this.#hasEnding(id)) this.deletedIds.push(id);
        continue;
      }
      const number = Number(NUMBERED_ID.exec(id.slice(this.#prefixLength))?.[1] ?? 0);
      this.#lastNumber = Math.max(this.#lastNumber, number);
      if (this.#hasEnding(id) || this.#hasValuesOfLine(row)) found.push(id);
    }
    return found;
  }

  #hasEnding(id: string): boolean {
    return this.#endingLengths.some((length) => this.#endings.has(id.slice(-length)));
  }

  /** Most rows differ from all lines in the first column, so the others are not decoded. */
  #hasValuesOfLine(row: ScannedRow): boolean {
    const rowKeys: string[] = [];
    for (const { field, keys } of this.#columns) {
      const key = keyOf(row.value(field));
      if (!keys.has(key)) return false;
      rowKeys.push(key);
    }
    return this.#lineKeys.has(rowKeys.join());
  }
}

function parseLines({ fields, lines }: Likeness): (readonly Json[])[] {
  if (fields.length > LIKENESS_FIELD_COUNT_MAX)
    throw new LatticeError("too-large", `like may have ${LIKENESS_FIELD_COUNT_MAX} fields`);
  return lines.map((line) => {
    const values = parseJson(line, "a line of like");
    if (Array.isArray(values) && values.length === fields.length) return values;
    throw new LatticeError("invalid-argument", "a line of like must be an array with a value for each field");
  });
}

/** A scan does not see rich texts. A name that is invalid for a field may also be too long for a key of the catalog. */
function isComparable(read: StateReader, table: string, field: string): boolean {
  return fieldProblem(field) === undefined && !kindsOf(read, table, field).has("text");
}

/** Values that an import takes as equal have the same key. */
function keyOf(value: Json | undefined): string {
  return typeof value === "string"
    ? value.normalize().replace(IGNORED_LETTERS, "")
    : JSON.stringify(value ?? null);
}
