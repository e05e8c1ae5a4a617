/** One table of a team, as an app uses it. */
import { LatticeError } from "@lattice/model";
import { authorIn, authorsId, newRowId, rowsV1, type RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { Live } from "@lattice/store/live";
import type { DeletedRows } from "../deleting/deleted-rows.ts";
import type { DeletedRow } from "../deleting/deleted-types.ts";
import { filterOf, needsNewNode, selectionOf, withDevices, type Selection } from "../reading/selection.ts";
import type { Fields } from "../schema/fields.ts";
import type {
  GroupName,
  NewRow,
  Query,
  Row,
  RowPatch,
  Totals,
  TotalsQuery,
  Where,
} from "../schema/row-types.ts";
import { invalid, type FieldSchema, type TableSchema } from "../schema/table-schema.ts";
import { isPlainObject } from "../schema/validate.ts";
import { bareChange, withFields } from "../writing/changes.ts";
import type { Writer } from "../writing/writer.ts";
import type { LiveQueries } from "./live-queries.ts";
import type { LiveRows } from "./live-rows.ts";
import { totalsOf, type TotalsParts } from "./totals.ts";

const { Change_Kind: Kind } = rowsV1;

/**
 * One table of a team, from {@link Team.tables}. A write shows in live queries before the call returns, and its promise
 * resolves when it is on this device's disk. Input that fails the schema throws at once. The functions need no `this`.
 */
export interface Table<Own extends Fields = Fields> {
  /** The name that the table has in the schema. */
  readonly name: string;
  /** The kind of each field, for code that works with any table. */
  readonly fields: { readonly [Name in keyof Own]: FieldSchema["kind"] };
  /** Returns the id that a row of a person needs, by default of this one: under the rule `author`, `name` with a prefix, and otherwise `name`. */
  readonly ownId: (name: string, person?: { readonly id: string }) => string;
  /**
   * Adds a row. Resolves to the id, which the promise also has at once. Rejects with `already-exists` if the given id is
   * taken.
   *
   * @example
   * ```ts
   * const id = await team.tables.tasks.insert({ title: "Buy milk" });
   * ```
   */
  readonly insert: (row: NewRow<Own>) => Promise<string> & { readonly id: string };
  /**
   * Changes only the given fields. Rejects with `not-found` if there is no such row.
   *
   * @example
   * ```ts
   * const { tasks } = team.tables;
   * const id = await tasks.insert({ title: "Buy milk" });
   * await tasks.update(id, { isDone: true });
   * ```
   */
  readonly update: (id: string, patch: RowPatch<Own>) => Promise<void>;
  /**
   * Inserts the row, or sets the given fields of the one that has this id.
   *
   * @example
   * ```ts
   * // If Ann and Ben both do this offline, the team still gets one row.
   * await team.tables.tasks.upsert({ id: "welcome", title: "Invite your team" });
   * ```
   */
  readonly upsert: (row: NewRow<Own> & { readonly id: string }) => Promise<void>;
  /** Moves a row to the trash. An edit that another member makes at the same time keeps the row. */
  readonly delete: (id: string) => Promise<void>;
  /** Brings a deleted row back, whole, and the rows that it hides. Rejects with `not-found` if it is erased. */
  readonly restore: (id: string) => Promise<void>;
  /** The deleted rows, the last deleted first. The default limit is 1,000. */
  readonly trash: (options?: { readonly limit?: number | undefined }) => Live<readonly DeletedRow<Own>[]>;
  /**
   * Returns the matching rows as a live value, which follows the writes of all members. Equal queries without a `filter`
   * give the same object while it is in use.
   *
   * @example
   * ```ts
   * const open = team.tables.tasks.query({ where: { isDone: false }, orderBy: "title", limit: 50 });
   * console.log(await open.ready());
   * const stop = open.subscribe(({ value }) => console.log(value));
   * ```
   */
  readonly query: (query?: Query<Own>) => LiveRows<readonly Row<Own>[]>;
  /** Follows one row. The value is undefined while there is no such row, or it fails the schema. */
  readonly row: (id: string) => LiveRows<Row<Own> | undefined>;
  /**
   * A live count and sum, which loads no rows. It includes rows that fail the schema, and own writes once they are on disk.
   * Equal calls give the same object while it is in use.
   *
   * @example
   * ```ts
   * const totals = await team.tables.comments.totals({ by: "task" }).ready();
   * for (const [task, { count }] of totals) console.log(`${task} has ${count} comments`);
   * ```
   */
  readonly totals: <By extends GroupName<Own> | undefined = undefined>(
    query?: TotalsQuery<Own, By>,
  ) => Live<Totals<Own, By>>;
  /** Reads the matching rows once. Leaves out rows that fail the schema. */
  readonly list: (query?: Query<Own>) => Promise<readonly Row<Own>[]>;
  /** Reads one row once. Rejects with `failed-precondition` if the row fails the schema. */
  readonly get: (id: string) => Promise<Row<Own> | undefined>;
  /** Counts the matching rows once, as in `count({ done: true })`. Includes rows that fail the schema. */
  readonly count: (where?: Where<Own>) => Promise<number>;
}

/** The type of a row, for the props of a component: `RowOf<typeof app, "issues">`. */
export type RowOf<
  App extends { readonly schema: { readonly tables: Readonly<Record<string, { readonly fields: Fields }>> } },
  Name extends keyof App["schema"]["tables"],
> = Row<App["schema"]["tables"][Name]["fields"]>;

export interface TableParts extends TotalsParts {
  readonly client: Pick<Methods<RowsClient>, "count" | "countRelated" | "followTotals">;
  readonly queries: LiveQueries;
  readonly writer: Writer;
  readonly deleted: DeletedRows;
}

export function tableOf(schema: TableSchema, parts: TableParts): Table {
  const { client, queries, writer, people, deleted, relations } = parts;
  const ownId: Table["ownId"] = (name, person) =>
    schema.rule === "author" ? authorsId(person?.id ?? people.me().id, name) : name;
  const whole = (kind: rowsV1.Change_Kind, row: unknown): rowsV1.Change => {
    const { id = kind === Kind.INSERT ? ownId(nextId()) : undefined, ...fields } = isPlainObject(row)
      ? row
      : { id: "-" };
    const change = withFields(
      schema,
      bareChange(schema, kind, id as string),
      isPlainObject(row) ? fields : row,
    );
    if (schema.rule === "author" && authorIn(change.id) === undefined)
      throw invalid(
        `the id of a row of ${schema.name} must name its author: pass ownId(${JSON.stringify(id)}) of the table`,
      );
    return change;
  };
  const byId = (id: string): Selection => ({ where: { id: String(id) }, orderBy: [], limit: 1 });
  return Object.freeze<Table>({
    name: schema.name,
    fields: Object.fromEntries(Array.from(schema.fields, ([name, { kind }]) => [name, kind])),
    ownId,
    insert(row) {
      const change = whole(Kind.INSERT, row);
      return Object.assign(writer.writeWith(change, change.id), { id: change.id });
    },
    update: (id, patch) => writer.write(withFields(schema, bareChange(schema, Kind.UPDATE, id), patch)),
    upsert: (row) => writer.write(whole(Kind.UPSERT, row)),
    delete: (id) => writer.write(bareChange(schema, Kind.DELETE, id)),
    restore: (id) => writer.write(bareChange(schema, Kind.RESTORE, id)),
    trash: (options) => deleted.trash(schema.storedName, options),
    query: (query = {}) => queries.rows(selectionOf(schema, query), query.filter),
    row: (id) => queries.row(byId(id)),
    totals: (query = {}) => totalsOf(schema, query, parts) as never,
    async list(query = {}) {
      const selection = selectionOf(schema, query);
      await writer.flush();
      return (await queries.once(selection, query.filter)).value;
    },
    async get(id) {
      await writer.flush();
      const { value, invalid: failed } = await queries.once(byId(id), undefined);
      if (failed[0] === undefined) return value[0];
      throw new LatticeError(
        "failed-precondition",
        `row ${id} of ${schema.name} fails the schema: ${failed[0].problem}`,
      );
    },
    async count(where) {
      if (Object.hasOwn(where ?? {}, "where") && !schema.fields.has("where"))
        throw invalid(
          `${schema.name}.count takes only the conditions: write count({ … }), not count({ where: { … } })`,
        );
      const selection = selectionOf(schema, { where });
      const request = filterOf(schema, withDevices(selection, people));
      await writer.flush();
      if (!needsNewNode(schema, selection)) return (await client.count(request)).count;
      return (await client.countRelated({ ...request, relations })).count;
    },
  });
}

let lastMs = 0;

/** The ids of one program grow, so the rows of a transaction keep their order. */
function nextId(): string {
  lastMs = Math.max(Date.now(), lastMs + 1);
  return newRowId(lastMs, crypto.getRandomValues(new Uint8Array(16)));
}
