/** A model of a program that changes some cells of an export. It may write all numbers again, each in its own way. */
import { csvLine } from "@lattice/transfer";
import { cellsOf } from "./model-sheet.ts";
import type { OpenedExport, Spreadsheet } from "./sitting.ts";

const NUMBER_COLUMNS = ["count", "price", "weight"];

/** These are the ways of JSON, of Python's floats, and of `printf "%.3f"`. */
const WRITERS: readonly ((number: number) => string)[] = [
  String,
  (number) => (Number.isInteger(number) ? number.toFixed(1) : String(number)),
  (number) => number.toFixed(3),
];

export const modelScript: Spreadsheet = async (exports) =>
  exports.map((each, at) => save(each, WRITERS[at % WRITERS.length]!));

export const plainScript: Spreadsheet = async (exports) => exports.map((each) => save(each, String));

function save({ csv, sitting }: OpenedExport, write: (number: number) => string): string {
  const rows = cellsOf(csv, ",");
  const header = rows[0]!;
  for (const { row, column, text } of sitting.typed) (rows[row] ??= header.map(() => ""))[column] = text;
  const textOf = (cell: string, at: number): string =>
    NUMBER_COLUMNS.includes(header[at]!) && /\d/.test(cell) ? write(Number(cell)) : cell;
  return rows.map((cells) => csvLine(cells.map(textOf), sitting.delimiter)).join("");
}
