/** Gives each column of a file its role: the ids, one of those that an export adds, or a field. */
import { BASE, indexOfName } from "../files/names.ts";
import type { Sheet } from "../files/sheet.ts";
import type { MarkReader } from "../marks/mark-reader.ts";
import type { ImportOptions } from "../options.ts";
import { refusal } from "../refusal.ts";
import type { Schema } from "../row.ts";

/** The field that takes the column `id`, if that only numbers the lines. */
export const SOURCE_ID = "source_id";

/** Each number is an index into the cells of a line, or -1 if the file lacks the column. */
export interface Columns {
  readonly id: number;
  readonly base: number;
  readonly created: number;
  readonly kinds: number;
  readonly unset: number;
  /** By the name that the table has or gets for them. */
  readonly fields: ReadonlyMap<string, number>;
  /** The name of the column with the ids. */
  readonly idName: string;
  /** Whether an export has made the file, so that an empty cell means no value. */
  readonly isExport: boolean;
}

export function columnsOf(sheet: Sheet, schema: Schema, options: ImportOptions): Columns {
  const names = spelledAsIn(schema, sheet.columns);
  const find = (name: string): number => indexOfName(names, name);
  const own = {
    base: find(BASE),
    created: find("$created"),
    kinds: find("$kinds"),
    unset: find("$unset"),
  };
  const isExport = own.base >= 0 || (own.created >= 0 && own.kinds >= 0);

  let id = idColumn(names, schema, options);
  if (options.addAll && options.key === undefined && !isExport && numbersLines(sheet, id)) {
    if (find(SOURCE_ID) >= 0) throw refusal(`the file has "${SOURCE_ID}" already: rename "${names[id]}"`);
    names[id] = SOURCE_ID;
    id = -1;
  }
  const taken = new Set([id, ...Object.values(own)]);
  const fields = new Map(names.map((name, at) => [name, at] as const).filter(([, at]) => !taken.has(at)));
  return { ...own, id, idName: names[id] ?? "id", fields, isExport };
}

/** A mark in another column would be stored as a value. Its column was renamed, or the cells of its line have shifted. */
export function assertMarksInPlace({ columns, lines }: Sheet, marks: MarkReader): void {
  const base = indexOfName(columns, BASE);
  const isMark = (cell: unknown): boolean =>
    typeof cell === "string" && /^b\d\./.test(cell) && marks.read(cell) !== "damaged";
  for (const { number, cells } of lines) {
    const at = cells[base] ? -1 : cells.findIndex(isMark);
    if (at >= 0)
      throw refusal(
        `line ${number} has its "$base" in the column "${columns[at]}": move it back under that name, or export again`,
      );
  }
}

/**
 * Only a mark can show that `7` was `007`, or that `2125` was `2.125`. So the lines of another table must not have gone
 * through a spreadsheet. The exports of release 0.6 lack the quotes that show this, but they never have semicolons.
 */
export function assertNoForeignSpelling(sheet: Sheet, marks: MarkReader, options: ImportOptions): void {
  if (sheet.format !== "csv" || sheet.hasExportQuotes || options.converted === "store") return;
  const base = indexOfName(sheet.columns, BASE);
  const isSaved = (mark: string): boolean => !mark.startsWith("b1.") || sheet.delimiter === ";";
  const line = sheet.lines.find(({ cells }) => {
    const mark = cells[base] ?? "";
    return isSaved(mark) && marks.read(mark) === "foreign";
  });
  if (line !== undefined)
    throw refusal(
      `another program has saved this export, and may have made 7 of 007, or 2125 of 2.125. Only the place that it came from can undo that: import it there and export again, or add ${options.nameOption("converted", "store")} to take the cells as they are`,
      line.number,
    );
}

/** Without their ids, the lines of an export would double the rows that have changed, and add deleted ones again. */
export function assertIdsInPlace({ lines }: Sheet, { id, base }: Columns, marks: MarkReader): void {
  const isOwn = (cell: unknown): boolean => typeof cell === "string" && typeof marks.read(cell) === "object";
  if (id < 0 && lines.some(({ cells }) => isOwn(cells[base])))
    throw refusal(
      'the export lacks its column "id": put it back, or remove "$base" too to add the lines as new rows',
    );
}

/** A name takes the letter case of the table's field, unless that could mean two fields, or join two columns. */
function spelledAsIn(schema: Schema, names: readonly string[]): string[] {
  const inTable = Map.groupBy(schema.keys(), (name) => name.toLowerCase());
  const inFile = Map.groupBy(names, (name) => name.toLowerCase());
  return names.map((name) => {
    const fields = inTable.get(name.toLowerCase()) ?? [];
    const isSure = name !== "id" && fields.length === 1 && inFile.get(name.toLowerCase())!.length === 1;
    return isSure ? fields[0]! : name;
  });
}

function idColumn(names: readonly string[], schema: Schema, { key, nameOption }: ImportOptions): number {
  const at = indexOfName(names, key ?? "id");
  if (key === undefined) return at >= 0 && schema.has(names[at]!) ? -1 : at;
  if (at >= 0 || names.length === 0) return at;
  const known = names.slice(0, 20).map((name) => JSON.stringify(name));
  throw refusal(`no column "${key}" for ${nameOption("key")}; the file has ${known.join(", ")}`);
}

/** Whether each line has a whole number in the column. */
export function numbersLines({ lines }: Sheet, at: number): boolean {
  const isNumber = (cell: unknown): boolean =>
    Number.isInteger(cell) || (typeof cell === "string" && /^\s*\d+\s*$/.test(cell));
  return at >= 0 && lines.every(({ cells }) => isNumber(cells[at]));
}
