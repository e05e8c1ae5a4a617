/** Writes the `$base` of each line of one export. Without the table's key, it reveals only the number of columns. */
import { systemRandom, type Random } from "@lattice/model";
import type { Row } from "../row.ts";
import { ExportKey } from "./export-key.ts";
import { encodeMarkCell, encodeWords, WORD_BYTES, wordAt, type Word } from "./mark-cell.ts";

/** The mark of so many columns still fits into the cell of a spreadsheet, which holds about 32,750 characters. */
export const MARKED_COLUMNS_MAX = 2000;

export interface MarkWriterOptions {
  /** The fields of all rows, without `id` and the columns that start with `$`. */
  readonly columns: Iterable<string>;
  readonly random?: Random;
}

export class MarkWriter {
  readonly #salt: readonly Word[];
  readonly #key: ExportKey;
  /** Each column with the name under which it is marked. */
  readonly #columns: readonly (readonly [string, string])[];
  /** A row that is read only once is hashed only once. */
  readonly #shares = new WeakMap<Row, Word>();
  #sum = 0n;
  #head: string | undefined;

  constructor(tableKey: Uint8Array, { columns, random = systemRandom }: MarkWriterOptions) {
    const salt = random.bytes(2 * WORD_BYTES);
    this.#salt = [wordAt(salt, 0), wordAt(salt, 1)];
    this.#key = new ExportKey(tableKey, this.#salt);
    this.#columns = markedNames(columns);
  }

  /** Call this once for each row of the export, before the first `cellOf`. */
  add(row: Row): void {
    const share = this.#key.rowTag(row);
    this.#shares.set(row, share);
    this.#sum ^= BigInt(share);
  }

  /** Returns the part of a row's mark that needs no other rows. It is empty if the table has too many columns. */
  bodyOf(row: Row): string {
    if (this.#columns.length > MARKED_COLUMNS_MAX) return "";
    const key = this.#key;
    // An empty cell has a tag too. Otherwise the length would reveal whether a deleted column had a value.
    const cells = this.#columns.map(([column, name]) => key.cellTag(row.id, name, row.fields.get(column)));
    return encodeWords([key.idTag(row.id), this.#shares.get(row) ?? key.rowTag(row), ...cells]);
  }

  cellOf(body: string): string {
    return body && encodeMarkCell({ head: (this.#head ??= this.#encodeHead()), body });
  }

  #encodeHead(): string {
    const columns = this.#columns.map(([, name]) => this.#key.columnTag(name));
    return encodeWords([...this.#salt, this.#key.originTag(), Number(this.#sum), ...columns]);
  }
}

/** A column is marked in lower case, so that it may be renamed to another case, unless only the case tells it from another. */
function markedNames(columns: Iterable<string>): [string, string][] {
  const groups = Map.groupBy(columns, (column) => column.toLowerCase());
  return [...groups].flatMap(([lower, alike]) =>
    alike.map((column): [string, string] => [column, alike.length === 1 ? lower : column]),
  );
}
