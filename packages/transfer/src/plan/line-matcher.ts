/**
 * Matches the lines without an id with rows, so that a file that repeats earlier lines adds none of them twice. A line
 * takes a row whose id was made from it, or else a row with its values. Each row takes one line, so two equal lines stay
 * two rows. Core; no I/O.
 */
import { isField, type Json, type Row } from "../row.ts";
import type { Line } from "./lines.ts";
import { contentOf, decodeIdByContent, encodeIdByContent, idsByPlace, shortHash } from "./made-ids.ts";
import type { OpenFile } from "./open-file.ts";
import type { ReadLine } from "./read-values.ts";

/** So many matched lines are enough to show which columns a file has gained. */
const WITNESS_COUNT = 20;

interface Matched {
  readonly lines: readonly ReadLine[];
  /** The columns that the file has gained since it has made the rows of its lines. */
  readonly gained: readonly string[];
}

export class LineMatcher {
  readonly #file: OpenFile;
  /** All rows of the table. */
  readonly #rows: readonly Row[];
  readonly #ownPrefix: string;
  /** The fields of the file, in its order. */
  readonly #names: readonly string[];
  /** The rows that no line has taken yet, by their ids. Those of other authors are never free. */
  readonly #free: Set<Row>;
  readonly #hashes = new Map<number, string>();

  constructor(file: OpenFile, lines: readonly Line[], rows: readonly Row[]) {
    this.#file = file;
    this.#rows = rows;
    this.#ownPrefix = file.target.ownPrefix;
    this.#names = [...file.columns.fields.keys()].filter(isField);
    const named = new Set(lines.map(({ row }) => row?.id));
    const free = rows.filter(({ id }) => id.startsWith(this.#ownPrefix) && !named.has(id));
    this.#free = new Set(free.toSorted((a, b) => (a.id < b.id ? -1 : 1)));
    for (const line of lines.filter(isWaiting))
      this.#hashes.set(line.number, this.#hashOf(line, this.#names));
  }

  /** The first step needs no values, so it comes before the cells are read. */
  byMadeIds(lines: readonly Line[]): Line[] {
    const idByPlace = idsByPlace(this.#file.bytes, this.#file.target.name);
    const placed = this.#pair(
      lines,
      ({ number }) => this.#ownPrefix + idByPlace(number),
      ({ id }) => id,
    );
    return this.#pair(
      placed,
      ({ number }) => this.#hashes.get(number)!,
      ({ id }) => this.#decode(id)?.hash,
    );
  }

  /** The second step matches the other lines by their values. A line that finds no row gets a new id. */
  finish(given: readonly ReadLine[]): Matched {
    const { lines, gained } = this.#byValues(this.#byStoredDates(given));
    return { lines: this.#withNewIds(lines), gained };
  }

  /** The file that has made a row may have spelled its dates as the table does. */
  #byStoredDates(lines: readonly ReadLine[]): ReadLine[] {
    const cellOf = (line: ReadLine, name: string): Json | undefined => {
      const value = line.values.get(name);
      return typeof value === "string" ? value : this.#writtenOf(line, name);
    };
    return this.#pair(
      lines,
      (line) => shortHash(contentOf(this.#names, (name) => cellOf(line, name))),
      ({ id }) => this.#decode(id)?.hash,
    );
  }

  /**
   * A row from before the file has gained columns lacks them. It fits if all its values are the line's other ones. The
   * result has these `gained` columns: the new ones, or those that an interrupted import has begun to fill.
   */
  #byValues(given: readonly ReadLine[]): Matched {
    const names = this.#names;
    const contentOfLine = (line: ReadLine, kept: readonly string[]): string =>
      contentOf(kept, (name) => line.values.get(name));
    const lines = this.#pair(
      given,
      (line) => contentOfLine(line, names),
      ({ fields }) => contentOf(names, (name) => fields.get(name)),
    );

    const matched = lines.filter((line, at) => line.row !== given[at]!.row);
    const gained = [...new Set([...this.#file.newNames, ...this.#filledLater(matched)])];
    const kept = names.filter((name) => !gained.includes(name));
    if (gained.length === 0 || kept.length === 0) return { lines, gained };
    const ofRow = ({ fields }: Row): string | undefined =>
      fields.size === 0 ? undefined : contentOf([...fields.keys()], (name) => fields.get(name));
    return { lines: this.#pair(lines, (line) => contentOfLine(line, kept), ofRow), gained };
  }

  /**
   * New rows are numbered after all others. But a free number beside that of the next or the previous line is that of a
   * deleted row. If the line has made that row, it gets the same id again, so the store reports the row as revived.
   */
  #withNewIds(lines: readonly ReadLine[]): ReadLine[] {
    const numberOf = ({ id }: Line | Row): number | undefined => this.#decode(id ?? "")?.number;
    const used = new Set([0, ...[...this.#rows, ...lines].flatMap((each) => numberOf(each) ?? [])]);
    let last = used.values().reduce((a, b) => Math.max(a, b));
    const numbers = lines.map(numberOf);
    const waiting = lines.flatMap((line, at) => (isWaiting(line) ? at : []));
    for (const step of [-1, 1])
      for (const at of step < 0 ? waiting.toReversed() : waiting) {
        const beside = (numbers[at - step] ?? Infinity) + step;
        if (beside < last && !used.has(beside)) used.add((numbers[at] ??= beside));
      }
    return lines.map((line, at) => {
      if (!isWaiting(line)) return line;
      const id = encodeIdByContent(numbers[at] ?? ++last, this.#hashes.get(line.number)!);
      return { ...line, id: this.#ownPrefix + id };
    });
  }

  /** Returns the columns without which a line gives its row's id. It tries each single one, and those at the end. */
  #filledLater(matched: readonly Line[]): string[] {
    const names = this.#names;
    const witnesses = matched.filter(({ id }) => this.#decode(id!) !== undefined).slice(0, WITNESS_COUNT);
    return witnesses.flatMap((line) => {
      const hash = this.#decode(line.id!)!.hash;
      const givesId = (kept: readonly string[]): boolean => this.#hashOf(line, kept) === hash;
      const single = names.find((_, at) => givesId(names.toSpliced(at, 1)));
      const end = names.findIndex((_, at) => givesId(names.slice(0, at)));
      return end >= 0 ? names.slice(end) : (single ?? []);
    });
  }

  /** Gives each waiting line the first free row that has the same key. */
  #pair<Each extends Line>(
    lines: readonly Each[],
    keyOfLine: (line: Each) => string,
    keyOfRow: (row: Row) => string | undefined,
  ): Each[] {
    if (this.#free.size === 0 || !lines.some(isWaiting)) return [...lines];
    const rowsByKey = Map.groupBy([...this.#free].toReversed(), keyOfRow);
    return lines.map((line) => {
      const row = isWaiting(line) ? rowsByKey.get(keyOfLine(line))?.pop() : undefined;
      if (row === undefined) return line;
      this.#free.delete(row);
      return { ...line, id: row.id, row };
    });
  }

  #hashOf(line: Line, names: readonly string[]): string {
    return shortHash(contentOf(names, (name) => this.#writtenOf(line, name)));
  }

  /** Returns a cell as the file spells it, which no option changes. An empty one is undefined. */
  #writtenOf(line: Line, name: string): Json | undefined {
    const cell = line.cells[this.#file.columns.fields.get(name)!];
    return cell === "" && this.#file.sheet.format === "csv" ? undefined : cell;
  }

  #decode(id: string): ReturnType<typeof decodeIdByContent> {
    return decodeIdByContent(id.slice(this.#ownPrefix.length));
  }
}

function isWaiting({ id }: Line): boolean {
  return id === undefined;
}
