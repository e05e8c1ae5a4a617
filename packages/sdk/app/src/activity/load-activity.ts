/**
 * The types of `team.activity`, and the call that loads it. `live-activity.ts` repeats that call after each
 * change.
 *
 * An *entry* says what one write has done to one row. The node reports it with the key of a device, and with the
 * *stored* names of tables and fields, which stay the same if an app renames them. This file gives it the person and
 * the app's names. Members may run other versions of the app, so it leaves out the fields that this schema lacks, and
 * the values that fail it.
 */
import { toHex } from "@lattice/model";
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { People } from "../people/people.ts";
import type { TableDefinition } from "../schema/fields.ts";
import type { RowPatch, Signature } from "../schema/row-types.ts";
import type { FieldSchema, TableSchema, Validated } from "../schema/table-schema.ts";
import { validate } from "../schema/validate.ts";

type Tables = Readonly<Record<string, TableDefinition>>;

export interface ActivityQuery<Name extends string = string> {
  /** Default: all tables of the app. */
  readonly table?: Name | undefined;
  /** One row of that table, which may be deleted. */
  readonly id?: string | undefined;
  /** Default: 50. */
  readonly limit?: number | undefined;
}

export interface Activity<Own extends Tables = Tables> {
  /** Latest first. */
  readonly entries: readonly ActivityEntry<Own>[];
  /** `start`: nothing came before. `limit`: there is more. `checkpoint`: a snapshot has replaced earlier writes. */
  readonly end: "start" | "limit" | "checkpoint";
}

export type ActivityEntry<Own extends Tables = Tables> = {
  [Name in keyof Own & string]: Signature & {
    /** Unique in the list. */
    readonly key: string;
    readonly action: "added" | "changed" | "deleted" | "restored";
    readonly table: Name;
    readonly id: string;
    /** In the order of the schema. */
    readonly fields: readonly (keyof Own[Name]["fields"] & string)[];
    /** The new values, as for `update`. Without files, rich texts, values over 4 KiB, and those that fail the schema. */
    readonly values: RowPatch<Own[Name]["fields"]>;
  };
}[keyof Own & string];

/** What a cell has in place of an element or a value that it lacks. */
const NO_JSON = "";

export interface ActivitySource {
  readonly client: Pick<Methods<RowsClient>, "activity">;
  readonly people: People;
  readonly schemas: readonly TableSchema[];
}

/** Returns `last` if the list is equal, so that watchers are not notified. */
export async function loadActivity(
  source: ActivitySource,
  request: rowsV1.ActivityRequest,
  { signal, last }: { readonly signal: AbortSignal; readonly last: Activity },
): Promise<Activity> {
  const { entries, end } = await source.client.activity(request, { signal });
  const next = { entries: entries.map((entry) => entryOf(source, entry)), end: end as Activity["end"] };
  return JSON.stringify(next) === JSON.stringify(last) ? last : next;
}

function entryOf({ people, schemas }: ActivitySource, entry: rowsV1.ActivityEntry): ActivityEntry {
  // The request has named only tables of the app.
  const schema = schemas.find(({ storedName }) => storedName === entry.table)!;
  const fields = [...schema.fields.keys()].filter((name) => entry.fields.includes(schema.storedField(name)));
  const values = fields.flatMap((name) => {
    const cells = entry.cells.filter(({ field }) => field === schema.storedField(name));
    return patchValuesOf(schema.field(name), cells).map((value) => [name, value] as const);
  });
  return {
    // One write can change several rows, and then has an entry for each.
    key: `${toHex(entry.write)}/${schema.name}/${entry.id}`,
    by: people.get(entry.author),
    at: entry.timeMs,
    action: entry.action as ActivityEntry["action"],
    table: schema.name,
    id: entry.id,
    fields,
    values: Object.fromEntries(values),
  };
}

/**
 * Returns what a write has put into a field, in the form that `update` takes. The list has one value, or none
 * if there is nothing to show. It is a list because the value itself is `undefined` if the write has removed
 * the field.
 *
 * A *cell* is the write of one value, or of one element of a set.
 */
function patchValuesOf(field: FieldSchema, cells: readonly rowsV1.CellWrite[]): unknown[] {
  // Another version of the app may have written a set where this one has a value, or the reverse. The two filters by
  // `isOfElement` leave out such cells.
  if (field.kind === "value")
    return cells.filter((cell) => !isOfElement(cell)).flatMap(({ value }) => validValues(field, value));
  // The entries have no values for files and rich texts.
  if (field.kind !== "set") return [];

  const ofElements = cells.filter(isOfElement);
  const add = ofElements
    .filter((cell) => !isRemoval(cell))
    .flatMap(({ element }) => validValues(field, element));
  const remove = ofElements.filter(isRemoval).flatMap(({ element }) => validValues(field, element));
  return [{ add, remove }];
}

function isOfElement({ element }: rowsV1.CellWrite): boolean {
  return element !== NO_JSON;
}

function isRemoval({ value }: rowsV1.CellWrite): boolean {
  return value === NO_JSON;
}

/**
 * Returns a list with the parsed value, or an empty one if that fails the schema. It does not return the schema's
 * output, which would turn a removal into the field's default.
 */
function validValues({ schema }: Pick<Validated, "schema">, json: string): unknown[] {
  const value: unknown = json === NO_JSON ? undefined : JSON.parse(json);
  return validate(schema, value).problem === undefined ? [value] : [];
}
