/**
 * Predicts what a row will be after a change of this device, so that live queries can show it before the node has
 * answered.
 *
 * It follows the rules by which the node applies a `Change`. What only the node can know stays open: the write has no
 * id yet, and its time is that of the app's clock. The node's own row replaces the prediction a moment later.
 */
import { compareValues, rowsV1, type Json } from "@lattice/rows/client";
import { StoredRow } from "../reading/stored-row.ts";
import type { TableSchema } from "../schema/table-schema.ts";

const Kind = rowsV1.Change_Kind;
const Row = rowsV1.Row;

/** A change of this device that the node has not reported yet. */
export interface OwnChange {
  readonly change: rowsV1.Change;
  /** The key of this device. */
  readonly author: Uint8Array;
  readonly timeMs: number;
}

/** Both `row` and the result are undefined if the row does not exist, or if no query has loaded it. */
export function changedRow(
  schema: TableSchema,
  row: StoredRow | undefined,
  own: OwnChange,
): StoredRow | undefined {
  const { kind } = own.change;
  if (kind === Kind.DELETE) return undefined;
  // Only the node has the values of a deleted row, so a restore shows nothing until the node reports it.
  if (kind === Kind.RESTORE) return row;
  if (kind === Kind.UPDATE && row === undefined) return undefined;
  // The row has this insert already, or the node will refuse the id as taken.
  if (kind === Kind.INSERT && row !== undefined) return row;

  // The node will date this write after all that it has, whatever the app's clock says. `ownTimes` marks the times that
  // are only predicted, so that queries already sort them after all times from the node.
  const ownTimes = new Map(row === undefined ? [["$created", own.timeMs]] : row.ownTimes);
  ownTimes.set("$updated", own.timeMs);
  return new StoredRow(schema, changedMessage(row, own), ownTimes);
}

function changedMessage(row: StoredRow | undefined, { change, author, timeMs }: OwnChange): rowsV1.Row {
  const before = row?.message ?? Row.create({ id: change.id, author, createdMs: timeMs });
  // The defaults of an upsert count only if it creates the row.
  const values = { ...(row === undefined && parseFields(change.defaults)), ...parseFields(change.fields) };

  const fields: Record<string, Json | undefined> = { ...row?.fields, ...values };
  for (const name of change.unset) fields[name] = undefined;
  for (const set of change.sets) fields[set.field] = changedSet(fields[set.field], set);

  // A field that the change writes or removes loses its earlier file, author and conflict. Sets have none of these.
  const written = [...Object.keys(values), ...change.files.map(({ field }) => field)];
  const isUntouched = (field: string): boolean => !written.includes(field) && !change.unset.includes(field);
  const earlierWrites = before.writes.map((write) => ({
    ...write,
    fields: write.fields.filter(isUntouched),
  }));
  const ownWrite = { id: new Uint8Array(0), author, timeMs, fields: written };

  return {
    ...before,
    fields: JSON.stringify(fields),
    files: [...before.files.filter(({ field }) => isUntouched(field)), ...change.files],
    writes: [...earlierWrites, ownWrite].filter((write) => write.fields.length > 0),
    conflicts: before.conflicts.filter(({ field }) => isUntouched(field)),
    // The app's clock may be behind that of the row's last writer.
    updatedMs: Math.max(before.updatedMs, timeMs),
    // A row's tips are its latest writes, and a device that has them holds the row. Without tips, none counts as
    // holding this state.
    tips: [],
  };
}

/** A change without values has an empty text instead of JSON. */
function parseFields(json: string | undefined): Record<string, Json> {
  return JSON.parse(json || "{}") as Record<string, Json>;
}

/**
 * `add` and `remove` have the JSON of each element. As on the node, an element that is in both is added, and the result
 * is sorted.
 */
function changedSet(before: Json | undefined, { add, remove }: rowsV1.SetChange): Json[] {
  const elements = new Set((Array.isArray(before) ? before : []).map((element) => JSON.stringify(element)));
  for (const element of remove) elements.delete(element);
  for (const element of add) elements.add(element);
  return Array.from(elements, (element) => JSON.parse(element) as Json).sort(compareValues);
}
