import type { TableSchema } from "../schema/table-schema.ts";
import type { TableGroup } from "../tables/table-group.ts";
import type { TeamParts } from "../team-parts.ts";

/** The table whose unread rows or changes are read. */
export interface NewsSource {
  readonly schema: TableSchema;
  readonly group: TableGroup;
  readonly parts: TeamParts;
}
