/** A line of units is no row: it would turn the columns of numbers into text. */
import type { ImportOptions } from "../../options.ts";
import { indexOfName } from "../names.ts";
import type { SheetLine } from "../sheet.ts";
import { FIGURE } from "./header.ts";

/**
 * Returns the name of a column whose unit the first line seems to have. That line has no figure, but a word above a
 * column of figures. So does the row `Ann,pending`, so a line with words elsewhere needs two different units.
 */
export function columnWithUnit(
  lines: readonly SheetLine<string>[],
  names: readonly string[],
  { text = [], missing = [] }: ImportOptions,
): string | undefined {
  const isFilled = (cell: string): boolean => cell !== "" && !missing.includes(cell);
  const first = lines[0]?.cells.map((cell) => cell.trim()) ?? [];
  if (first.some((cell) => FIGURE.test(cell))) return undefined;
  const hasFigures = (at: number): boolean => {
    const below = lines.slice(1).map(({ cells }) => cells[at]!.trim());
    return below.some(isFilled) && below.every((cell) => !isFilled(cell) || FIGURE.test(cell));
  };
  const filled = [...first.keys()].filter((at) => isFilled(first[at]!));
  const { units = [], others = [] } = Object.groupBy(filled, (at) =>
    indexOfName(text, names[at]!) < 0 && hasFigures(at) ? "units" : "others",
  );
  const neededCount = others.some((at) => /\p{L}/u.test(first[at]!)) ? 2 : 1;
  return new Set(units.map((at) => first[at])).size >= neededCount ? names[units[0]!] : undefined;
}
