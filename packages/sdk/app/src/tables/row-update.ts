/**
 * Turns a patch for a row object into a change for the node: for `row.$set`, `row.$type`, `row.$check`, and
 * `keep` of a conflict's version.
 *
 * Unlike `table.update`, such a change builds on the state of the row that the user has seen. It lists the
 * writes whose values that state shows, and replaces only those. So another member's value that arrives
 * meanwhile becomes a conflict, and is not lost.
 */
import { LatticeError, toHex } from "@lattice/model";
import { rowsV1 } from "@lattice/rows/client";
import type { StoredRow } from "../reading/stored-row.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { isPlainObject } from "../schema/validate.ts";
import { bareChange, withFields } from "../writing/changes.ts";
import type { RowSource } from "./row-source.ts";
import { setPatchOf } from "./set-patch.ts";

/** `stored` must pass the schema. Throws if the patch is not a plain object, or fails the schema. */
export function updateOf(schema: TableSchema, stored: StoredRow, patch: unknown): rowsV1.Change {
  const change = bareChange(schema, rowsV1.Change_Kind.UPDATE, stored.id);
  // `withFields` throws the usual error for a patch that is not a plain object.
  if (!isPlainObject(patch)) return withFields(schema, change, patch);
  const seen = { ids: seenWriteIds(schema, stored, patch) };
  return withFields(schema, { ...change, seen }, withSetPatches(schema, stored, patch));
}

/**
 * Returns why `updateOf` would refuse the patch, in the words of the field's schema if there are any.
 * Undefined if it is valid.
 */
export function problemOfUpdate(schema: TableSchema, stored: StoredRow, patch: unknown): string | undefined {
  try {
    updateOf(schema, stored, patch);
    return undefined;
  } catch (error) {
    const { details, message } = LatticeError.from(error);
    return details["problem"] ?? message;
  }
}

/** Writes a keystroke, or takes back the edit that has led to an invalid one. Returns the problem in that case. */
export function typeInto(
  { schema, stored, writer }: RowSource,
  patch: unknown,
  ownKey: string,
): string | undefined {
  const names = Object.keys(patch ?? {}).map((name) => schema.storedField(name));
  const isOfOthers = stored.message.writes.some(
    ({ author, fields }) => toHex(author) !== ownKey && fields.some((name) => names.includes(name)),
  );
  const typed = { table: schema.storedName, id: stored.id, names, shown: stored.fields, isOfOthers };

  const problem = problemOfUpdate(schema, stored, patch);
  // A later failure rolls the row back, and the team reports it.
  if (problem === undefined) void writer.edit(updateOf(schema, stored, patch), typed);
  else writer.takeBackEdit(typed);
  return problem;
}

/**
 * The ids of the writes that the row shows in the patched fields, with all versions of those that are in
 * conflict.
 */
function seenWriteIds(schema: TableSchema, { message }: StoredRow, patch: object): Uint8Array[] {
  const isPatched = (storedField: string): boolean => {
    const name = schema.fieldCalled(storedField);
    return name !== undefined && Object.hasOwn(patch, name);
  };
  const seen = [
    // A write's `fields` are those in which the row shows its value. A write that shows only in unpatched fields is not
    // listed. It may have set a patched field too, where the user's own typing has covered its value. The user has not
    // seen that value, so it must stay as a conflict.
    ...message.writes.filter(({ fields }) => fields.some(isPatched)),
    ...message.conflicts.flatMap(({ field, versions }) => (isPatched(field) ? versions : [])),
  ];
  // An own write that the node has not reported yet has an empty id. It need not be listed, because a change always
  // replaces this device's own versions.
  return seen.map(({ id }) => id).filter((id) => id.length > 0);
}

/**
 * Replaces each array for a set field by its difference to the row, so that the elements that others add at the same
 * time stay. `undefined` empties the set.
 */
function withSetPatches(
  schema: TableSchema,
  { values }: StoredRow,
  patch: Record<string, unknown>,
): Record<string, unknown> {
  const entries = Object.entries(patch).map(([name, given]) => {
    const isWholeSet = schema.field(name).kind === "set" && (given === undefined || Array.isArray(given));
    if (!isWholeSet) return [name, given] as const;
    // A row that passes the schema has an array for each set, even an empty one.
    const before = (values as Record<string, unknown[]>)[name]!;
    return [name, setPatchOf(before, given)] as const;
  });
  return Object.fromEntries(entries);
}
