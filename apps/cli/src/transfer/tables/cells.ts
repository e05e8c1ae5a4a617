/** Reads the cells of CSV, which has no types, and writes the names of its columns. */
import { escapeCode } from "@lattice/model/internal/untrusted-text";
import { jsonOfWord, valueOfWord } from "../../fields/json-words.ts";
import type { Json } from "../../fields/json.ts";
import { escapeText, jsonText } from "../../print/text.ts";
import { isFormula } from "../csv/formulas.ts";

/** As spreadsheets and people write them, but JSON does not: `1.2345E+03`, `.5`. `12e34` may be a code. */
const SPELLED_NUMBER = /^-?(\d\.\d{1,16}e[-+]?\d{1,2}|\d{1,15}e[-+]\d{1,2}|\.\d{1,15})$/i;
/** Spreadsheets save truth values in their own language. */
const TRUE = /^(true|wahr|vrai|verdadero|verdadeiro|vero|waar|prawda)$/i;
const FALSE = /^(false|falsch|faux|falso|onwaar|fałsz)$/i;

/** A header loses spaces and quotes when it is read, so a name that has any at its ends is written as `$` and JSON. */
export function cellOfName(name: string): string {
  const isPlain = !/^[\s"]|[\s"]$|\s\s|[^\S ]/.test(name) && !isFormula(name) && escapeText(name) === name;
  return isPlain ? name : `$${jsonText(name).replace(/\s/g, escapeCode)}`;
}

export function nameOfCell(cell: string): string {
  const name = cell.startsWith("$") ? jsonOfWord(cell.slice(1)) : undefined;
  return typeof name === "string" ? name : cell;
}

/** A spreadsheet saves `true` as `TRUE`. */
export function valueOfCell(cell: string): Json {
  return /^(true|false)$/i.test(cell) ? cell.toLowerCase() === "true" : valueOfWord(cell);
}

/** For a column that is known to hold truth values. */
export function booleanOf(cell: string): boolean | undefined {
  return TRUE.test(cell) || (FALSE.test(cell) ? false : undefined);
}

/** Returns the value of a cell in a column that is not text. */
export function valueOfTypedCell(cell: string): Json | undefined {
  const text = cell.trim();
  if (text === "") return undefined;
  // Documents have a minus sign of their own.
  const number = text.replace(/^\u2212/, "-");
  const value =
    SPELLED_NUMBER.test(number) && Number.isFinite(Number(number)) ? Number(number) : valueOfCell(number);
  return typeof value === "number" ? value : valueOfCell(text);
}
