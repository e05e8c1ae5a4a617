/** Checks what an app wants to write against its schema, and turns it into a change that a node takes. */
import { kindOf, LatticeError, sizeText, utf8 } from "@lattice/model";
import { checkRowId, rowsV1, VALUE_BYTES_MAX, type Json } from "@lattice/rows/client";
import { fileFieldOf } from "../content/stored-file.ts";
import { invalid, type TableSchema, type Validated } from "../schema/table-schema.ts";
import { isPlainObject, validateToStore } from "../schema/validate.ts";

const { Change_Kind: Kind } = rowsV1;

export function bareChange(schema: TableSchema, kind: rowsV1.Change_Kind, id: string): rowsV1.Change {
  if (typeof id !== "string")
    throw invalid(`the id of a row of ${schema.name} must be a text, not ${kindOf(id)}`);
  checkRowId(id);
  return { kind, table: schema.storedName, id, fields: "", files: [], unset: [], sets: [], references: [] };
}

/**
 * Adds the fields of `input` to a bare change. Throws `invalid-argument` or `too-large`, with the field in `details.field`
 * and the schema's own words in `details.problem`.
 */
export function withFields(schema: TableSchema, change: rowsV1.Change, input: unknown): rowsV1.Change {
  if (!isPlainObject(input))
    throw invalid(`a row of ${schema.name} must be a plain object, not ${kindOf(input)}`);
  const values: Record<string, Json> = {};
  const defaults: Record<string, Json> = {};
  const isWhole = change.kind !== Kind.UPDATE;
  for (const name of new Set([...Object.keys(input), ...(isWhole ? schema.fields.keys() : [])])) {
    const field = schema.field(name);
    const given = input[name];
    const writer = new FieldWriter(change, schema, name);
    // An upsert must not reset the fields that it leaves out.
    const isNeeded = change.kind === Kind.INSERT || Object.hasOwn(input, name);
    if (field.kind === "value") {
      const value = writer.checked(field, given);
      if (value !== undefined) (isNeeded ? values : defaults)[schema.storedField(name)] = value;
      else if (isNeeded) writer.unset();
    } else if (field.kind === "set") writer.set(field, given);
    else if (field.kind === "file" && isNeeded) writer.file(given);
    else if (given !== undefined)
      writer.refuse("a rich text is edited through its document: use open() of the field");
  }
  change.fields = JSON.stringify(values);
  if (change.kind === Kind.UPSERT) change.defaults = JSON.stringify(defaults);
  return change;
}

class FieldWriter {
  readonly #change: rowsV1.Change;
  readonly #name: string;
  readonly #stored: string;
  readonly #path: string;

  constructor(change: rowsV1.Change, schema: TableSchema, name: string) {
    this.#change = change;
    this.#name = name;
    this.#stored = schema.storedField(name);
    this.#path = `${schema.name}.${name}`;
  }

  checked({ schema, refersTo }: Validated, given: unknown): Json | undefined {
    const verdict = validateToStore(schema, given);
    if (verdict.problem !== undefined) return this.refuse(verdict.problem);
    if (verdict.value === undefined) return undefined;
    const { value } = verdict;
    // A code unit takes at most six bytes, so most values need no encoding.
    const mayBeLarge =
      typeof value === "string" ? value.length > VALUE_BYTES_MAX / 8 : typeof value === "object";
    const length = mayBeLarge ? utf8(JSON.stringify(value)).length : 0;
    if (length > VALUE_BYTES_MAX)
      this.refuse(
        `${sizeText(length)} is over the limit of ${sizeText(VALUE_BYTES_MAX)}: use file() or richText()`,
        "too-large",
      );
    if (refersTo !== undefined)
      this.#change.references.push({ table: refersTo, id: verdict.value as string });
    return verdict.value as Json;
  }

  unset(): void {
    if (this.#change.kind !== Kind.INSERT) this.#change.unset.push(this.#stored);
  }

  file(given: unknown): void {
    if (given === undefined) return this.unset();
    const file = fileFieldOf(this.#stored, given);
    this.#change.files.push(
      file ?? this.refuse(`expected the result of team.upload(), not ${kindOf(given)}`),
    );
  }

  set(field: Validated, given: unknown): void {
    if (given === undefined) return;
    const isUpdate = this.#change.kind === Kind.UPDATE;
    const patch: unknown = isUpdate ? given : { add: given };
    const { add = [], remove = [], ...others } = isPlainObject(patch) ? patch : { patch };
    if (!Array.isArray(add) || !Array.isArray(remove) || Object.keys(others).length > 0)
      return this.refuse(`expected ${isUpdate ? "{ add: […], remove: […] }" : "an array"}`);
    this.#change.sets.push({
      field: this.#stored,
      add: add.map((element) => this.#element(this.checked(field, element))),
      // What another app has added can be removed, even if it fails this schema.
      remove: remove.map((element) => this.#element(element)),
    });
  }

  refuse(problem: string, code: "invalid-argument" | "too-large" = "invalid-argument"): never {
    throw new LatticeError(code, `${this.#path}: ${problem}`, {
      details: { field: this.#name, problem },
    });
  }

  #element(value: unknown): string {
    if (typeof value === "string" || typeof value === "boolean" || Number.isFinite(value))
      return JSON.stringify(value);
    return this.refuse(`an element of a set must be a text, a number or a boolean, not ${kindOf(value)}`);
  }
}
