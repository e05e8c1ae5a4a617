/** Reads the `$base` of each line of one file, which may join lines of several exports. */
import type { Json, Row } from "../row.ts";
import { ExportKey } from "./export-key.ts";
import { decodeMarkCell, decodeWords, type Word } from "./mark-cell.ts";
import type { Mark } from "./mark.ts";
import { PlainMarks, type TableName } from "./plain-marks.ts";
import { RowSum } from "./row-sum.ts";

export class MarkReader {
  readonly #tableKeys: readonly Uint8Array[];
  readonly #plain: PlainMarks;
  /** By the head of their marks. Undefined for an export of another table. */
  readonly #exports = new Map<string, Export | undefined>();

  /** Only the marks of release 0.6 need `origin`. */
  constructor(tableKeys: readonly Uint8Array[], origin: TableName) {
    this.#tableKeys = tableKeys;
    this.#plain = new PlainMarks(origin);
  }

  /** A mark is *foreign* if it is from another store or table, or if this device still lacks its key. */
  read(cell: string): Mark | "foreign" | "damaged" {
    const text = cell.trim();
    if (text.startsWith("b1.")) return this.#plain.read(text);
    const { head, body } = decodeMarkCell(text) ?? {};
    if (head === undefined || body === undefined) return "damaged";
    if (!this.#exports.has(head)) this.#exports.set(head, Export.open(decodeWords(head), this.#tableKeys));
    return this.#exports.get(head)?.read(decodeWords(body)) ?? "foreign";
  }

  /**
   * Takes the rows that the file lacks, after all its marks are read. Returns whether the export has shown them as they
   * are now. It returns false too if a row is gone from both the file and the store.
   */
  hasShownAll(rows: readonly Row[]): boolean {
    return rows.length === 0 || this.#sums().some((sum) => sum.isCompletedBy(rows));
  }

  /** Whether lines were deleted from the export, after all marks are read. */
  lacksLines(): boolean {
    return this.#sums().some((sum) => !sum.isCompletedBy([]));
  }

  #sums(): RowSum[] {
    return [...this.#exports.values().flatMap((each) => (each ? [each.sum] : [])), ...this.#plain.sums];
  }
}

interface MarkedColumn {
  readonly name: string;
  readonly index: number;
}

/** What the marks of one export share. */
class Export {
  readonly sum: RowSum;
  readonly #key: ExportKey;
  readonly #columnTags: readonly Word[];
  /** By their names in the file. The index is -1 if the export lacked the column. */
  readonly #columns = new Map<string, MarkedColumn>();
  #tagged: { readonly ids: readonly string[]; readonly byTag: ReadonlyMap<Word, string> } | undefined;

  private constructor(key: ExportKey, [sum, ...columnTags]: readonly Word[]) {
    this.sum = new RowSum(BigInt(sum!), (row) => [key.idTag(row.id), BigInt(key.rowTag(row))]);
    this.#key = key;
    this.#columnTags = columnTags;
  }

  static open(head: readonly Word[], tableKeys: readonly Uint8Array[]): Export | undefined {
    const keys = tableKeys.values().map((tableKey) => new ExportKey(tableKey, head.slice(0, 2)));
    const key = keys.find((each) => each.originTag() === head[2]);
    return key && new Export(key, head.slice(3));
  }

  read([idTag, rowTag, ...cellTags]: readonly Word[]): Mark {
    this.sum.add([idTag!, BigInt(rowTag!)]);
    const isOf = (id: string): boolean => this.#key.idTag(id) === idTag;
    const hasShown = (id: string, column: string, value: Json | undefined): boolean => {
      const { name, index } = this.#column(column);
      if (index === -1) return value === undefined && isOf(id);
      return this.#key.cellTag(id, name, value) === cellTags[index];
    };
    return { isOf, hasShown, idAmong: (ids) => this.#byTag(ids).get(idTag!) };
  }

  #byTag(ids: readonly string[]): ReadonlyMap<Word, string> {
    if (this.#tagged?.ids !== ids)
      this.#tagged = { ids, byTag: new Map(ids.map((id) => [this.#key.idTag(id), id])) };
    return this.#tagged.byTag;
  }

  #column(column: string): MarkedColumn {
    if (!this.#columns.has(column)) {
      const exact = this.#find(column);
      this.#columns.set(column, exact.index === -1 ? this.#find(column.toLowerCase()) : exact);
    }
    return this.#columns.get(column)!;
  }

  #find(name: string): MarkedColumn {
    return { name, index: this.#columnTags.indexOf(this.#key.columnTag(name)) };
  }
}
