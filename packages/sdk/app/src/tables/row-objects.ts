/** Makes the objects that an app sees as rows. A row stays the same object until anything that it tells has changed. */
import { LatticeError } from "@lattice/model";
import { authorIn, rowsV1, type Json } from "@lattice/rows/client";
import { storedFileOf, type Download } from "../content/stored-file.ts";
import type { Texts } from "../content/texts.ts";
import type { Holders } from "../people/holders.ts";
import type { People } from "../people/people.ts";
import type { StoredRow } from "../reading/stored-row.ts";
import type { Row, Signature, Version } from "../schema/row-types.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { isPlainObject, validate } from "../schema/validate.ts";
import { bareChange, withFields } from "../writing/changes.ts";
import type { Writer } from "../writing/writer.ts";

const { Change_Kind: Kind } = rowsV1;

export interface RowServices {
  readonly people: People;
  readonly holders: Holders;
  readonly writer: Writer;
  readonly texts: Texts;
  readonly download: Download;
}

interface Made {
  readonly row: Row;
  readonly stored: StoredRow;
  readonly heldBy: readonly string[];
  readonly namesVersion: number;
  holdersVersion: number;
  /** What the getters have returned. */
  extras: Map<string, unknown> | undefined;
}

export class RowObjects {
  readonly #schema: TableSchema;
  readonly #services: RowServices;
  /** Has the members that start with `$`, and the rich texts. So a row copies, compares and prints as its plain data. */
  readonly #prototype: object = {};
  readonly #byStored = new WeakMap<StoredRow, Made>();
  readonly #byRow = new WeakMap<object, Made>();

  constructor(schema: TableSchema, services: RowServices) {
    this.#schema = schema;
    this.#services = services;
    const { people, writer, texts } = services;
    this.#define("$author", ({ stored }) =>
      people.authorOf(stored.message.author, schema.rule === "author" ? authorIn(stored.id) : undefined),
    );
    this.#define("$created", ({ stored }) => stored.message.createdMs);
    this.#define("$updated", ({ stored }) => stored.message.updatedMs);
    this.#define("$authors", ({ stored }) => this.#authorsOf(stored));
    this.#define("$conflicts", ({ stored }) => this.#conflictsOf(stored));
    this.#define("$heldBy", ({ heldBy }) => heldBy.map((key) => people.get(key)));
    this.#define(
      "$set",
      ({ stored }) =>
        (patch: unknown) =>
          writer.type(this.#updateOf(stored, patch), stored.fields),
    );
    this.#define(
      "$check",
      ({ stored }) =>
        (patch: unknown) =>
          this.#problemOf(stored, patch),
    );
    this.#define(
      "$delete",
      ({ stored }) =>
        () =>
          writer.write(bareChange(schema, Kind.DELETE, stored.id)),
    );
    for (const [field, { kind }] of schema.fields)
      if (kind === "text")
        this.#define(field, ({ stored }) =>
          texts.at({ table: schema.storedName, id: stored.id, field: schema.storedField(field) }),
        );
  }

  /** The row must pass its schema. */
  of(stored: StoredRow): Row {
    const { people, holders, download } = this.#services;
    const known = this.#byStored.get(stored);
    const heldBy = known?.holdersVersion === holders.version ? known.heldBy : holders.of(stored.message);
    if (
      known?.namesVersion === people.version &&
      (known.heldBy === heldBy || known.heldBy.join() === heldBy.join())
    ) {
      known.holdersVersion = holders.version;
      return known.row;
    }
    const row = Object.assign(
      Object.create(this.#prototype) as Record<string, unknown>,
      { id: stored.id },
      stored.values,
    );
    for (const file of stored.message.files) {
      const name = this.#nameOf(file.field);
      if (this.#schema.fields.get(name)?.kind === "file")
        row[name] = storedFileOf(file, download, { table: this.#schema.name, row: stored.id });
    }
    const versions = { namesVersion: people.version, holdersVersion: holders.version };
    const made: Made = {
      row: Object.freeze(row) as unknown as Row,
      stored,
      heldBy,
      ...versions,
      extras: undefined,
    };
    this.#byStored.set(stored, made);
    this.#byRow.set(row, made);
    return made.row;
  }

  #define(name: string, make: (made: Made) => unknown): void {
    const byRow = this.#byRow;
    Object.defineProperty(this.#prototype, name, {
      get(this: object) {
        const made = byRow.get(this);
        if (made === undefined) return undefined;
        made.extras ??= new Map();
        if (!made.extras.has(name)) made.extras.set(name, make(made));
        return made.extras.get(name);
      },
    });
  }

  /** It replaces only the values that this state of the row has, so one that arrives meanwhile becomes a conflict. */
  #updateOf(stored: StoredRow, patch: unknown): rowsV1.Change {
    const { id, writes, conflicts } = stored.message;
    // Own typing can cover one field of a write whose other fields show.
    const isPatched = (field: string): boolean =>
      isPlainObject(patch) && Object.hasOwn(patch, this.#nameOf(field));
    const versions = [
      ...writes.filter(({ fields }) => fields.some(isPatched)),
      ...conflicts.flatMap((conflict) => (isPatched(conflict.field) ? conflict.versions : [])),
    ];
    const ids = versions.map((version) => version.id).filter(({ length }) => length > 0);
    const change = { ...bareChange(this.#schema, Kind.UPDATE, id), seen: { ids } };
    return withFields(
      this.#schema,
      change,
      isPlainObject(patch) ? this.#withSetPatches(stored, patch) : patch,
    );
  }

  #withSetPatches({ values }: StoredRow, patch: Record<string, unknown>): Record<string, unknown> {
    const entries = Object.entries(patch).map(([name, given = []]) => {
      if (this.#schema.field(name).kind !== "set" || !Array.isArray(given))
        return [name, patch[name]] as const;
      const before = (values as Record<string, unknown[]>)[name]!;
      const add = given.filter((element) => !before.includes(element));
      return [name, { add, remove: before.filter((element) => !given.includes(element)) }] as const;
    });
    return Object.fromEntries(entries);
  }

  #problemOf(stored: StoredRow, patch: unknown): string | undefined {
    try {
      this.#updateOf(stored, patch);
      return undefined;
    } catch (error) {
      const { details, message } = LatticeError.from(error);
      return details["problem"] ?? message;
    }
  }

  #authorsOf({ message }: StoredRow): Record<string, Signature> {
    const signed = message.writes.flatMap((write) =>
      write.fields
        .flatMap((field) => this.#schema.fieldCalled(field) ?? [])
        .map((name) => [name, this.#signatureOf(write)] as const),
    );
    return Object.fromEntries(signed);
  }

  /** Leaves out versions that fail the schema, and those of an order. */
  #conflictsOf(stored: StoredRow): Record<string, Version<unknown>[]> {
    const conflicts = stored.message.conflicts.map(({ field, versions }) => {
      const name = this.#nameOf(field);
      return [name, versions.flatMap((version) => this.#versionOf(stored, name, version))] as const;
    });
    return Object.fromEntries(conflicts.filter(([, versions]) => versions.length > 1));
  }

  #versionOf(stored: StoredRow, name: string, version: rowsV1.Version): Version<unknown>[] {
    const field = this.#schema.fields.get(name);
    const { writer, download } = this.#services;
    const json =
      version.value === ""
        ? this.#schema.defaults.get(this.#schema.storedField(name))
        : (JSON.parse(version.value) as Json);
    const verdict =
      field?.kind === "value" && !field.isOrder && version.file === undefined
        ? validate(field.schema, json)
        : field?.kind === "file" && json === undefined
          ? {
              value:
                version.file &&
                storedFileOf(version.file, download, { table: this.#schema.name, row: stored.id }),
            }
          : { problem: "another kind" };
    if (verdict.problem !== undefined) return [];
    const keep = (): Promise<void> => writer.write(this.#updateOf(stored, { [name]: verdict.value }));
    return [{ ...this.#signatureOf(version), value: verdict.value, keep }];
  }

  /** Empty if the app has no such field. */
  #nameOf(stored: string): string {
    return this.#schema.fieldCalled(stored) ?? "";
  }

  #signatureOf({ author, timeMs }: Pick<rowsV1.Version, "author" | "timeMs">): Signature {
    return { by: this.#services.people.get(author), at: timeMs };
  }
}
