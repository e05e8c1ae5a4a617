/**
 * `team.moveOldRows`: moves the rows that a change of a write rule has left behind into the app's tables; see
 * old-tables.ts. It loads on first use.
 *
 * Under the rule `author`, an id must name the row's author, so ids change. The call first rewrites the refs to those
 * rows, and then moves them. Each row moves in one write, and its new id follows from the old row. So the call can be
 * interrupted, repeated, or run by two admins at once.
 */
import { advice, counted, LatticeError, reason } from "@lattice/model";
import { authorIn, authorOf, authorsId, rowsV1, shownName, splitName, type Json } from "@lattice/rows/client";
import { storeClosed } from "../reading/store-closed.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import type { TeamParts } from "../team-parts.ts";
import type { Team } from "../team.ts";
import { possibleOldTables, relationsWith, withRows, type OldTable } from "./old-tables.ts";

const Kind = rowsV1.Change_Kind;

type Options = NonNullable<Parameters<Team["moveOldRows"]>[0]>;
/** The new ids by the old ones, for each stored name of the app's tables. */
type NewIds = Map<string, Map<string, string>>;

/** A batch that is too large for one write is halved. */
const BATCH_ROW_COUNT = 200;
/** The node sends as many deleted rows as fit into its reply. */
const ALL_DELETED = 2 ** 32 - 1;
/** These errors concern one row, such as one whose file no member has now. */
const CODES_OF_ROWS = ["already-exists", "not-found", "too-large", "invalid-argument", "unavailable"];

export async function moveOldRows(parts: TeamParts, options: Options = {}): Promise<number> {
  await parts.whenReadable();
  const { role } = parts.people.me();
  if (role !== "admin" && role !== "owner")
    throw new LatticeError("permission-denied", "only admins may move the rows of an old table: ask one");

  const noteSaved = parts.noteUnsaved();
  try {
    const possible = possibleOldTables(parts.tables.options);
    const old = await withRows(parts.tablesStore.client, possible);
    return await new Move(parts, old, options).run(possible);
  } finally {
    noteSaved();
    // The status reports a store that cannot be read, and this error must not replace that of the move.
    await Promise.all([parts.catchUp(), parts.oldTables.check().catch(() => undefined)]);
  }
}

class Move {
  readonly #parts: TeamParts;
  readonly #old: readonly OldTable[];
  readonly #options: Options;
  readonly #relations: rowsV1.Relation[];
  readonly #errors: LatticeError[] = [];

  constructor(parts: TeamParts, old: readonly OldTable[], options: Options) {
    this.#parts = parts;
    this.#old = old;
    this.#options = options;
    this.#relations = relationsWith(parts.tables.options, old);
  }

  /** Returns the number of moved rows. */
  async run(possible: readonly OldTable[]): Promise<number> {
    // All rows are read first, because a parent that has moved would seem deleted.
    const rowsByTable = new Map<string, rowsV1.Row[]>();
    for (const { name } of this.#old) rowsByTable.set(name, await this.#rowsOf(name));
    const newIds: NewIds = new Map();
    for (const table of possible) await this.#addNewIds(newIds, table, rowsByTable.get(table.name) ?? []);

    const refChanges: rowsV1.Change[] = [];
    for (const schema of this.#parts.tables.options.schemas) {
      if (refsOf(schema, newIds).length === 0) continue;
      const oldNames = this.#old.filter((each) => each.schema === schema).map(({ name }) => name);
      for (const table of [schema.storedName, ...oldNames])
        for (const row of rowsByTable.get(table) ?? (await this.#rowsOf(table)))
          refChanges.push(...withNewRefs({ table, row }, refsOf(schema, newIds)));
    }
    await this.#write(refChanges);

    let movedCount = 0;
    for (const table of this.#old)
      movedCount += await this.#write(await this.#movesOf(table, rowsByTable.get(table.name)!));
    if (this.#errors.length > 0) throw leftError(movedCount, this.#errors);
    return movedCount;
  }

  /**
   * Deleted rows count too, because an old version of the app may refer to a row that an earlier call has moved. A ref
   * to a row of the new table stays, or a writer could redirect it by inserting that id into the old table.
   */
  async #addNewIds(newIds: NewIds, table: OldTable, rows: readonly rowsV1.Row[]): Promise<void> {
    const { storedName, rule } = table.schema;
    if (rule !== "author") return;
    const { signal } = this.#options;
    const trash = await this.#parts.tablesStore.client.trash(
      { table: table.name, limit: ALL_DELETED },
      { signal },
    );
    const all = [...trash.rows.map(({ row }) => row!), ...rows];
    const mayBeTaken = all.some(({ id }) => authorIn(id) !== undefined);
    const taken = new Set(mayBeTaken ? (await this.#rowsOf(storedName)).map(({ id }) => id) : []);

    const byOldId = newIds.get(storedName) ?? new Map<string, string>();
    for (const row of all) {
      const id = this.#newIdOf(table, row);
      if (id !== row.id && !taken.has(row.id)) byOldId.set(row.id, id);
    }
    if (byOldId.size > 0) newIds.set(storedName, byOldId);
  }

  /** An id that names a person is trusted only if that person or an admin has chosen it. */
  #newIdOf({ schema, name }: OldTable, { id, author }: rowsV1.Row): string {
    if (schema.rule !== "author") return id;
    const person = this.#parts.people.idOf(authorOf({ table: name, id }, author));
    const named = authorIn(id);
    const isTrusted = named !== undefined && (person.startsWith(named) || splitName(name).rule === "admins");
    return isTrusted ? id : authorsId(person, id);
  }

  /** A table with a rule can have no rich text, so each moves as its plain text. */
  async #movesOf(table: OldTable, rows: readonly rowsV1.Row[]): Promise<rowsV1.Change[]> {
    const { client } = this.#parts.tablesStore;
    const { force, signal } = this.#options;
    const typedName = shownName(table.name);
    const { tables } = await client.tables({ prefix: typedName }, { signal });
    const fields = tables.find(({ name }) => name === typedName)?.fields ?? [];
    const textFields = fields.filter(({ kind }) => kind === "text").map(({ name }) => name);

    const changes: rowsV1.Change[] = [];
    for (const row of rows) {
      const plain =
        textFields.length > 0 ? await client.get({ table: typedName, id: row.id }, { signal }) : {};
      const values = Object.entries(valuesOf(plain.row));
      const change = rowsV1.Change.create({
        kind: force === true ? Kind.UPSERT : Kind.INSERT,
        table: table.schema.storedName,
        id: this.#newIdOf(table, row),
        fields: JSON.stringify(Object.fromEntries(values.filter(([name]) => textFields.includes(name)))),
        movedFrom: { table: table.name, id: row.id },
      });
      changes.push(change);
    }
    return changes;
  }

  /** Leaves out the rows that deleted parents hide, because a write to such a row would show it again. */
  async #rowsOf(table: string): Promise<rowsV1.Row[]> {
    const request = { queries: [rowsV1.Query.create({ table })], relations: this.#relations };
    const rowById = new Map<string, rowsV1.Row>();
    for await (const event of this.#parts.tablesStore.client.follow(request, {
      signal: this.#options.signal,
    })) {
      if (event.isGap) return await this.#rowsOf(table);
      if (event.isFirst) rowById.clear();
      for (const { rows } of [...event.results, ...event.changes])
        for (const row of rows) rowById.set(row.id, row);
      for (const { deleted } of event.changes) for (const id of deleted) rowById.delete(id);
      if (event.position.length > 0) return [...rowById.values()];
    }
    this.#options.signal?.throwIfAborted();
    throw storeClosed();
  }

  /** Returns the number of changes that were written. A refused one does not stop the others. */
  async #write(changes: readonly rowsV1.Change[], batchSize = BATCH_ROW_COUNT): Promise<number> {
    let count = 0;
    for (let at = 0; at < changes.length; at += batchSize) {
      const batch = changes.slice(at, at + batchSize);
      try {
        await this.#parts.tablesStore.client.write({ changes: batch }, { signal: this.#options.signal });
        count += batch.length;
      } catch (cause) {
        const error = LatticeError.from(cause);
        if (!CODES_OF_ROWS.includes(error.code)) throw error;
        if (batch.length === 1) this.#errors.push(error);
        else count += await this.#write(batch, Math.ceil(batch.length / 2));
      }
    }
    return count;
  }
}

interface Ref {
  /** The stored name. */
  readonly field: string;
  readonly newIds: ReadonlyMap<Json, string>;
}

/** Returns the fields that refer to rows whose ids change. */
function refsOf(schema: TableSchema, newIds: NewIds): Ref[] {
  return [...schema.fields].flatMap(([name, field]) => {
    const ids = "refersTo" in field ? newIds.get(field.refersTo ?? "") : undefined;
    return ids ? { field: schema.storedField(name), newIds: ids } : [];
  });
}

/** Returns no change if the row names no old id. `expected` spares a ref that somebody changes meanwhile. */
function withNewRefs(
  { table, row }: { readonly table: string; readonly row: rowsV1.Row },
  refs: readonly Ref[],
): rowsV1.Change[] {
  const before = valuesOf(row);
  const after: Record<string, string> = {};
  const sets: rowsV1.SetChange[] = [];
  for (const { field, newIds } of refs) {
    const value = before[field] ?? null;
    if (newIds.has(value)) after[field] = newIds.get(value)!;
    const oldIds = Array.isArray(value) ? (value as Json[]).filter((id) => newIds.has(id)) : [];
    const add = oldIds.map((id) => JSON.stringify(newIds.get(id)));
    if (add.length > 0) sets.push({ field, add, remove: oldIds.map((id) => JSON.stringify(id)) });
  }
  if (Object.keys(after).length + sets.length === 0) return [];
  const expected = { fields: JSON.stringify(before, Object.keys(after)) };
  return [rowsV1.Change.create({ table, id: row.id, fields: JSON.stringify(after), sets, expected })];
}

function valuesOf(row: rowsV1.Row | undefined): Record<string, Json> {
  return JSON.parse(row?.fields || "{}") as Record<string, Json>;
}

function leftError(movedCount: number, errors: readonly LatticeError[]): LatticeError {
  const cause = errors[0]!;
  const summary = `moved ${counted(movedCount, "row")}, but not ${errors.length}: ${cause.message}`;
  const text =
    cause.code === "already-exists"
      ? reason`${summary}. Delete the row from the old table, or ${advice("force", "force it")} to replace the new one`
      : summary;
  return new LatticeError("failed-precondition", text, { cause });
}
