/**
 * Parses a row that a person has typed or imported, for the methods `Insert`, `Update` and `Load`.
 *
 * It is a JSON object of fields. So that an export can be imported again, it may also have these:
 *
 *   id        the id of the row
 *   $created  the time of creation, in milliseconds or as in ISO 8601
 *   $updated  ignored, because the new write sets it
 *   $kinds    how fields are stored, such as {"labels":"set"}; JSON alone does not tell a set from an array
 */
import { LatticeError, systemClock, systemRandom, toHex } from "@lattice/model";
import { isObject, parseObject, type JsonObject } from "../json.ts";
import type { Json } from "../query.ts";
import { newRowId } from "../row-id.ts";
import { authorIn, authorsId, splitName } from "../rules.ts";
import { isTime } from "../state/check-op.ts";
import type { Context } from "../write/submit.ts";
import { FORMS, type Form } from "./table-editor.ts";

export interface RowInput {
  /** Undefined if none is given, so that a new row needs a fresh one. */
  readonly id: string | undefined;
  readonly createdMs: number | undefined;
  readonly values: JsonObject;
  /** The content of `$kinds`. */
  readonly forms: ReadonlyMap<string, Form>;
}

/** `Date.parse` would also guess a date from other texts. */
const ISO_DATE_START = /^[+-]?\d{4,6}-\d\d-\d\d/;

export function parseRowInput(json: string): RowInput {
  const {
    id,
    $created: created,
    $updated: _updated,
    $kinds: kinds,
    ...values
  } = parseObject(json, "the fields");
  return { id: parseId(id), createdMs: parseCreated(created), values, forms: parseForms(kinds ?? {}) };
}

/**
 * Imported files often have numeric ids or empty cells. So a number or a boolean becomes a text, and null or the empty
 * text means that no id is given.
 */
function parseId(id: Json | undefined): string | undefined {
  if (id === undefined || id === null || id === "") return undefined;
  if (typeof id === "object") throw new LatticeError("invalid-argument", "the id of a row must be a text");
  return String(id);
}

function parseCreated(created: Json | undefined): number | undefined {
  if (created === undefined || created === null) return undefined;
  const ms = typeof created === "string" && ISO_DATE_START.test(created) ? Date.parse(created) : created;
  if (typeof ms === "number" && isTime(ms)) return ms;
  throw new LatticeError(
    "invalid-argument",
    "$created must be whole milliseconds, or a time such as 2026-01-31T12:00:00Z",
  );
}

function parseForms(kinds: Json): ReadonlyMap<string, Form> {
  if (isObject(kinds) && Object.values(kinds).every((kind) => FORMS.includes(kind as Form)))
    return new Map(Object.entries(kinds) as [string, Form][]);
  throw new LatticeError(
    "invalid-argument",
    `$kinds must be an object such as {"labels":"set"}, whose values are one of: ${FORMS.join(", ")}`,
  );
}

/** Makes an id for a row that has none. `newRowId` uses only the first 13 of the random bytes. */
export function freshId(): string {
  return newRowId(systemClock.now(), systemRandom.bytes(16));
}

/**
 * Returns the id under which a row is stored. In a table with the write rule `author`, an id starts with the person who
 * may write the row. So one that names nobody gets this node's person in front. In a cluster, a node has no person, and
 * its own key counts instead.
 */
export function storedId({ author, person = author }: Context, table: string, id: string): string {
  const needsAuthor = splitName(table).rule === "author" && authorIn(id) === undefined;
  return needsAuthor ? authorsId(toHex(person), id) : id;
}
