/** Reads CSV as people and spreadsheets save it: with any common delimiter, titles above the header, and empty rows. */
import { counted } from "@lattice/model";
import type { Fault } from "../../options.ts";
import { refusal } from "../../refusal.ts";
import type { TextFile } from "../decode-file.ts";
import { assertCellCount, CELL_COUNT_MAX } from "../limits.ts";
import { QUOTED_BASE } from "../names.ts";
import type { CsvSheet, SheetLine } from "../sheet.ts";
import { EXPORT_COLUMN, isHeaderOfExport, orNumbered, type CsvOptions } from "./header.ts";
import { findLayout, type Layout } from "./layout.ts";
import { readRecords, type CsvRecord } from "./records.ts";
import { endsWithTotals } from "./totals.ts";
import { columnWithUnit } from "./units.ts";

const BACKSLASHES =
  'a backslash escapes a quote (\\"), which CSV does not allow: write the quote twice ("") instead';
const KEPT_QUOTES =
  'a cell keeps all its quotes, because text follows the closing one; write quotes inside a cell twice ("")';
/** A cell of a spreadsheet holds this many characters. Some programs cut a text a little earlier. */
const SHEET_CELL_LENGTH_MAX = 32_767;

export function readCsv(file: TextFile, options: CsvOptions): CsvSheet {
  assertFewCells(file.text);
  const layout = findLayout(file.text, options);
  assertFewCells(file.text, layout.delimiter);
  const { names, header, delimiter } = layout;
  const undecodable = header && file.faultOf(header.cells.join(""));
  if (undecodable) throw refusal(undecodable, header.line);

  const skipped = new Set(options.skipLine);
  const lines: SheetLine<string>[] = [];
  const faults: Fault[] = [];
  let cellCountMax = 0;
  let keptQuotesLine: number | undefined;
  readRecords(file.text, layout, (record) => {
    const { line, cells } = record;
    if (line < layout.firstLine) return;
    assertNotSpilled(record, names, options);
    if (skipped.has(line)) return;
    cellCountMax = Math.max(cellCountMax, cells.length);
    const fault = file.faultOf(cells.join("")) ?? faultOf(record, layout, options);
    if (fault !== undefined) faults.push({ line, text: fault });
    else lines.push({ number: line, cells: names.map((_, at) => cells[at] ?? "") });
    if (fault === undefined && record.strayQuotes) keptQuotesLine ??= line;
    assertCellCount(lines.length * names.length + faults.length);
  });
  if (header && faults.length > 1 && lacksCells(cellCountMax, names))
    throw refusal(
      `line ${header.line} has ${names.length} names, but no line below has as many cells: correct the file${orNumbered(header, options)}`,
    );

  // Each line of an export is a row.
  if (header && !isHeaderOfExport(header)) faults.push(...removeUnitsAndTotals(lines, names, options));

  const notes = [
    ...(layout.hasTitle ? [`the column names are in line ${header!.line}; the lines above are skipped`] : []),
    ...(keptQuotesLine ? [`line ${keptQuotesLine}: ${KEPT_QUOTES}`] : []),
  ];
  const hasHeader = header !== undefined;
  const hasExportQuotes = /^[^"\r\n].*/.exec(file.text)?.[0].endsWith(QUOTED_BASE) === true;
  return { format: "csv", delimiter, hasHeader, hasExportQuotes, columns: names, lines, faults, notes };
}

/** Returns a fault for each line that it takes out of `lines`. */
function removeUnitsAndTotals(
  lines: SheetLine<string>[],
  names: readonly string[],
  options: CsvOptions,
): Fault[] {
  const { nameOption } = options;
  const faults: Fault[] = [];
  const column = columnWithUnit(lines, names, options);
  if (column !== undefined) {
    const line = lines.shift()!.number;
    const text = `it seems to have the units of the columns: add ${nameOption("skipLine", line)}, or ${nameOption("text", column)} if it is data`;
    faults.push({ line, text });
  }
  if (endsWithTotals(lines)) {
    const line = lines.pop()!.number;
    const text = `it seems to sum up the others: add ${nameOption("skipLine", line)}, or move it up if it is data`;
    faults.push({ line, text });
  }
  return faults;
}

/** Counting the ends of cells takes a moment, while parsing too many would take a minute. */
function assertFewCells(text: string, delimiter = "\n"): void {
  if (text.length <= CELL_COUNT_MAX) return;
  const [quote, cellEnd, lineEnd] = ['"', delimiter, "\n"].map((character) => character.charCodeAt(0));
  let count = 0;
  for (let at = 0; at < text.length && count <= CELL_COUNT_MAX; at++) {
    const code = text.charCodeAt(at);
    if (code === quote) at = Math.max(at, text.indexOf('"', at + 1));
    else if (code === cellEnd || code === lineEnd) count++;
  }
  assertCellCount(count);
}

/**
 * A spreadsheet may end a row where a text fills its cell, and put the rest into the next rows. These look like new
 * rows, so the whole file is refused. In an export, the missing last cells prove it. In other files, only the exact
 * length is a sign, and the user can overrule it.
 */
function assertNotSpilled(
  { line, cells, width }: CsvRecord,
  names: readonly string[],
  options: CsvOptions,
): void {
  const { length } = cells[width - 1]!;
  if (length < 32_000 || length > SHEET_CELL_LENGTH_MAX || names[width - 1]?.startsWith("$")) return;
  const isExport = names.slice(width).some((name) => /^\$(base|created)$/i.test(name));
  if (!isExport && (length < 32_750 || options.converted === "store")) return;
  const remedy = isExport
    ? "delete this row and those with the rest, or edit an export in JSON Lines"
    : `correct the file, or add ${options.nameOption("converted", "store")} if the text is whole`;
  const column = JSON.stringify(names[width - 1] ?? String(width));
  throw refusal(
    `a spreadsheet seems to have cut the long text in column ${column}, and spilled the rest into the next rows: ${remedy}`,
    line,
  );
}

function faultOf(
  { cells, width, strayQuotes }: CsvRecord,
  { names, header }: Layout,
  options: CsvOptions,
): string | undefined {
  // With backslashes, the line may have been split at the wrong places.
  if (strayQuotes === "after-backslash") return BACKSLASHES;
  if (lacksCells(cells.length, names)) return `${counted(cells.length, "cell")} instead of ${names.length}`;
  if (width > names.length) {
    const orHeader = `, or add ${options.nameOption("header")} with the line of the names if a title is above it`;
    return `${width} cells instead of ${names.length}; put quotes around cells that contain the delimiter${names.length === 1 ? orHeader : ""}`;
  }
  // A repeated header, as in two files that were joined, must not become a row.
  const isHeader =
    header !== undefined && names.length > 1 && names.every((name, at) => cells[at]?.trim() === name);
  return isHeader ? "the column names appear again" : undefined;
}

function lacksCells(cellCount: number, names: readonly string[]): boolean {
  return names.slice(cellCount).some((name) => !EXPORT_COLUMN.test(name));
}
