/** What a store holds, as this package sees it. Keys are a table with one field, and a log is a table that only grows. */

export type Json = string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json };

export type Fields = ReadonlyMap<string, Json>;

/** The fields of a table, each with the kinds of its values, such as "number". */
export type Schema = ReadonlyMap<string, readonly string[]>;

export interface Row {
  readonly id: string;
  readonly fields: Fields;
  /** In ISO 8601. */
  readonly created?: string | undefined;
  /** Only for an entry of a log: the key of its writer, in hex. */
  readonly author?: string | undefined;
  /** How fields are stored: "set", "text", "blocks", or "value" for a plain one where other rows have one of those. */
  readonly kinds?: ReadonlyMap<string, string> | undefined;
  /** Changes whenever the row does. Undefined if the store has no versions. */
  readonly version?: string | undefined;
}

/** A name that starts with `$` says something about a row, and is not one of its fields. */
export function isField(name: string): boolean {
  return name !== "id" && !name.startsWith("$");
}
