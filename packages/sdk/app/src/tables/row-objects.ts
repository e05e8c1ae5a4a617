/**
 * Makes the frozen objects that an app sees as the rows of one table.
 *
 * Frameworks compare rows by identity. So a row stays the same object until something that it shows has
 * changed: its stored state, the name of a person, or the members that hold a copy of it.
 *
 * Only the id, the values and the files are own properties, so that a row copies, compares and prints as its plain
 * data. The properties that start with `$`, and the rich texts, are getters of a prototype that all rows of the table
 * share. Each is computed at its first use, because `of` runs for every row of every query.
 */
import { checkArguments } from "@lattice/model";
import { authorIn, rowsV1 } from "@lattice/rows/client";
import { storedFileOf } from "../content/stored-file.ts";
import type { Texts } from "../content/texts.ts";
import type { Holders } from "../people/holders.ts";
import type { StoredRow } from "../reading/stored-row.ts";
import type { Row } from "../schema/row-types.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { bareChange } from "../writing/changes.ts";
import { ROW_SOURCE, type RowSource } from "./row-source.ts";
import { problemOfUpdate, typeInto, updateOf } from "./row-update.ts";
import { RowVersions, type VersionServices } from "./row-versions.ts";

export interface RowServices extends VersionServices {
  readonly holders: Holders;
  readonly texts: Texts;
}

/** A row object, with what it was made from. */
interface CachedRow {
  readonly row: Row;
  /**
   * Its `message` is the row as the node sends it. `fields` has the values by their *stored* names, which nodes use.
   * `values` has them validated, and by the app's names.
   */
  readonly stored: StoredRow;
  /** The keys of the other members and keepers that have this state of the row on disk. */
  readonly heldBy: readonly string[];
  readonly namesVersion: number;
  /** The last version of the holders at which `heldBy` was found to be right. */
  holdersVersion: number;
  /**
   * What the getters have returned, so that each returns the same object again. Undefined until the first is
   * used.
   */
  getterResults: Map<PropertyKey, unknown> | undefined;
}

export class RowObjects {
  readonly #schema: TableSchema;
  readonly #services: RowServices;
  readonly #prototype: object = {};
  readonly #cachedByStored = new WeakMap<StoredRow, CachedRow>();
  /** A getter has only the row object as `this`, and finds the rest here. */
  readonly #cachedByRow = new WeakMap<object, CachedRow>();

  constructor(schema: TableSchema, services: RowServices) {
    this.#schema = schema;
    this.#services = services;
    this.#defineFacts();
    this.#defineMethods();
    this.#defineRichTexts();
  }

  /** `stored` must pass the schema. It never changes: a changed row is a new `StoredRow`, and so misses the cache. */
  of(stored: StoredRow): Row {
    const { people, holders } = this.#services;
    const known = this.#cachedByStored.get(stored);
    // The version of the holders grows with each confirmation of any write. So a new version only makes this look up
    // the row's holders again, and the object stays if they are the same.
    const heldBy = known?.holdersVersion === holders.version ? known.heldBy : holders.of(stored.message);
    if (known?.namesVersion === people.version && areSameKeys(known.heldBy, heldBy)) {
      known.holdersVersion = holders.version;
      return known.row;
    }

    const cached: CachedRow = {
      row: this.#newRow(stored),
      stored,
      heldBy,
      namesVersion: people.version,
      holdersVersion: holders.version,
      getterResults: undefined,
    };
    this.#cachedByStored.set(stored, cached);
    this.#cachedByRow.set(cached.row, cached);
    return cached.row;
  }

  #newRow(stored: StoredRow): Row {
    const schema = this.#schema;
    const row = Object.create(this.#prototype) as Record<string, unknown>;
    Object.assign(row, { id: stored.id }, stored.values);
    for (const file of stored.message.files) {
      // The node names a field by its stored name. Another version of the app may have put a file into a field that
      // this version lacks, or that has another kind here.
      const name = schema.fieldCalled(file.field);
      if (name !== undefined && schema.field(name).kind === "file")
        // The table only goes into errors for the app, so this is the app's name for it, and not the stored one.
        row[name] = storedFileOf(file, this.#services.download, { table: schema.name, row: stored.id });
    }
    return Object.freeze(row) as unknown as Row;
  }

  /** Defines the getters that describe a row, such as its author and its times. */
  #defineFacts(): void {
    const { people } = this.#services;
    const versions = new RowVersions(this.#schema, this.#services);
    this.#defineGetter("$author", ({ stored }) => {
      // Under the write rule `author`, the id of a row names the person that it belongs to. That person counts as the
      // author, even if an admin has inserted the row. In a circle, the node names the device that has written it.
      const { rule, sealedFields } = this.#schema;
      const named = rule === "author" && sealedFields === undefined ? authorIn(stored.id) : undefined;
      return people.authorOf(stored.message.author, named);
    });
    this.#defineGetter("$created", ({ stored }) => stored.message.createdMs);
    this.#defineGetter("$updated", ({ stored }) => stored.message.updatedMs);
    this.#defineGetter("$authors", ({ stored }) => versions.authorsOf(stored));
    this.#defineGetter("$conflicts", ({ stored }) => versions.conflictsOf(stored));
    this.#defineGetter("$heldBy", ({ heldBy }) => heldBy.map((key) => people.get(key)));
  }

  /** Each getter returns a function that is bound to its row, so an app can pass it on as a callback. */
  #defineMethods(): void {
    const schema = this.#schema;
    const { writer, people } = this.#services;
    this.#defineGetter("$set", ({ stored }) => {
      // Apps call `$set` for each keystroke, so it uses `writer.type`, which delays and merges such writes. If the page
      // closes before they are written, its next start writes them, but only to fields that still have their value from
      // `stored.fields`.
      return (patch: unknown) => writer.type(updateOf(schema, stored, patch), stored.fields);
    });
    this.#defineGetter("$type", ({ stored }) => {
      return (patch: unknown) => typeInto({ schema, stored, writer }, patch, people.me().key);
    });
    this.#defineGetter("$endTyping", ({ stored }) => {
      return () => writer.endEdit({ table: schema.storedName, id: stored.id });
    });
    this.#defineGetter(ROW_SOURCE, ({ stored }): RowSource => ({ schema, stored, writer }));
    this.#defineGetter("$check", ({ stored }) => {
      return (patch: unknown) => problemOfUpdate(schema, stored, patch);
    });
    this.#defineGetter("$delete", ({ stored }) => {
      return (...given: []) => {
        checkArguments("$delete", given, []);
        return writer.write(bareChange(schema, rowsV1.Change_Kind.DELETE, stored.id));
      };
    });
  }

  #defineRichTexts(): void {
    const schema = this.#schema;
    const { texts } = this.#services;
    for (const [name, { kind }] of schema.fields) {
      if (kind !== "text") continue;
      this.#defineGetter(name, ({ stored }) =>
        texts.at({ table: schema.storedName, id: stored.id, field: schema.storedField(name) }),
      );
    }
  }

  #defineGetter(name: PropertyKey, compute: (cached: CachedRow) => unknown): void {
    const cachedByRow = this.#cachedByRow;
    Object.defineProperty(this.#prototype, name, {
      get(this: object) {
        const cached = cachedByRow.get(this);
        // `this` is not one of our rows, but for example the prototype itself, or a copy that has kept the
        // prototype.
        if (cached === undefined) return undefined;
        cached.getterResults ??= new Map();
        if (!cached.getterResults.has(name)) cached.getterResults.set(name, compute(cached));
        return cached.getterResults.get(name);
      },
    });
  }
}

/**
 * The first test is only for speed: `of` usually passes the same array twice. Keys are hex, so `join` is unambiguous.
 * Another order counts as a change, which only costs a new row object.
 */
function areSameKeys(a: readonly string[], b: readonly string[]): boolean {
  return a === b || a.join() === b.join();
}
