/** The names of columns, and how the header of a CSV file spells them. */
import { isFormula } from "./write-csv.ts";

/** The column with the marks of an export. */
export const BASE = "$base";
/**
 * An export writes these needless quotes, and none around its first name. A spreadsheet quotes all names or only those
 * that need it, so the header shows whether one has saved the file.
 */
export const QUOTED_BASE = `"${BASE}"`;

/** White space, control characters, and those that change the direction of text. */
const ESCAPED = /[\s\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/gu;

/** Finds a name as it is written, or else in another letter case. Returns -1 if it is missing. */
export function indexOfName(names: readonly string[], wanted: string): number {
  const exact = names.indexOf(wanted);
  return exact >= 0 ? exact : names.findIndex((name) => name.toLowerCase() === wanted.toLowerCase());
}

/**
 * Returns the header cell for a field. An import trims quotes and collapses spaces in a header. So a name is written as
 * `$` and a JSON string if that would change it, if it could run as a formula, or if it has control characters. That
 * form is unambiguous, because no field's name starts with `$`.
 */
export function cellOfName(name: string): string {
  const isPlain = !/^$|^[ "]|[ "]$| {2}/.test(name) && name.replaceAll(" ", "").search(ESCAPED) < 0;
  if (isPlain && !isFormula(name)) return name;
  const escape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `$${JSON.stringify(name).replace(ESCAPED, escape)}`;
}

/** The inverse of `cellOfName`. */
export function nameOfCell(cell: string): string {
  try {
    return cell.startsWith('$"') ? (JSON.parse(cell.slice(1)) as string) : cell;
  } catch {
    // A cell that only starts like an encoded name is a name as it is written.
    return cell;
  }
}
