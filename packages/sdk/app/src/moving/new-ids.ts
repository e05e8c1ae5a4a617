/**
 * The ids that rows get in a move. Under the rule `author`, an id must name the row's author, so it changes. A new id
 * follows from the old row alone, and so all devices find the same one, before and after the move.
 */
import { authorIn, authorOf, authorsId, splitName, type Json, type rowsV1 } from "@lattice/rows/client";
import type { People } from "../people/people.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { valuesOf, type FoundRow, type GroupRows } from "./group-rows.ts";

/** The parts of a change that give a row's refs the new ids. */
type RefEdits = Pick<rowsV1.Change, "fields" | "sets" | "expected">;

interface Ref {
  /** The stored name. */
  readonly field: string;
  readonly newIds: ReadonlyMap<Json, string>;
}

export class NewIds {
  readonly #people: People;
  /** The new ids by the old ones, for each stored name of the app's tables. */
  readonly #byTable = new Map<string, Map<string, string>>();

  constructor(people: People) {
    this.#people = people;
  }

  /**
   * Deleted rows count too, because an earlier call leaves the rows that it has moved deleted. A ref to a row of the new
   * table stays, or a writer could redirect it by inserting that id into the old table.
   */
  async add(rows: GroupRows): Promise<void> {
    for (const [schema, old] of Map.groupBy(await rows.old(), (found) => found.schema)) {
      if (schema.rule !== "author") continue;
      const mayBeTaken = old.some(({ row }) => authorIn(row.id) !== undefined);
      const taken = new Set(mayBeTaken ? (await rows.of(schema)).map(({ row }) => row.id) : []);
      const pairs = old.map((found) => [found.row.id, this.idOf(found)] as const);
      const changed = pairs.filter(([oldId, id]) => id !== oldId && !taken.has(oldId));
      if (changed.length > 0) this.#byTable.set(schema.storedName, new Map(changed));
    }
  }

  /**
   * An id that names a person is trusted only if that person or an admin has chosen it. In a circle, an admin cannot
   * write for others.
   */
  idOf(found: FoundRow): string {
    const { schema, table, row } = found;
    if (schema.rule !== "author" || table === schema.storedName) return row.id;
    const person = this.authorOf(found);
    const named = authorIn(row.id);
    const isByAdmin = splitName(table).rule === "admins" && schema.lastingName === undefined;
    return named !== undefined && (person.startsWith(named) || isByAdmin)
      ? row.id
      : authorsId(person, row.id);
  }

  /** Returns the id of a person. */
  authorOf({ table, row }: FoundRow): string {
    return this.#people.idOf(authorOf({ table, id: row.id }, row.author));
  }

  /** Whether a table has refs to rows whose ids change. */
  concern(schema: TableSchema): boolean {
    return this.#refsOf(schema).length > 0;
  }

  /** Undefined if the row names no old id. `expected` spares a ref that somebody changes meanwhile. */
  editsOf(schema: TableSchema, row: rowsV1.Row): RefEdits | undefined {
    const before = valuesOf(row);
    const after: Record<string, string> = {};
    const sets: rowsV1.SetChange[] = [];
    for (const { field, newIds } of this.#refsOf(schema)) {
      const value = before[field] ?? null;
      if (newIds.has(value)) after[field] = newIds.get(value)!;
      const oldIds = Array.isArray(value) ? (value as Json[]).filter((id) => newIds.has(id)) : [];
      const add = oldIds.map((id) => JSON.stringify(newIds.get(id)));
      if (add.length > 0) sets.push({ field, add, remove: oldIds.map((id) => JSON.stringify(id)) });
    }
    if (Object.keys(after).length + sets.length === 0) return undefined;
    const expected = { fields: JSON.stringify(before, Object.keys(after)), files: [] };
    return { fields: JSON.stringify(after), sets, expected };
  }

  #refsOf(schema: TableSchema): Ref[] {
    return [...schema.fields].flatMap(([name, field]) => {
      const newIds = "refersTo" in field ? this.#byTable.get(field.refersTo ?? "") : undefined;
      return newIds ? { field: schema.storedField(name), newIds } : [];
    });
  }
}
