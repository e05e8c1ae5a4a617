/** A line of totals is no row: it would double every sum of the table. */
import type { SheetLine } from "../sheet.ts";

/** Such as "Total" or "Grand total:". A name such as "Total Wine" is not one. */
const LABEL = /^((\p{L}+ )?totals?|sum|summe|gesamt|gesamtsumme|totaal|totale|合计) ?:?$/iu;

/** Whether the last line has only that label and figures. */
export function endsWithTotals(lines: readonly SheetLine<string>[]): boolean {
  if (lines.length < 3) return false;
  const cells = lines.at(-1)!.cells.map((cell) => cell.trim());
  const [label = "", ...figures] = cells.filter((cell) => cell !== "");
  return LABEL.test(label) && figures.length > 0 && figures.every((cell) => /\d/.test(cell));
}
