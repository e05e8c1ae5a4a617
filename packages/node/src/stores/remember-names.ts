/** Saves the names of stores in the inventory, so that a store can be found while it is not open. */
import type { StoreId } from "@lattice/model";
import type { Inventory } from "./inventory.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";

/** Covers this store and those directly below it, which it names, or only some of those. Never throws. */
export function rememberNames(
  id: StoreId,
  { catalog, inventory }: { readonly catalog: StoreCatalog; readonly inventory: Inventory },
  children?: readonly Entry[],
): void {
  const top = catalog.get(id);
  if (top === undefined) return;
  try {
    for (const entry of [top, ...(children ?? catalog.directlyBelow(top))]) {
      const { row, store } = entry;
      // A closed store may have given itself another name than its parent did.
      const isKnown = store === undefined && inventory.storeName(row.id) !== undefined;
      if (!isKnown && !row.isRestoring) inventory.putStoreName(row.id, catalog.nameOf(entry));
    }
  } catch {
    // The store is damaged, and reports that itself.
  }
}
