/** The cursor of a list: the id of its last row, and the values that decide its order. Core; no I/O. */
import { LatticeError, utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { isCanonical } from "../json.ts";
import { idProblem } from "../names.ts";
import type { FieldReader, Json } from "../query.ts";
import { orderedField, readerOf, type Selection } from "../select/selection.ts";
import { StoredRow } from "../state/stored-row.ts";
import { decodeUtf8 } from "../utf8.ts";

/** Of a longer text, the cursor has only the start. The row has the rest, unless it has changed. */
const LENGTH_MAX = 256;

export function encodeCursor(row: StoredRow, selection: Selection): Uint8Array {
  const values = selection.orderBy.map(orderedField).map(readerOf(row, selection));
  return utf8(JSON.stringify([row.id, ...values.map(shortened)]));
}

export function decodeCursor(read: StateReader, selection: Selection, cursor: Uint8Array): FieldReader {
  const text = decodeUtf8(cursor);
  const [id, ...values] = text[0] === "[" && isCanonical(text) ? (JSON.parse(text) as Json[]) : [];
  if (typeof id !== "string" || idProblem(id) !== undefined || values.length !== selection.orderBy.length)
    throw invalidCursor();
  const row = new StoredRow(read, { table: selection.table, id });
  const whole = new Map<string, Json>();
  for (const [at, field] of selection.orderBy.map(orderedField).entries()) {
    const now = row.existence && row.value(field);
    whole.set(field, typeof now === "string" && shortened(now) === values[at] ? now : values[at]!);
  }
  return (name) => (name === "id" ? id : whole.get(name));
}

export function invalidCursor(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    "invalid cursor: pass `next` of the previous page of the same list",
  );
}

/** Arrays and objects all sort the same. */
function shortened(value: Json | undefined): Json {
  if (typeof value === "string") return value.slice(0, LENGTH_MAX);
  return typeof value === "object" && value !== null ? [] : (value ?? null);
}
