/** Lets `feedOf` and collections, which are not methods of a table, reach its parts. */
import type { TableSchema } from "../schema/table-schema.ts";
import type { Writer } from "../writing/writer.ts";
import type { LiveQueries } from "./live-queries.ts";

export interface TableSource {
  readonly schema: TableSchema;
  readonly queries: LiveQueries;
  readonly writer: Writer;
}

/** The key of the property that has a table's `TableSource`. */
export const TABLE_SOURCE: unique symbol = Symbol.for("lattice.tableSource");

/** Undefined for anything other than a table of a team or a circle. */
export function sourceOfTable(table: unknown): TableSource | undefined {
  return (table as { readonly [TABLE_SOURCE]?: TableSource } | undefined)?.[TABLE_SOURCE];
}
