/** In the values of keys and entries, `1.234,50` becomes `1234.50`. They stay texts, and keep all their digits. */
import { readColumn } from "../cells/read-column.ts";
import type { CsvSheet, Sheet } from "../files/sheet.ts";
import type { ImportOptions } from "../options.ts";
import { VALUE } from "./bytes-text.ts";
import { twinOf } from "./twin-columns.ts";

const COMMA_NUMBER = /^-?(\d+|[1-9]\d{0,2}([.' \u00a0\u202f]\d{3})+)(,\d+)?$/;
/** The values of keys need not be alike. So beside `1,5`, `3.141` may still be a fraction, and `10.100.200.100` an address. */
const ONLY_GROUPS = /^-?\d+([.'\s]\d+)+$/;
/** Such a cell stays as it is, and says nothing about the others. */
const NO_FIGURE = /^(\D*|0\d+)$/;

/** Rewrites only the cells that a table would read with a decimal comma. An export has the exact values already. */
export function withDecimalPoints(
  sheet: Sheet,
  names: readonly string[],
  options: ImportOptions,
): Sheet["lines"] {
  if (sheet.format !== "csv" || sheet.columns.includes(twinOf(VALUE))) return sheet.lines;
  if ((options.decimal ?? (sheet.delimiter === "," ? "keep" : "comma")) !== "comma") return sheet.lines;
  const places = names.map((name) => sheet.columns.indexOf(name)).filter((at) => at >= 0);
  const lines = sheet.lines.map((line) => ({ ...line, cells: [...line.cells] }));
  for (const at of places)
    for (const [index, text] of columnWithPoints(sheet, at, options).entries())
      lines[index]!.cells[at] = text;
  return lines;
}

function columnWithPoints(
  { columns, lines, delimiter }: CsvSheet,
  at: number,
  options: ImportOptions,
): string[] {
  const texts = lines.map(({ cells }) => cells[at]!);
  if (!texts.some((text) => /[^-\d]/.test(text) && COMMA_NUMBER.test(text))) return texts;
  if (options.decimal !== "comma" && texts.some((text) => ONLY_GROUPS.test(text))) return texts;
  const cells = texts.map((text, index) => ({
    line: lines[index]!.number,
    text: NO_FIGURE.test(text) ? "" : text,
  }));
  const { values } = readColumn({ name: columns[at]!, cells, kinds: [], sample: [], delimiter }, options);
  return texts.map((text, index) => {
    const rewritten = text.replaceAll(/[^-\d,]/g, "").replace(",", ".");
    return COMMA_NUMBER.test(text) && values[index] === Number(rewritten) ? rewritten : text;
  });
}
