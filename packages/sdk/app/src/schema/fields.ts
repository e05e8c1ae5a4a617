/**
 * The functions with which an app describes its tables for `defineApp`. A field is any Standard Schema, such as one of
 * Zod, or one of the kinds here, which merge or refer to other rows in their own way.
 *
 * The functions only return plain descriptions, which `TableSchema` checks later. The key `~lattice` says what each
 * describes, as `~standard` marks a Standard Schema.
 */
import { checkArguments } from "@lattice/model";
import { type WriteRule } from "@lattice/rows/client";
import type { StandardSchemaV1 } from "@standard-schema/spec";

/** A field of a table: a Standard Schema, or the result of `ref`, `order`, `setOf`, `richText` or `file`. */
export type Field = StandardSchemaV1 | SetField | RichTextField | FileField;

/** The fields of a table, by name. */
export type Fields = Readonly<Record<string, Field>>;

/** The result of {@link table}. */
export interface TableDefinition<Own extends Fields = Fields> {
  readonly "~lattice": "table";
  /** The fields, as they were passed to {@link table}. */
  readonly fields: Own;
  /** Who may write a row. See {@link TableOptions}. */
  readonly write?: TableOptions["write"];
}

/** The second argument of {@link table}. */
export interface TableOptions {
  /**
   * Who may write a row: all `writers`, its `author` and admins, or only `admins`. All nodes enforce the rule.
   * It is part of the name under which nodes store the table, so after a change an admin must call `team.moveOldRows`.
   * The default is `writers`. A circle's table has no default, and there admins cannot change an author's values.
   */
  readonly write?: WriteRule | "writers" | undefined;
}

/** The result of {@link setOf}. In a row, the field is a sorted array. */
export interface SetField<Element extends StandardSchemaV1 = StandardSchemaV1> {
  readonly "~lattice": "set";
  /** The schema of each element. */
  readonly element: Element;
}

/** The result of {@link richText}. In a row, the field is a {@link RichText}. */
export interface RichTextField {
  readonly "~lattice": "text";
}

/** The result of {@link file}. In a row, the field is a {@link StoredFile} or undefined. */
export interface FileField {
  readonly "~lattice": "file";
}

/** The result of {@link ref}. In a row, the field is the id of another row. */
export interface RefField<Id = string> extends StandardSchemaV1<Id> {
  readonly "~lattice": "ref";
  /** The name of the table that has the other row. */
  readonly table: string;
  /** What deleting the other row does to this one. See {@link RefOptions}. */
  readonly onDelete?: RefOptions["onDelete"];
}

/** The second argument of {@link ref}. */
export interface RefOptions {
  /**
   * With `cascade`, deleting a row also hides the rows that refer to it, as far as the deleting device has seen them. A
   * row that somebody adds or changes at the same time stays, and is listed in `team.orphans`. By default, all of them
   * stay.
   */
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
  // A misspelled option must not leave the table open to every writer.
  checkArguments(
    "table",
    [fields as object, options],
    ["the fields: any?", { write: '"writers"|"author"|"admins"?' }],
  );
  return { "~lattice": "table", fields, ...options };
}

/**
 * Describes a field that is a set of texts, numbers or booleans. Unlike an array, it merges the concurrent changes of
 * several members. An addition wins over a removal that had not seen it.
 */
export function setOf<Element extends StandardSchemaV1<unknown, string | number | boolean>>(
  element: Element,
): SetField<Element> {
  return { "~lattice": "set", element };
}

/** Describes a field that is a Yjs document, which several people can edit at once. See {@link RichText}. */
export function richText(...surplus: []): RichTextField {
  checkArguments("richText", surplus, []);
  return { "~lattice": "text" };
}

/**
 * Describes an optional field that holds a file of up to 1 GiB, with its name and type. Set it to the result of
 * `team.upload`.
 */
export function file(...surplus: []): FileField {
  checkArguments("file", surplus, []);
  return { "~lattice": "file" };
}

/**
 * Describes a field that holds the id of a row of `table`. That row must exist when the field is written, but others
 * can delete it later.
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
  checkArguments("ref", [table, options], ["the table: string", { onDelete: '"cascade"?' }]);
  return {
    ...refTo<string>(table, "required"),
    ...options,
    optional: () => ({ ...refTo(table, "optional"), ...options }),
  };
}

/** The schema checks only that the value could be an id. The node checks that the row exists. */
function refTo<Id>(table: string, need: "required" | "optional"): RefField<Id> {
  const validate = (value: unknown): StandardSchemaV1.Result<Id> => {
    const isId = typeof value === "string" && value !== "";
    const isLeftOut = need === "optional" && value === undefined;
    if (isId || isLeftOut) return { value: value as Id };
    return { issues: [{ message: `expected the id of a row of ${table}` }] };
  };
  return { "~lattice": "ref", table, "~standard": { version: 1, vendor: "lattice", validate } };
}
