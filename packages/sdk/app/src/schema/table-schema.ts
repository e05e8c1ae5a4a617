/** The fields of one table, checked and sorted by kind. Reads stored values with them. */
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
import type { RefField, SetField, TableDefinition } from "./fields.ts";
import { MISSING_RANK } from "./order.ts";
import { nameInData } from "./stored-as.ts";
import { isPlainObject, isSchema, validate, validateToStore, type Verdict } from "./validate.ts";

type Tables = Readonly<Record<string, TableDefinition>>;

export interface Validated {
  /** For a set, that of an element. */
  readonly schema: StandardSchemaV1;
  /** The stored name of the table, if the value is a reference. */
  readonly refersTo: string | undefined;
}

export type FieldSchema =
  | ({ readonly kind: "value"; readonly isOrder?: true } & Validated)
  | ({ readonly kind: "set" } & Validated)
  | { readonly kind: "text" }
  | { readonly kind: "file" };

export class TableSchema {
  readonly name: string;
  readonly rule: WriteRule | undefined;
  /** What nodes call it. */
  readonly storedName: string;
  readonly fields = new Map<string, FieldSchema>();
  /** What counts for a field that a row lacks, in rows and in queries alike. By its stored name. */
  readonly defaults = new Map<string, Json>();
  /** Its refs that cascade. */
  readonly relations: rowsV1.Relation[] = [];
  /** The defaults that no row has needed yet. */
  readonly #unchecked = new Set<string>();
  readonly #storedFields = new Map<string, string>();
  readonly #fieldNames = new Map<string, string>();

  constructor(name: string, tables: Tables) {
    const definition = tables[name]!;
    this.name = name;
    checkTableName(nameInData(name, definition));
    if (!isPlainObject((definition as Partial<TableDefinition> | undefined)?.fields))
      throw invalid(`${name} must be a table({ … })`);
    this.rule = definition.write;
    this.storedName = storedTable(name, tables);
    const twin = Object.keys(tables).find(
      (other) => other !== name && storedTable(other, tables) === this.storedName,
    );
    if (twin !== undefined) throw twins(name, twin);
    for (const [fieldName, each] of Object.entries(definition.fields)) {
      checkFieldName(fieldName);
      if (fieldName in Object.prototype)
        throw invalid(`${name}.${fieldName}: every object has that name; use another`);
      const field = fieldSchemaOf(`${name}.${fieldName}`, each, tables);
      if (field.kind === "text" && this.rule !== undefined)
        throw invalid(
          `${name}.${fieldName}: a table with a write rule cannot have a rich text; use a plain text`,
        );
      const stored = nameInData(fieldName, each);
      checkFieldName(stored);
      if (this.#fieldNames.has(stored)) throw twins(`${name}.${fieldName}`, this.fieldCalled(stored)!);
      this.fields.set(fieldName, field);
      this.#storedFields.set(fieldName, stored);
      this.#fieldNames.set(stored, fieldName);
      if (field.kind !== "value") continue;
      if ((each as RefField).onDelete)
        this.relations.push({ table: this.storedName, field: stored, parent: field.refersTo! });
      const verdict = validateToStore(field.schema, undefined);
      if (verdict.problem !== undefined || verdict.value === undefined) continue;
      this.defaults.set(stored, field.isOrder ? MISSING_RANK : (verdict.value as Json));
      this.#unchecked.add(stored);
    }
  }

  /** What nodes call a field. Other names, such as `id`, stay as they are. */
  storedField(name: string): string {
    return this.#storedFields.get(name) ?? name;
  }

  /** What the app calls a stored field; undefined if it has none. */
  fieldCalled(stored: string): string | undefined {
    return this.#fieldNames.get(stored);
  }

  /** Returns what counts for a field that a row lacks. Warns once if other devices would show something else. */
  defaultOf(stored: string): Json | undefined {
    const value = this.defaults.get(stored);
    if (!this.#unchecked.delete(stored)) return value;
    const name = this.fieldCalled(stored)!;
    const trouble =
      value === MISSING_RANK
        ? `so nothing fits between them: update each with { ${name}: undefined }`
        : "and its default differs on each device: update those rows, or make the field optional";
    const again = validateToStore((this.fields.get(name) as Validated).schema, undefined);
    if (JSON.stringify(again) !== JSON.stringify({ value }))
      // oxlint-disable-next-line no-console
      console.warn(`Lattice: older rows lack ${this.name}.${name}, ${trouble}`);
    return value;
  }

  /** Throws `invalid-argument` if there is none. */
  field(name: string): FieldSchema {
    const field = this.fields.get(name);
    if (field !== undefined) return field;
    const hint = didYouMean(name, this.fields.keys()) || `; it has ${[...this.fields.keys()].join(", ")}`;
    throw invalid(`${this.name} has no field "${name}"${hint}`);
  }

  /** Returns the values and sets that the app sees, or the problem of the first field that fails. */
  read(stored: (name: string) => Json | undefined): Record<string, unknown> | string {
    const values: Record<string, unknown> = {};
    for (const [name, field] of this.fields) {
      if (field.kind !== "value" && field.kind !== "set") continue;
      const value = stored(this.storedField(name));
      const verdict = field.kind === "set" ? readSet(field.schema, value) : validate(field.schema, value);
      if (verdict.problem !== undefined) return `${name}: ${verdict.problem}`;
      if (verdict.value !== undefined) values[name] = frozen(verdict.value);
    }
    return values;
  }
}

/** A change in place would show in no query, and `$set` would take a changed set for the stored one. */
function frozen(value: unknown): unknown {
  if (Array.isArray(value) || isPlainObject(value))
    for (const part of Object.values(Object.freeze(value))) frozen(part);
  return value;
}

function readSet(element: StandardSchemaV1, stored: Json | undefined = []): Verdict {
  if (!Array.isArray(stored)) return { problem: "expected a set" };
  const value: unknown[] = [];
  for (const each of stored) {
    const verdict = validate(element, each);
    if (verdict.problem !== undefined) return verdict;
    value.push(verdict.value);
  }
  return { value };
}

function fieldSchemaOf(path: string, field: unknown, tables: Tables): FieldSchema {
  const tableNames = Object.keys(tables);
  const kind = (field as { "~lattice"?: string } | undefined)?.["~lattice"];
  if (kind === "text" || kind === "file") return { kind };
  const schema = kind === "set" ? (field as SetField).element : field;
  if (!isSchema(schema))
    throw invalid(
      `${path} must be a Standard Schema such as z.string(), or setOf(…), ref(…), richText() or file()`,
    );
  const refersTo =
    (schema as Partial<RefField>)["~lattice"] === "ref" ? (schema as RefField).table : undefined;
  if (refersTo !== undefined && !tableNames.includes(refersTo))
    throw invalid(`${path} refers to "${refersTo}", which is not a table${didYouMean(refersTo, tableNames)}`);
  if (kind === "set" && (schema as RefField).onDelete)
    throw invalid(`${path}: a ref in a set cannot cascade; use a table with a row for each pair`);
  return {
    kind: kind === "set" ? "set" : "value",
    schema,
    refersTo: refersTo && storedTable(refersTo, tables),
    ...(kind === "order" && { isOrder: true }),
  };
}

function storedTable(name: string, tables: Tables): string {
  return storedName(nameInData(name, tables[name]), tables[name]?.write);
}

function twins(one: string, other: string): LatticeError {
  return invalid(
    `${one} and ${other} are stored under the same name: give the newer one an unused name with storedAs`,
  );
}

export function invalid(message: string): LatticeError {
  return new LatticeError("invalid-argument", message);
}
