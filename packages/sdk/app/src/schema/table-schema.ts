/**
 * One table of an app's schema, checked and prepared for use. `defineApp` makes one for each `table({ … })`, so a wrong
 * schema throws there. Nodes know no schema: the app validates each row that it writes, and again each row that it
 * reads.
 *
 * A table and its fields have two names each. The app uses those of its schema, and nodes the *stored* ones. They
 * differ after `storedAs`, and the stored name of a table also includes its *write rule*, which limits who may change a
 * row.
 */
import { didYouMean, LatticeError } from "@lattice/model";
import {
  checkFieldName,
  checkTableName,
  storedName,
  type Json,
  type rowsV1,
  type WriteRule,
} from "@lattice/rows/client";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { Field, RefField, SetField, TableDefinition } from "./fields.ts";
import { holdsTimes } from "./holds-times.ts";
import { MISSING_RANK } from "./order.ts";
import { nameInData } from "./stored-as.ts";
import { isPlainObject, isSchema, validate, validateToStore, type Verdict } from "./validate.ts";

export type Tables = Readonly<Record<string, TableDefinition>>;

/** The tables that a ref can name. */
interface Scope {
  readonly tables: Tables;
  readonly storedNameOf: (table: string) => string;
}

/** The private table in which `unread` keeps its marks. */
export const MARKS_TABLE = "$read";

/** A field whose content a Standard Schema checks. */
export interface Validated {
  /** For a set, this is the schema of one element. */
  readonly schema: StandardSchemaV1;
  /** The stored name of the other table, if the field is a ref or a set of refs. */
  readonly refersTo: string | undefined;
}

/** A `value` is any JSON, including a `ref()` and an `order()`. A `text` is a rich text. */
export type FieldSchema =
  | ({ readonly kind: "value"; readonly isOrder?: true } & Validated)
  | ({ readonly kind: "set" } & Validated)
  | { readonly kind: "text" }
  | { readonly kind: "file" };

/** Checks all tables of an app, and throws `invalid-argument` for the first mistake. */
export function tableSchemasOf(tables: Tables): TableSchema[] {
  return Object.keys(tables).map((name) => new TableSchema(name, tables));
}

export class TableSchema {
  readonly name: string;
  readonly rule: WriteRule | undefined;
  readonly storedName: string;
  /** The fields, by their names in the app. */
  readonly fields = new Map<string, FieldSchema>();
  /** The value that counts if a row lacks a field, in rows and in queries alike. The keys are stored names. */
  readonly defaults = new Map<string, Json>();
  /** The refs of this table that cascade, in the form that requests to the node take. */
  readonly relations: rowsV1.Relation[] = [];
  /**
   * The stored names of the fields whose default no row has needed yet. It limits the warning to one for each field.
   */
  readonly #unusedDefaults = new Set<string>();
  readonly #storedNameByName = new Map<string, string>();
  readonly #nameByStoredName = new Map<string, string>();
  readonly #isTimeByName = new Map<string, boolean>();

  /** Set for a circle's table, whose `storedName` changes with its fields. */
  declare lastingName?: string;
  /** Set for a circle's table. These have the app's names. */
  declare readonly sealedFields?: ReadonlySet<string>;

  /**
   * It takes all tables of the app, because refs name other tables, and two tables must not share a stored name.
   * `storedNameOf` gives the name by which the node knows each.
   */
  constructor(
    name: string,
    tables: Tables,
    storedNameOf = (table: string): string => storedTableName(table, tables),
  ) {
    const definition = tables[name]!;
    // Only the name in the data reaches nodes, so only that must be valid. `nameInData` accepts any definition.
    checkTableName(nameInData(name, definition));
    if (nameInData(name, definition) === MARKS_TABLE)
      throw invalid(`the table ${MARKS_TABLE} belongs to Lattice: use another name`);
    // An app without types can pass anything as a table, even undefined.
    if (!isPlainObject((definition as Partial<TableDefinition> | undefined)?.fields))
      throw invalid(`${name} must be a table({ … })`);

    this.name = name;
    this.rule = ruleOf(definition);
    this.storedName = storedNameOf(name);
    const duplicate = Object.keys(tables).find(
      (other) => other !== name && storedNameOf(other) === this.storedName,
    );
    if (duplicate !== undefined) throw sameStoredName(name, duplicate);

    for (const [fieldName, field] of Object.entries(definition.fields))
      this.#addField(fieldName, field, { tables, storedNameOf });
  }

  /** Returns the stored name of a field. Other names, such as `id`, stay as they are. */
  storedField(name: string): string {
    return this.#storedNameByName.get(name) ?? name;
  }

  /** Returns the app's name for a stored field, or undefined if the schema lacks it. */
  fieldCalled(stored: string): string | undefined {
    return this.#nameByStoredName.get(stored);
  }

  /** Returns the value that counts for a row that lacks a field. The first such row may cause a warning. */
  defaultOf(stored: string): Json | undefined {
    const value = this.defaults.get(stored);
    const isFirstUse = this.#unusedDefaults.delete(stored);
    if (isFirstUse) this.#warnIfDefaultVaries(stored, value);
    return value;
  }

  /** Throws `invalid-argument` if the table has no such field. */
  field(name: string): FieldSchema {
    const field = this.fields.get(name);
    if (field !== undefined) return field;
    const hint = didYouMean(name, this.fields.keys()) || `; it has ${[...this.fields.keys()].join(", ")}`;
    throw invalid(`${this.name} has no field "${name}"${hint}`);
  }

  /** Whether the table has such a field, and its schema declares times. Queries compare those by their instants. */
  isTime(name: string): boolean {
    const field = this.fields.get(name);
    if (field === undefined || !("schema" in field)) return false;
    if (!this.#isTimeByName.has(name)) this.#isTimeByName.set(name, holdsTimes(field.schema));
    return this.#isTimeByName.get(name)!;
  }

  /** Like `field`, for one that the node must compare, group by or add up. */
  queriedField(name: string): FieldSchema {
    return this.field(name);
  }

  /**
   * Validates a stored row, given a function that reads its fields by their stored names, and supplies their defaults.
   * Returns the values and sets that the app sees, or as a text the problem of the first field that fails. Files and
   * rich texts are not included.
   */
  read(readStored: (name: string) => Json | undefined): Record<string, unknown> | string {
    const values: Record<string, unknown> = {};
    for (const [name, field] of this.fields) {
      if (field.kind !== "value" && field.kind !== "set") continue;
      const verdict = validateField(field, readStored(this.storedField(name)));
      if (verdict.problem !== undefined) return `${name}: ${verdict.problem}`;
      if (verdict.value !== undefined) values[name] = deepFreeze(verdict.value);
    }
    return values;
  }

  /** Like `read`, for one value or set by its stored name. Undefined if it passes. */
  problemWith(stored: string, value: Json | undefined): string | undefined {
    const name = this.fieldCalled(stored)!;
    const field = this.fields.get(name) as FieldSchema & Validated;
    const { problem } = validateField(field, value === undefined ? this.defaults.get(stored) : value);
    return problem === undefined ? undefined : `${name}: ${problem}`;
  }

  #addField(name: string, definition: Field, scope: Scope): void {
    const path = `${this.name}.${name}`;
    // Unlike a table's, the app's name for a field is checked too: it must not clash with `id` or `$created` in a row.
    checkFieldName(name);
    // Rows and patches are objects, so one that lacks a field such as `constructor` would still seem to have it.
    if (name in Object.prototype) throw invalid(`${path}: every object has that name; use another`);
    const field = fieldSchemaOf(path, definition, scope);
    // A rule cannot protect a rich text, so nodes refuse this too. Such a text is a Yjs document, in which each letter
    // has an id. An edit that breaks the rule still uses up its ids, as deleted letters. So any member could take the
    // ids that the author will use next, and the author's letters would then count as deleted.
    if (field.kind === "text" && this.rule !== undefined)
      throw invalid(`${path}: a table with a write rule cannot have a rich text; use a plain text`);

    const stored = nameInData(name, definition);
    // After `storedAs`, this is a second name, which must be valid too.
    checkFieldName(stored);
    const duplicate = this.fieldCalled(stored);
    if (duplicate !== undefined) throw sameStoredName(path, duplicate);

    this.fields.set(name, field);
    this.#storedNameByName.set(name, stored);
    this.#nameByStoredName.set(stored, name);
    if (field.kind !== "value") return;

    if (cascades(definition))
      this.relations.push({ table: this.storedName, field: stored, parent: field.refersTo! });

    // A Standard Schema shows its default only as its result for a missing value. A required field gives a problem, and
    // an optional one without a default gives undefined.
    const verdict = validateToStore(field.schema, undefined);
    if (verdict.problem !== undefined || verdict.value === undefined) return;
    // The default of an order is a new *rank*, or sort key, each time, but all devices must sort the older rows alike.
    this.defaults.set(stored, field.isOrder ? MISSING_RANK : (verdict.value as Json));
    this.#unusedDefaults.add(stored);
  }

  /**
   * An insert stores the defaults, so only rows from before the field was added lack it. This asks the schema for the
   * default a second time. If that differs from `value`, as for a random id, each device shows something else in those
   * rows. An order always differs here, and gets a warning of its own: all those rows have the same rank. An update
   * with `undefined` stores the default, which is a new rank.
   */
  #warnIfDefaultVaries(stored: string, value: Json | undefined): void {
    const name = this.fieldCalled(stored)!;
    const verdictNow = validateToStore((this.fields.get(name) as Validated).schema, undefined);
    // A verdict without a problem is just `{ value }`.
    if (JSON.stringify(verdictNow) === JSON.stringify({ value })) return;

    const trouble =
      value === MISSING_RANK
        ? `so nothing fits between them: update each with { ${name}: undefined }`
        : "and its default differs on each device: update those rows, or make the field optional";
    // oxlint-disable-next-line no-console
    console.warn(`Lattice: older rows lack ${this.name}.${name}, ${trouble}`);
  }
}

/**
 * The app must not change a value in place: no query would show that, and the row's method `$set` would take a changed
 * set for the stored one.
 */
function deepFreeze(value: unknown): unknown {
  if (!Array.isArray(value) && !isPlainObject(value)) return value;
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
  return value;
}

function validateField({ kind, schema }: FieldSchema & Validated, value: Json | undefined): Verdict {
  return kind === "set" ? validateSet(schema, value) : validate(schema, value);
}

/** A row that lacks the set has an empty one. */
function validateSet(element: StandardSchemaV1, stored: Json | undefined = []): Verdict {
  if (!Array.isArray(stored)) return { problem: "expected a set" };
  const value: unknown[] = [];
  for (const each of stored) {
    const verdict = validate(element, each);
    if (verdict.problem !== undefined) return verdict;
    value.push(verdict.value);
  }
  return { value };
}

/** `path` names the field in errors, as in `tasks.title`. An app without types can pass anything as `definition`. */
function fieldSchemaOf(path: string, definition: unknown, { tables, storedNameOf }: Scope): FieldSchema {
  const kind = latticeKindOf(definition);
  if (kind === "text" || kind === "file") return { kind };

  const schema = kind === "set" ? (definition as SetField).element : definition;
  if (!isSchema(schema))
    throw invalid(
      `${path} must be a Standard Schema such as z.string(), or setOf(…), ref(…), richText() or file()`,
    );

  const tableNames = Object.keys(tables);
  const refersTo = latticeKindOf(schema) === "ref" ? (schema as RefField).table : undefined;
  if (refersTo !== undefined && !tableNames.includes(refersTo))
    throw invalid(`${path} refers to "${refersTo}", which is not a table${didYouMean(refersTo, tableNames)}`);
  // The node finds the parent of a row only in a field that holds a single id.
  if (kind === "set" && cascades(schema))
    throw invalid(`${path}: a ref in a set cannot cascade; use a table with a row for each pair`);

  return {
    kind: kind === "set" ? "set" : "value",
    schema,
    refersTo: refersTo && storedNameOf(refersTo),
    ...(kind === "order" && { isOrder: true }),
  };
}

/**
 * Returns the mark that `setOf`, `ref`, `order`, `richText` and `file` put on their results. A library's schema has
 * none.
 */
export function latticeKindOf(definition: unknown): string | undefined {
  return (definition as { "~lattice"?: string } | undefined)?.["~lattice"];
}

function cascades(definition: Field): boolean {
  return Boolean((definition as RefField).onDelete);
}

export function storedTableName(name: string, tables: Tables): string {
  return storedName(nameInData(name, tables[name]), ruleOf(tables[name]));
}

/** Nodes know a table for all `writers` as one without a rule. */
export function ruleOf(definition: TableDefinition | undefined): WriteRule | undefined {
  return definition?.write === "writers" ? undefined : definition?.write;
}

function sameStoredName(one: string, other: string): LatticeError {
  return invalid(
    `${one} and ${other} are stored under the same name: give the newer one an unused name with storedAs`,
  );
}

/** Returns the error for a mistake in the app's own code. The whole package uses it. */
export function invalid(message: string): LatticeError {
  return new LatticeError("invalid-argument", message);
}
