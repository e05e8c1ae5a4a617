/** Reads all rows of the team's tables or of one circle's for a move, in their old tables too, and in any state. */
import { rowsV1, type Json } from "@lattice/rows/client";
import { storeClosed } from "../reading/store-closed.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { possibleOldTables } from "../tables/old-tables.ts";
import type { GroupOptions } from "../tables/table-group.ts";

export interface FoundRow {
  readonly schema: TableSchema;
  /** The name for requests. It differs from that of the schema if the row is in an old table. */
  readonly table: string;
  readonly row: rowsV1.Row;
  readonly isDeleted: boolean;
}

/** The node sends as many deleted rows as fit into its reply. */
const ALL_DELETED = 2 ** 32 - 1;

export class GroupRows {
  readonly group: GroupOptions;
  readonly #signal: AbortSignal | undefined;
  readonly #byTable = new Map<string, FoundRow[]>();

  constructor(group: GroupOptions, signal: AbortSignal | undefined) {
    this.group = group;
    this.#signal = signal;
  }

  async old(): Promise<FoundRow[]> {
    const found: FoundRow[][] = [];
    for (const { schema, name } of possibleOldTables(this.group)) found.push(await this.of(schema, name));
    return found.flat();
  }

  /** It reads each table once, so the result does not change during the move. */
  async of(schema: TableSchema, table: string = schema.storedName): Promise<FoundRow[]> {
    if (!this.#byTable.has(table)) {
      const existing = (await this.existing(table)).map((row) => ({ schema, table, row, isDeleted: false }));
      const deleted = (await this.#deleted(table)).map((row) => ({ schema, table, row, isDeleted: true }));
      this.#byTable.set(table, [...existing, ...deleted]);
    }
    return this.#byTable.get(table)!;
  }

  /** Returns the hidden rows, each after the row through which it is hidden. */
  async hidden(): Promise<Set<FoundRow>> {
    const old = await this.old();
    const relations = this.#relationsWith(old);
    const related = new Set(relations.flatMap(({ table, parent }) => [table, parent]));
    const all = [old];
    for (const schema of this.group.schemas)
      if (related.has(schema.storedName)) all.push(await this.of(schema));

    const hidden: FoundRow[][] = [];
    for (const table of new Set(relations.map((relation) => relation.table))) {
      const shown = new Set((await this.existing(table, relations)).map(({ id }) => id));
      hidden.push(this.#byTable.get(table)!.filter(({ row, isDeleted }) => !isDeleted && !shown.has(row.id)));
    }
    return parentsFirst(hidden.flat(), all.flat());
  }

  /** Without `relations`, the result includes the hidden rows. */
  async existing(table: string, relations: rowsV1.Relation[] = []): Promise<rowsV1.Row[]> {
    const request = { queries: [rowsV1.Query.create({ table })], relations };
    const rowById = new Map<string, rowsV1.Row>();
    for await (const event of this.group.client.follow(request, { signal: this.#signal })) {
      if (event.isGap) return await this.existing(table, relations);
      if (event.isFirst) rowById.clear();
      for (const { rows } of [...event.results, ...event.changes])
        for (const row of rows) rowById.set(row.id, row);
      for (const { deleted } of event.changes) for (const id of deleted) rowById.delete(id);
      if (event.position.length > 0) return [...rowById.values()];
    }
    this.#signal?.throwIfAborted();
    throw storeClosed();
  }

  async #deleted(table: string): Promise<rowsV1.Row[]> {
    const found: rowsV1.Row[] = [];
    for (;;) {
      const request = { table, limit: ALL_DELETED, after: found.at(-1)?.id ?? "" };
      const { rows } = await this.group.client.trash(request, { signal: this.#signal });
      if (rows.length === 0) return found;
      for (const { row } of rows) found.push(row!);
    }
  }

  /** Returns the refs that cascade, for the tables as they are now and as they were. */
  #relationsWith(old: readonly FoundRow[]): rowsV1.Relation[] {
    const namesOf = (name: string): string[] => [
      name,
      ...new Set(old.filter(({ schema }) => schema.storedName === name).map(({ table }) => table)),
    ];
    return this.group.schemas
      .flatMap(({ relations }) => relations)
      .flatMap(({ table, field, parent }) =>
        namesOf(table).flatMap((child) =>
          namesOf(parent).map((each) => ({ table: child, field, parent: each })),
        ),
      );
  }
}

export function valuesOf(row: rowsV1.Row): Record<string, Json> {
  return JSON.parse(row.fields || "{}") as Record<string, Json>;
}

/** The node finds the deleted parent of a moved row only if the rows between them have moved already. */
function parentsFirst(hidden: readonly FoundRow[], all: readonly FoundRow[]): Set<FoundRow> {
  const links = hidden.flatMap((child) => {
    const values = valuesOf(child.row);
    return child.schema.relations.map(({ field, parent }) => ({ child, key: keyOf(parent, values[field]) }));
  });
  const linksByParent = Map.groupBy(links, ({ key }) => key);
  // The loop also visits what it adds to the set.
  const reached = new Set(all.filter(({ isDeleted }) => isDeleted));
  for (const { schema, row } of reached)
    for (const { child } of linksByParent.get(keyOf(schema.storedName, row.id)) ?? []) reached.add(child);
  return new Set([...reached, ...hidden].filter(({ isDeleted }) => !isDeleted));
}

function keyOf(table: string, id: Json | undefined): string {
  return JSON.stringify([table, id]);
}
