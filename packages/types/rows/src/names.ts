/**
 * Decides what tables, fields and rows may be called. Core; no I/O.
 *
 * Each `…Problem` says why a name is invalid, or returns undefined. The store type's `apply` uses those on every node
 * to refuse an op, so every release must accept the same names. Each `check…` throws the problem, for requests.
 */
import { LatticeError } from "@lattice/model";
import { ID_BYTES_MAX, NAME_BYTES_MAX } from "./limits.ts";
import { splitName } from "./rules.ts";
import { byteCount, fitsInBytes } from "./utf8.ts";

/**
 * Control characters are forbidden because keys use them as separators, and lone surrogates because UTF-8 cannot encode
 * them. The byte order mark is forbidden because some decoders drop it at the start of a text.
 */
const FORBIDDEN_LETTER = /[\p{Cc}\p{Cs}\uFEFF]/u;

/** Starts the name under which an app uses a circle's table; see circles/open-name.ts. */
export const OPEN_NAME_MARK = "\x1e";
/** The last letter of an id has only two bits. A name must follow, and not just a write rule. */
const CIRCLE_TABLE = /^\$[\w-]{21}[AQgw]:\P{Cc}/u;

/** Whether this is the stored name of a circle's table; see circles/stored-name.ts. */
export function isCircleTable(table: string): boolean {
  return CIRCLE_TABLE.test(table);
}

export function notForCirclesError(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    "a circle's table has no rich texts, and only an app can write or open its values",
  );
}

export function checkTableName(name: string): void {
  throwIfAny(tableProblem(name));
}

/**
 * Like `checkTableName`, but also accepts a name that ends with a write rule, in the form in which such a table is
 * stored.
 */
export function checkStoredName(table: string): void {
  // A caller without types may pass anything, which must get the usual error.
  if (table?.[0] === OPEN_NAME_MARK) throw notForCirclesError();
  checkTableName(typeof table === "string" ? splitName(table).name : table);
}

export function checkFieldName(name: string): void {
  throwIfAny(fieldProblem(name));
}

export function checkRowId(id: string): void {
  throwIfAny(idProblem(id));
}

export function tableProblem(name: string): string | undefined {
  return textProblem("the name of a table", name, NAME_BYTES_MAX);
}

export function fieldProblem(name: string): string | undefined {
  const problem = textProblem("the name of a field", name, NAME_BYTES_MAX);
  if (problem !== undefined) return problem;
  // Rows become objects, which have the row's `id`, and in which `__proto__` would set the prototype.
  if (name === "id" || name === "__proto__") return `a field cannot be called "${name}": choose another name`;
  // In queries, "$" starts a built-in name such as `$created`, and "-" reverses an order.
  if (name[0] === "$" || name[0] === "-")
    return `the name of the field "${name}" starts with "${name[0]}": choose another name`;
  return undefined;
}

export function idProblem(id: string): string | undefined {
  return textProblem("the id of a row", id, ID_BYTES_MAX);
}

function textProblem(what: string, text: string, bytesMax: number): string | undefined {
  // Apps use these checks too, and a caller without types may pass anything.
  if (typeof text !== "string" || text === "") return `${what} must be a text that is not empty`;
  if (!fitsInBytes(text, bytesMax))
    return `${what} has ${byteCount(text)} bytes; at most ${bytesMax} are allowed: shorten ${JSON.stringify(`${text.slice(0, 32)}…`)}`;
  if (FORBIDDEN_LETTER.test(text))
    return `${what} must be valid Unicode without control characters, which ${JSON.stringify(text)} is not`;
  return undefined;
}

function throwIfAny(problem: string | undefined): void {
  if (problem !== undefined) throw new LatticeError("invalid-argument", problem);
}
