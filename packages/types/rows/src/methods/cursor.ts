/**
 * The cursor with which `List` and `Dump` continue on the next page. Core; no I/O.
 *
 * It has the last row of a page as a JSON array in UTF-8: the id, and then its value for each field of the order. For
 * example, `["a1","todo",3]`. So the next page starts at the right place even if that row has changed or is deleted by
 * then. The exception is a long text that has changed, because the cursor has only its start.
 */
import { LatticeError, utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { isCanonical } from "../json.ts";
import { COLLATED_UNIT_COUNT_MAX } from "../limits.ts";
import { idProblem } from "../names.ts";
import type { FieldReader, Json } from "../query.ts";
import { orderedField, readerOf, type Selection } from "../select/selection.ts";
import { StoredRow } from "../state/stored-row.ts";
import { decodeUtf8 } from "../utf8.ts";

/** A cursor has only this many code units of a text, so that it stays small. A language compares no more. */
const TEXT_LENGTH_MAX = COLLATED_UNIT_COUNT_MAX;

export function encodeCursor(row: StoredRow, selection: Selection): Uint8Array {
  const values = selection.orderBy.map(orderedField).map(readerOf(row, selection));
  return utf8(JSON.stringify([row.id, ...values.map(shortened)]));
}

/**
 * Returns the last row of the previous page, as far as sorting needs it. The cursor comes from the caller, and may be
 * anything.
 */
export function decodeCursor(read: StateReader, selection: Selection, cursor: Uint8Array): FieldReader {
  const text = decodeUtf8(cursor);
  // Invalid UTF-8 decodes to replacement characters. `isCanonical` says that `JSON.stringify` would write this text, so
  // it is valid JSON. It also refuses deep nesting.
  if (text[0] !== "[" || !isCanonical(text)) throw invalidCursor();
  const [id, ...values] = JSON.parse(text) as Json[];
  if (typeof id !== "string" || idProblem(id) !== undefined || values.length !== selection.orderBy.length)
    throw invalidCursor();

  // A shortened text sorts at another place, which could repeat or skip rows. So the whole text is taken from the
  // stored row, if it still starts the same. A deleted row keeps its values too. `existence`, which records insertions
  // and deletions, is undefined only for a row that was never written, whose values cannot be read.
  const row = new StoredRow(read, { table: selection.table, id });
  const valueByField = new Map<string, Json>();
  for (const [at, field] of selection.orderBy.map(orderedField).entries()) {
    const stored = row.existence === undefined ? undefined : row.value(field);
    const startsTheSame = typeof stored === "string" && shortened(stored) === values[at];
    valueByField.set(field, startsTheSame ? stored : values[at]!);
  }
  return (name) => (name === "id" ? id : valueByField.get(name));
}

export function invalidCursor(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    "invalid cursor: pass `next` of the previous page of the same list",
  );
}

/** Arrays and objects all sort the same, so an empty array takes the place of any. A missing value sorts as null. */
function shortened(value: Json | undefined): Json {
  if (value === undefined || value === null) return null;
  if (typeof value === "string") return value.slice(0, TEXT_LENGTH_MAX);
  return typeof value === "object" ? [] : value;
}
