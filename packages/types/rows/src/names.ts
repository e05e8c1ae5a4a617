/** What tables, fields and rows may be called. Core; no I/O. */
import { LatticeError } from "@lattice/model";
import { ID_BYTES_MAX, NAME_BYTES_MAX } from "./limits.ts";
import { BEYOND_ASCII } from "./plain-letters.ts";
import { splitName } from "./rules.ts";

export function checkTableName(name: string): void {
  check(tableProblem(name));
}

/** Also accepts the stored name of a table with a rule. */
export function checkStoredName(table: string): void {
  checkTableName(typeof table === "string" ? splitName(table).name : table);
}

export function checkFieldName(name: string): void {
  check(fieldProblem(name));
}

export function checkRowId(id: string): void {
  check(idProblem(id));
}

export function tableProblem(name: string): string | undefined {
  return textProblem("the name of a table", name, NAME_BYTES_MAX);
}

export function fieldProblem(name: string): string | undefined {
  const problem = textProblem("the name of a field", name, NAME_BYTES_MAX);
  if (problem !== undefined) return problem;
  if (name === "id" || name === "__proto__") return `a field cannot be called "${name}": choose another name`;
  return name[0] === "$" || name[0] === "-"
    ? `the name of the field "${name}" starts with "${name[0]}": choose another name`
    : undefined;
}

export function idProblem(id: string): string | undefined {
  return textProblem("the id of a row", id, ID_BYTES_MAX);
}

/** A code unit takes at most three bytes, so most texts need no counting. */
export function isWithin(text: string, bytesMax: number): boolean {
  return 3 * text.length <= bytesMax || byteCount(text) <= bytesMax;
}

/** The length of a text in UTF-8. */
export function byteCount(text: string): number {
  let count = text.length;
  // The call of a pattern pays off only for longer texts.
  if (count > 16 && !BEYOND_ASCII.test(text)) return count;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit >= 0x80) count += unit < 0x800 || (unit & 0xf800) === 0xd800 ? 1 : 2;
  }
  return count;
}

function textProblem(what: string, text: string, bytesMax: number): string | undefined {
  if (typeof text !== "string" || text === "") return `${what} must be a text that is not empty`;
  if (!isWithin(text, bytesMax))
    return `${what} has ${byteCount(text)} bytes; at most ${bytesMax} are allowed`;
  // Some decoders drop a byte order mark at the start of a text.
  return /[\p{Cc}\p{Cs}\uFEFF]/u.test(text)
    ? `${what} must be valid Unicode without control characters, which ${JSON.stringify(text)} is not`
    : undefined;
}

function check(problem: string | undefined): void {
  if (problem !== undefined) throw new LatticeError("invalid-argument", problem);
}
