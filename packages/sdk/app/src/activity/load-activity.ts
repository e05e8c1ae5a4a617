/** Gets entries of activity from the node, and gives them the names of the app and of its people. */
import { toHex } from "@lattice/model";
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { People } from "../people/people.ts";
import type { TableDefinition } from "../schema/fields.ts";
import type { RowPatch, Signature } from "../schema/row-types.ts";
import type { FieldSchema, TableSchema } from "../schema/table-schema.ts";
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

export interface ActivitySource {
  readonly client: Pick<Methods<RowsClient>, "activity">;
  readonly people: People;
  readonly schemas: readonly TableSchema[];
}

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
  const schema = schemas.find(({ storedName }) => storedName === entry.table)!;
  const fields = [...schema.fields.keys()].filter((name) => entry.fields.includes(schema.storedField(name)));
  const values = fields.flatMap((name) => {
    const cells = entry.cells.filter(({ field }) => field === schema.storedField(name));
    return valuesIn(schema.field(name), cells).map((value) => [name, value] as const);
  });
  return {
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

/** Returns one value, or none. */
function valuesIn(field: FieldSchema, cells: readonly rowsV1.CellWrite[]): unknown[] {
  if (field.kind !== "value" && field.kind !== "set") return [];
  const valid = (json: string): unknown[] => {
    const value: unknown = json === "" ? undefined : JSON.parse(json);
    return validate(field.schema, value).problem === undefined ? [value] : [];
  };
  if (field.kind === "value")
    return cells.flatMap(({ element, value }) => (element === "" ? valid(value) : []));
  const elements = (isAdded: boolean): unknown[] =>
    cells.flatMap(({ element, value }) =>
      element !== "" && isAdded === (value !== "") ? valid(element) : [],
    );
  return [{ add: elements(true), remove: elements(false) }];
}
