/** The words in which an app describes its tables. A field is any Standard Schema, or one of the kinds here. */
import { LatticeError } from "@lattice/model";
import { WRITE_RULES, type WriteRule } from "@lattice/rows/client";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { isPlainObject } from "./validate.ts";

export type Field = StandardSchemaV1 | SetField | RichTextField | FileField;
export type Fields = Readonly<Record<string, Field>>;

export interface TableDefinition<Own extends Fields = Fields> {
  readonly "~lattice": "table";
  readonly fields: Own;
  readonly write?: WriteRule | undefined;
}

export interface TableOptions {
  /**
   * Who may write a row: its `author` and admins, or only `admins`. Default: every writer. All nodes enforce it. It is part of
   * the table's name, so another rule starts another table.
   */
  readonly write?: WriteRule | undefined;
}

export interface SetField<Element extends StandardSchemaV1 = StandardSchemaV1> {
  readonly "~lattice": "set";
  readonly element: Element;
}

export interface RichTextField {
  readonly "~lattice": "text";
}

export interface FileField {
  readonly "~lattice": "file";
}

export interface RefField<Id = string> extends StandardSchemaV1<Id> {
  readonly "~lattice": "ref";
  readonly table: string;
  readonly onDelete?: RefOptions["onDelete"];
}

export interface RefOptions {
  /** With `cascade`, deleting the parent hides the rows that the delete has seen. Any other row stays, and is in `team.orphans`. */
  readonly onDelete?: "cascade" | undefined;
}

/**
 * Describes a table by its fields. A field is a Standard Schema, such as one of Zod, or the result of `ref`, `setOf`,
 * `order`, `richText` or `file`. Each row also has an `id`.
 *
 * @example
 * ```ts
 * import { setOf, table } from "@lattice/app";
 * import { z } from "zod";
 *
 * const tasks = table({ title: z.string().min(1), labels: setOf(z.string()) });
 * const posts = table({ text: z.string() }, { write: "author" });
 * ```
 */
export function table<const Own extends Fields>(
  fields: Own,
  options: TableOptions = {},
): TableDefinition<Own> {
  // A slip must not leave a table open to all.
  if (!isOnly(options, "write", WRITE_RULES))
    throw new LatticeError(
      "invalid-argument",
      'the options of a table must be { write: "author" } or { write: "admins" }',
    );
  return { "~lattice": "table", fields, ...options };
}

/** A set of texts, numbers or booleans. An addition wins over a removal that had not seen it. */
export function setOf<Element extends StandardSchemaV1<unknown, string | number | boolean>>(
  element: Element,
): SetField<Element> {
  return { "~lattice": "set", element };
}

/** A Yjs document, which several people can edit at once. */
export function richText(): RichTextField {
  return { "~lattice": "text" };
}

/** A file of up to 1 GiB, with its name and type. A row may always lack it. */
export function file(): FileField {
  return { "~lattice": "file" };
}

/**
 * The id of a row of a table. That row must exist when the field is written, but others can delete it later.
 *
 * @example
 * ```ts
 * import { ref, table } from "@lattice/app";
 *
 * const comments = table({
 *   task: ref("tasks", { onDelete: "cascade" }),
 *   replyTo: ref("comments").optional(),
 * });
 * ```
 */
export function ref(
  table: string,
  options: RefOptions = {},
): RefField & { optional(): RefField<string | undefined> } {
  if (!isOnly(options, "onDelete", ["cascade"]))
    throw new LatticeError("invalid-argument", 'the options of a ref must be { onDelete: "cascade" }');
  return {
    ...refTo<string>(table, false),
    ...options,
    optional: () => ({ ...refTo(table, true), ...options }),
  };
}

function refTo<Id>(table: string, isOptional: boolean): RefField<Id> {
  const validate = (value: unknown): StandardSchemaV1.Result<Id> =>
    (typeof value === "string" && value !== "") || (isOptional && value === undefined)
      ? { value: value as Id }
      : { issues: [{ message: `expected the id of a row of ${table}` }] };
  return { "~lattice": "ref", table, "~standard": { version: 1, vendor: "lattice", validate } };
}

function isOnly(options: unknown, name: string, values: readonly unknown[]): boolean {
  return (
    isPlainObject(options) &&
    Object.entries(options).every(([key, value]) => key === name && [...values, undefined].includes(value))
  );
}
