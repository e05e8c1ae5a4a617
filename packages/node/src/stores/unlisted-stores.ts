/**
 * Notices that the inventory was lost or is an older copy, by a store on the disk that it does not know.
 *
 * A crash can leave such files too: of a draft, of a deleted store, or of one that has only its genesis. Those do not count.
 * Nor does a child, which its parent lists.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { hasUsedRoot } from "@lattice/kernel/internal/lend-store";
import { formatStoreId, fromHex, LatticeError, STORE_ID_BYTES, type StoreId } from "@lattice/model";
import type { Inventory } from "./inventory.ts";
import { storeDirectory } from "./places.ts";

/** Must precede the start of the node. Throws `corrupt`, as for a damaged inventory. */
export async function refuseUnlistedStores(directory: string, inventory: Inventory): Promise<void> {
  const stores = join(directory, "stores");
  if (!existsSync(stores)) return;
  const known = new Set(
    [...inventory.stores().map(({ id }) => id), ...inventory.drafts()].map(formatStoreId),
  );
  for (const name of readdirSync(stores)) {
    const id = known.has(name) ? undefined : (fromHex(name.replaceAll("-", "")) as StoreId | undefined);
    if (id?.length !== STORE_ID_BYTES || inventory.wasDeleted(id)) continue;
    const own = storeDirectory(directory, id);
    if (await hasUsedRoot(own))
      throw new LatticeError(
        "corrupt",
        `${join(directory, "meta.db")} was lost or is an older copy: it does not list the store in ${own}; restore meta.db and meta.journal from a backup that has the store, or move that folder away to start without it`,
      );
  }
}
