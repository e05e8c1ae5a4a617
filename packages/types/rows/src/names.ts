/** What tables, fields and rows may be called. Core; no I/O. */
import { LatticeError } from "@lattice/model";
import { ID_BYTES_MAX, NAME_BYTES_MAX } from "./limits.ts";
import { splitName } from "./rules.ts";
import { byteCount, fitsInBytes } from "./utf8.ts";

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

function textProblem(what: string, text: string, bytesMax: number): string | undefined {
  if (typeof text !== "string" || text === "") return `${what} must be a text that is not empty`;
  if (!fitsInBytes(text, bytesMax))
    return `${what} has ${byteCount(text)} bytes; at most ${bytesMax} are allowed`;
  // Some decoders drop a byte order mark at the start of a text.
  return /[\p{Cc}\p{Cs}\uFEFF]/u.test(text)
    ? `${what} must be valid Unicode without control characters, which ${JSON.stringify(text)} is not`
    : undefined;
}

function check(problem: string | undefined): void {
  if (problem !== undefined) throw new LatticeError("invalid-argument", problem);
}
