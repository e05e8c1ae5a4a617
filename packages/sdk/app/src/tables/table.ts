/**
 * One table of a team, as an app uses it: the public interface, and `tableOf`, which builds it when a team
 * opens.
 *
 * The functions here only check their input and pass it on. Writes go to the team's `Writer`, queries to the table's
 * `LiveQueries`, and totals and the trash to live values that the node computes. `list`, `get` and `count` first wait
 * for the app's earlier writes, and for the node's first sync.
 */
import { checkCalls, LatticeError, type CallRules } from "@lattice/model";
import { authorIn, authorsId, newRowId, rowsV1, withRowNumber } from "@lattice/rows/client";
import type { Live } from "@lattice/store/live";
import type { DeletedRows } from "../deleting/deleted-rows.ts";
import type { DeletedRow } from "../deleting/deleted-types.ts";
import type { Changes, ChangesOptions, LiveUnread } from "../news/news-types.ts";
import { selectionOf, type Selection } from "../reading/selection.ts";
import type { Fields } from "../schema/fields.ts";
import type {
  GroupName,
  NewRow,
  PlainName,
  Query,
  Row,
  RowPatch,
  Totals,
  TotalsQuery,
  UnreadGroup,
  Where,
} from "../schema/row-types.ts";
import { invalid, type FieldSchema, type TableSchema } from "../schema/table-schema.ts";
import { isPlainObject } from "../schema/validate.ts";
import { bareChange, changeOf, checkFields, withFields, type CheckedRow } from "../writing/changes.ts";
import type { Writer } from "../writing/writer.ts";
import type { LiveRows } from "./live-rows.ts";
import { TABLE_SOURCE, type TableSource } from "./table-source.ts";
import { countOf, totalsOf, type TotalsParts } from "./totals.ts";

const Kind = rowsV1.Change_Kind;

/**
 * One table of a team, from {@link Team.tables}. A write shows in live queries before the call returns, and its promise
 * resolves when it is on this device's disk. Input that fails the schema throws at once. The functions need no `this`.
 */
export interface Table<Own extends Fields = Fields> {
  /** The name that the table has in the schema. */
  readonly name: string;
  /** The kind of each field, for code that works with any table. */
  readonly fields: { readonly [Name in keyof Own]: FieldSchema["kind"] };
  /**
   * Returns the id for a row that belongs to `person`, by default this device's person. Under the write rule `author`,
   * that is `name` with a prefix that names the person. Otherwise it is just `name`.
   */
  readonly ownId: (name: string, person?: { readonly id: string }) => string;
  /**
   * Adds a row. Resolves to the id, which the promise also has at once. Rejects with `already-exists` if the given id
   * is taken.
   *
   * @example
   * ```ts
   * const id = await team.tables.tasks.insert({ title: "Buy milk" });
   * ```
   */
  readonly insert: (row: NewRow<Own>) => Promise<string> & { readonly id: string };
  /**
   * Adds many rows, much faster than `insert`, and resolves to their ids. It throws before it writes if any row fails
   * the schema or repeats an id. The rows show in live queries once they are on disk, and undo does not take them back.
   *
   * It takes one write for up to 500 rows, or fewer if they are large. If one fails, the earlier ones stay, and
   * `details.count` of the error is the number of their rows. Inside a transaction, it is like `insert` for each row.
   *
   * @example
   * ```ts
   * const ids = await team.tables.tasks.insertMany([{ title: "Buy milk" }, { title: "Call Ben" }]);
   * ```
   */
  readonly insertMany: (rows: readonly NewRow<Own>[]) => Promise<string[]>;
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
   * Returns the matching rows as a live value, which follows the writes of all members. Equal queries without a
   * `filter` give the same object while it is in use.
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
   * A live count and sum, which loads no rows. It counts the rows that `list` gives, and own writes once they are on
   * disk. Equal calls give the same object while it is in use.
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
  /**
   * The live rows of other people that this person has not read, grouped by the field `by`. A row that arrives late
   * counts, and all devices of the person agree. It needs the option `account` of `defineApp`. Equal calls give the same
   * object while it is in use.
   *
   * @example
   * ```ts
   * const unread = team.tables.comments.unread({ by: "task" });
   * const { total, count } = await unread.ready();
   * console.log(`${count("roof")} of ${total} unread comments are about the roof`);
   * await unread.markRead("roof");
   * ```
   */
  readonly unread: <By extends PlainName<Own> | undefined = undefined>(options?: {
    readonly by?: By;
  }) => LiveUnread<UnreadGroup<Own, By>>;
  /**
   * Yields the rows that were added, changed or deleted since a cursor, for a bot. Each change comes at least once, even
   * if it arrives late. Throws `closed` if the team closes first.
   *
   * @example
   * ```ts
   * let since: string | undefined;
   * for await (const { added, cursor } of team.tables.tasks.changes({ since })) {
   *   for (const task of added) console.log(`${task.$author.name} has added ${task.title}`);
   *   since = cursor;
   * }
   * ```
   */
  readonly changes: (options?: ChangesOptions) => AsyncIterable<Changes<Own>>;
  /** Reads the matching rows once. Leaves out rows that fail the schema. */
  readonly list: (query?: Query<Own>) => Promise<readonly Row<Own>[]>;
  /** Reads one row once. Rejects with `failed-precondition` if the row fails the schema. */
  readonly get: (id: string) => Promise<Row<Own> | undefined>;
  /** Counts the matching rows once, as in `count({ done: true })`. Leaves out rows that fail the schema. */
  readonly count: (where?: Where<Own>) => Promise<number>;
}

/** The type of a row, for the props of a component: `RowOf<typeof app, "issues">`. */
export type RowOf<
  App extends { readonly schema: { readonly tables: Readonly<Record<string, { readonly fields: Fields }>> } },
  Name extends keyof App["schema"]["tables"],
> = Row<App["schema"]["tables"][Name]["fields"]>;

export interface TableParts extends TotalsParts {
  readonly writer: Writer;
  readonly whenReadable: () => Promise<void>;
  readonly deleted: DeletedRows;
  readonly news: Pick<Table, "unread" | "changes">;
}

export function tableOf(schema: TableSchema, parts: TableParts): Table {
  const { queries, writer, people, deleted } = parts;
  const ownId: Table["ownId"] = (name, person) =>
    schema.rule === "author" ? authorsId(person?.id ?? people.me().id, name) : name;
  const insertion = { kind: Kind.INSERT, defaultId: () => ownId(nextId()) };
  const table: Table & { readonly [TABLE_SOURCE]: TableSource } = {
    [TABLE_SOURCE]: { schema, queries, writer },
    name: schema.name,
    fields: Object.fromEntries(Array.from(schema.fields, ([name, { kind }]) => [name, kind])),
    ownId,
    insert(row) {
      const change = changeOf(checkWholeRow(schema, row, insertion));
      // `writeWith` makes the promise resolve to the id. A promise from `.then` would be unknown to the writer, which
      // could not mark its rejection as handled.
      return Object.assign(writer.writeWith(change, change.id), { id: change.id });
    },
    insertMany: (rows) => writer.insertMany(schema, checkWholeRows(schema, rows, insertion)),
    update: (id, patch) => writer.write(withFields(schema, bareChange(schema, Kind.UPDATE, id), patch)),
    upsert: (row) => writer.write(changeOf(checkWholeRow(schema, row, { kind: Kind.UPSERT }))),
    delete: (id) => writer.write(bareChange(schema, Kind.DELETE, id)),
    restore: (id) => writer.write(bareChange(schema, Kind.RESTORE, id)),
    trash: (options) => deleted.trash(schema.storedName, options),
    query: (query = {}) => queries.rows(selectionOf(schema, query), query.filter),
    row: (id) => queries.row(selectionById(id)),
    totals: (query = {}) => totalsOf(schema, query, parts) as never,
    ...parts.news,
    list: (query = {}) => listRows(schema, query, parts),
    get: (id) => getRow(schema, id, parts),
    count: (where) => countRows(schema, where, parts),
  };
  return Object.freeze(checkCalls(`${schema.name}.`, table, TABLE_RULES));
}

/** The schema checks ids, rows and queries. A write throws, so that its transaction fails with it. */
const TABLE_RULES: CallRules<Table, "insert" | "insertMany" | "update" | "upsert" | "delete" | "restore"> = {
  rejecting: { list: ["the query: object?"], get: ["the id: string"], count: ["the conditions: object?"] },
  throwing: {
    ownId: ["the name: string", "the person: object?"],
    insert: ["the row: any?"],
    insertMany: ["the rows: array"],
    update: ["the id: any?", "the patch: any?"],
    upsert: ["the row: any?"],
    delete: ["the id: any?"],
    restore: ["the id: any?"],
    trash: [{ limit: "number?" }],
    query: ["the query: object?"],
    row: ["the id: string"],
    totals: [{ where: "object?", by: "string?", sum: "string?" }],
    unread: [{ by: "string?" }],
    changes: [{ since: "string?", follow: "boolean?", signal: "signal?" }],
  },
};

interface WholeRowOptions {
  readonly kind: rowsV1.Change_Kind;
  /** Only for an insert. It makes the id of a row that has none. */
  readonly defaultId?: () => string;
}

/** Checks each row only when it is asked for, so that the results need not all be kept. */
function* checkWholeRows(
  schema: TableSchema,
  rows: readonly unknown[],
  options: WholeRowOptions,
): Iterable<CheckedRow> {
  const ids = new Set<string>();
  const check = (row: unknown): CheckedRow => {
    const checked = checkWholeRow(schema, row, options);
    const { id } = checked.change;
    if (ids.has(id))
      throw new LatticeError(
        "already-exists",
        `the id ${JSON.stringify(id)} is given twice: give each row its own`,
      );
    ids.add(id);
    return checked;
  };
  for (const [at, row] of rows.entries()) yield withRowNumber(at, () => check(row));
}

/** Checks the row of an insert or an upsert. */
function checkWholeRow(schema: TableSchema, row: unknown, { kind, defaultId }: WholeRowOptions): CheckedRow {
  // `checkFields` throws the usual error for a row that is not a plain object. The placeholder "-" only gets the call
  // past the check of the id in `bareChange`.
  if (!isPlainObject(row)) return checkFields(schema, bareChange(schema, kind, "-"), row);

  const { id = defaultId?.(), ...fields } = row;
  const checked = checkFields(schema, bareChange(schema, kind, id as string), fields);
  // Under the write rule `author`, only a row's author and admins may write it, and its id says who that author is.
  if (schema.rule === "author" && authorIn(checked.change.id) === undefined)
    throw invalid(
      `the id of a row of ${schema.name} must name its author: pass ownId(${JSON.stringify(id)}) of the table`,
    );
  return checked;
}

async function listRows(
  schema: TableSchema,
  query: Query<Fields>,
  parts: TableParts,
): Promise<readonly Row[]> {
  const selection = selectionOf(schema, query);
  await parts.whenReadable();
  return (await parts.queries.once(selection, query.filter)).value;
}

async function getRow(schema: TableSchema, id: string, parts: TableParts): Promise<Row | undefined> {
  await parts.whenReadable();
  const found = await parts.queries.once(selectionById(id), undefined);
  const [failed] = found.invalid;
  if (failed === undefined) return found.value[0];
  throw new LatticeError(
    "failed-precondition",
    `row ${id} of ${schema.name} fails the schema: ${failed.problem}`,
  );
}

async function countRows(
  schema: TableSchema,
  where: Where<Fields> | undefined,
  parts: TableParts,
): Promise<number> {
  // All other reads take `{ where }`, so this mistake is likely.
  if (Object.hasOwn(where ?? {}, "where") && !schema.fields.has("where"))
    throw invalid(
      `${schema.name}.count takes only the conditions: write count({ … }), not count({ where: { … } })`,
    );
  const selection = selectionOf(schema, { where });
  await parts.whenReadable();
  return await countOf(schema, selection, parts);
}

function selectionById(id: string): Selection {
  // A program without types may pass anything, and an object would count as a condition.
  return { where: { id }, orderBy: [], limit: 1 };
}

let lastIdMs = 0;

/**
 * An id starts with a time, and ids decide the order of rows that were created by one write. So each new id gets a
 * later time than the last, even within one millisecond, and the rows of a transaction keep their order.
 */
function nextId(): string {
  lastIdMs = Math.max(Date.now(), lastIdMs + 1);
  return newRowId(lastIdMs, crypto.getRandomValues(new Uint8Array(16)));
}
