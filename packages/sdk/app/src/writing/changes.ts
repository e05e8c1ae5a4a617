/**
 * Checks what an app passes to `insert`, `update`, `upsert` or `$set` against the table's schema, and turns it into the
 * `Change` that a node takes.
 *
 * Only the app knows the schema, so this is the only check of the values. It is synchronous, so invalid input throws
 * before any query shows it. A change names tables and fields by their stored names, which differ from the app's after
 * `storedAs`.
 */
import { kindOf, LatticeError, sizeText, utf8 } from "@lattice/model";
import { checkRowId, rowsV1, VALUE_BYTES_MAX, VALUE_DEPTH_MAX, type Json } from "@lattice/rows/client";
import { fileFieldOf } from "../content/stored-file.ts";
import { invalid, type TableSchema, type Validated } from "../schema/table-schema.ts";
import { isPlainObject, validateToStore } from "../schema/validate.ts";

const Kind = rowsV1.Change_Kind;

/** Returns a change that names only its row. That is all that a delete or a restore needs. */
export function bareChange(schema: TableSchema, kind: rowsV1.Change_Kind, id: string): rowsV1.Change {
  if (typeof id !== "string")
    throw invalid(`the id of a row of ${schema.name} must be a text, not ${kindOf(id)}`);
  checkRowId(id);
  return { kind, table: schema.storedName, id, fields: "", files: [], unset: [], sets: [], references: [] };
}

/**
 * Adds the fields of `input` to a bare change, and returns that change. Throws `invalid-argument` or `too-large`, with
 * the field in `details.field` and the schema's own words in `details.problem`.
 */
export function withFields(schema: TableSchema, change: rowsV1.Change, input: unknown): rowsV1.Change {
  return changeOf(checkFields(schema, change, input));
}

/** A change whose values, by their stored names, are not yet JSON. */
export interface CheckedRow {
  readonly change: rowsV1.Change;
  readonly values: Readonly<Record<string, Json>>;
}

export function changeOf({ change, values }: CheckedRow): rowsV1.Change {
  change.fields = JSON.stringify(values);
  return change;
}

/** Like `withFields`, but keeps the values apart. */
export function checkFields(schema: TableSchema, change: rowsV1.Change, input: unknown): CheckedRow {
  if (!isPlainObject(input))
    throw invalid(`a row of ${schema.name} must be a plain object, not ${kindOf(input)}`);

  let names = Object.keys(input);
  // A change that can create the row also checks the fields that the input lacks: each is optional or has a default.
  if (change.kind !== Kind.UPDATE && names.length < schema.fields.size)
    names = [...new Set([...names, ...schema.fields.keys()])];

  const values: Record<string, Json> = {};
  /** An upsert must not reset the fields that it leaves out. The node uses these only if the row is new. */
  const defaults: Record<string, Json> = {};
  for (const name of names) {
    // This throws for a name that the table lacks.
    const field = schema.field(name);
    const given = input[name];
    const writer = new FieldWriter(change, schema, name);
    // An insert stores the defaults of the fields that it leaves out, so a default such as a random id stays the same.
    const isWritten = change.kind === Kind.INSERT || Object.hasOwn(input, name);

    if (field.kind === "value") {
      const value = writer.checkValue(field, given);
      const target = isWritten ? values : defaults;
      if (value !== undefined) target[schema.storedField(name)] = value;
      else if (isWritten) writer.unset();
    } else if (field.kind === "set") {
      writer.changeSet(field, given);
    } else if (field.kind === "file" && isWritten) {
      writer.setFile(given);
    } else if (given !== undefined) {
      // The field is a rich text. It cannot be a file, because a file that is given counts as written.
      writer.refuse("a rich text is edited through its document: use open() of the field");
    }
  }

  if (change.kind === Kind.UPSERT) change.defaults = JSON.stringify(defaults);
  return { change, values };
}

/** Adds one field to a change, and names that field in its errors. */
class FieldWriter {
  readonly #change: rowsV1.Change;
  readonly #schema: TableSchema;
  readonly #name: string;

  constructor(change: rowsV1.Change, schema: TableSchema, name: string) {
    this.#change = change;
    this.#schema = schema;
    this.#name = name;
  }

  get #storedName(): string {
    return this.#schema.storedField(this.#name);
  }

  /**
   * Returns the schema's result for a value or an element of a set, or undefined if there is nothing to store. A *ref*
   * is the id of another row. It is also listed in the change, so that the node checks that this row exists.
   */
  checkValue({ schema, refersTo }: Validated, given: unknown): Json | undefined {
    const verdict = validateToStore(schema, given, VALUE_DEPTH_MAX);
    if (verdict.problem !== undefined)
      return verdict.excess === "size"
        ? this.#refuseSize("the value")
        : this.refuse(verdict.problem, verdict.excess && "too-large");
    const { value } = verdict;
    if (value === undefined) return undefined;

    this.#checkSize(value);
    if (refersTo !== undefined) this.#change.references.push({ table: refersTo, id: value as string });
    return value as Json;
  }

  /** Removes the field from the row. A new row has nothing to remove. */
  unset(): void {
    if (this.#change.kind !== Kind.INSERT) this.#change.unset.push(this.#storedName);
  }

  setFile(given: unknown): void {
    if (given === undefined) return this.unset();
    const file = fileFieldOf(this.#storedName, given);
    if (file === undefined) return this.refuse(`expected the result of team.upload(), not ${kindOf(given)}`);
    this.#change.files.push(file);
  }

  /** An update takes `{ add, remove }`. An insert or an upsert takes an array of the elements to add. */
  changeSet(field: Validated, given: unknown): void {
    if (given === undefined) return;
    const isUpdate = this.#change.kind === Kind.UPDATE;
    const expected = `expected ${isUpdate ? "{ add: […], remove: […] }" : "an array"}`;

    const patch: unknown = isUpdate ? given : { add: given };
    if (!isPlainObject(patch)) return this.refuse(expected);
    const { add = [], remove = [], ...others } = patch;
    if (!Array.isArray(add) || !Array.isArray(remove) || Object.keys(others).length > 0)
      return this.refuse(expected);

    this.#change.sets.push({
      field: this.#storedName,
      add: add.map((element) => this.#encodeElement(this.checkValue(field, element))),
      // An element that another version of the app has added can be removed, even if it fails this schema.
      remove: remove.map((element) => this.#encodeElement(element)),
    });
  }

  refuse(problem: string, code: "invalid-argument" | "too-large" = "invalid-argument"): never {
    throw new LatticeError(code, `${this.#schema.name}.${this.#name}: ${problem}`, {
      details: { field: this.#name, problem },
    });
  }

  #checkSize(value: unknown): void {
    // For speed, a short text is not encoded. A code unit takes at most six bytes in JSON, so an eighth of the limit
    // always fits, with its quotes. Numbers and booleans are always small.
    const mayBeLarge =
      typeof value === "string" ? value.length > VALUE_BYTES_MAX / 8 : typeof value === "object";
    if (!mayBeLarge) return;

    const bytes = utf8(JSON.stringify(value)).length;
    if (bytes > VALUE_BYTES_MAX) this.#refuseSize(sizeText(bytes));
  }

  #refuseSize(what: string): never {
    return this.refuse(
      `${what} is over the limit of ${sizeText(VALUE_BYTES_MAX)}: use file() or richText()`,
      "too-large",
    );
  }

  #encodeElement(value: unknown): string {
    if (typeof value === "string" || typeof value === "boolean" || Number.isFinite(value))
      return JSON.stringify(value);
    return this.refuse(`an element of a set must be a text, a number or a boolean, not ${kindOf(value)}`);
  }
}
