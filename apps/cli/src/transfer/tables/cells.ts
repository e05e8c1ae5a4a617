/**
 * Converts single CSV cells for imports and exports of tables. CSV has only text, so a cell is read as JSON
 * if it looks like JSON (`2`, `true`, `[1]`), and otherwise as text. This file adds the spellings of
 * spreadsheets to that rule, and encodes the names of fields for the header.
 */
import { escapeCode } from "@lattice/model/internal/untrusted-text";
import { jsonOfWord, valueOfWord } from "../../fields/json-words.ts";
import type { Json } from "../../fields/json.ts";
import { escapeText, jsonText } from "../../print/text.ts";
import { isFormula } from "../csv/formulas.ts";

/**
 * Numbers as spreadsheets and people write them: `1.2345E+03`, `.5`. It leaves out `12e34`, which may be a code, and
 * numbers with more digits than a double has.
 */
const SPELLED_NUMBER = /^-?(\d\.\d{1,16}e[-+]?\d{1,2}|\d{1,15}e[-+]\d{1,2}|\.\d{1,15})$/i;
/** Spreadsheets save truth values in their own language. */
const TRUE = /^(true|wahr|vrai|verdadero|verdadeiro|vero|waar|prawda)$/i;
const FALSE = /^(false|falsch|faux|falso|onwaar|fałsz)$/i;

/**
 * Returns the header cell for a field. An import trims quotes and collapses spaces in a header. So a name is written as
 * `$` and a JSON string if that would change it, if it could run as a formula, or if it has control characters. That
 * form is unambiguous, because no field's name starts with `$`.
 */
export function cellOfName(name: string): string {
  const isPlain = !/^[\s"]|[\s"]$|\s\s|[^\S ]/.test(name) && !isFormula(name) && escapeText(name) === name;
  // Spaces are escaped inside the JSON too, so that reading the header cannot collapse them.
  return isPlain ? name : `$${jsonText(name).replace(/\s/g, escapeCode)}`;
}

/** The inverse of `cellOfName`. */
export function nameOfCell(cell: string): string {
  const name = cell.startsWith("$") ? jsonOfWord(cell.slice(1)) : undefined;
  return typeof name === "string" ? name : cell;
}

/** Reads a cell as JSON or text. It ignores the case of truth values, because a spreadsheet saves `true` as `TRUE`. */
export function valueOfCell(cell: string): Json {
  return /^(true|false)$/i.test(cell) ? cell.toLowerCase() === "true" : valueOfWord(cell);
}

/**
 * Reads a truth value in several languages. Use it only for a column that is known to hold truth values, because
 * elsewhere "faux" or "vero" is an ordinary word.
 */
export function booleanOf(cell: string): boolean | undefined {
  if (TRUE.test(cell)) return true;
  return FALSE.test(cell) ? false : undefined;
}

/** Reads a cell in a column that is not text, so it can accept more spellings of numbers. A blank cell is undefined. */
export function valueOfTypedCell(cell: string): Json | undefined {
  const text = cell.trim();
  if (text === "") return undefined;
  // U+2212 is the typographic minus.
  const number = text.replace(/^\u2212/, "-");
  // `isFinite` is only defensive, because the pattern limits the exponent to two digits.
  if (SPELLED_NUMBER.test(number) && Number.isFinite(Number(number))) return Number(number);
  const value = valueOfCell(number);
  // If the cell is not a number after all, it keeps its typographic minus.
  return typeof value === "number" ? value : valueOfCell(text);
}
