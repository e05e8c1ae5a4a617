/** The root of a team keeps its data in a child of the same type with a fixed name; see `dataChildOf`. */
import type { StoreRow } from "../inventory.ts";
import type { Entry, StoreCatalog } from "../store-catalog.ts";

export const ROWS_TYPE = "core:rows";
/** The name of the data child for tables. It differs from that for other types only because released apps look for it. */
const TABLES_CHILD = "app-tables";
const OTHER_CHILD = "team-data";

export function dataChildName(type: string): string {
  return type === ROWS_TYPE ? TABLES_CHILD : OTHER_CHILD;
}

/** `firstName` is the name with which the child was created. */
export function isDataName(parent: StoreRow, firstName: string): boolean {
  return parent.parentHash === undefined && firstName === dataChildName(parent.type);
}

/** Whether a store has the place, the type and the name of a data child. Its root may be closed or destroyed. */
export function isNamedAsData(catalog: StoreCatalog, entry: Entry): boolean {
  const parent = catalog.parentOf(entry.row);
  if (parent?.row.type !== entry.row.type) return false;
  return isDataName(
    parent.row,
    parent.store?.system.child(entry.row.genesisHash)?.alias ?? catalog.nameOf(entry),
  );
}

/** The name of a store in a report about its team. */
export function nameInTeam(catalog: StoreCatalog, entry: Entry): string {
  return isNamedAsData(catalog, entry) ? "the team's data" : catalog.nameOf(entry);
}
