/** Says where a node with a file system keeps its stores. A *place* holds the log and the state of one store. */
import { join } from "node:path";
import { formatStoreId, type Random, type StoreId } from "@lattice/model";
import type { DirectoryPlaceOptions, StorePlace } from "@lattice/kernel";
import { placeInNode } from "@lattice/kernel/internal/lend-store";

/** Returns places in the node's directory, with one subdirectory for each store. */
export function placesIn(
  directory: string,
  random: Random,
  options: DirectoryPlaceOptions = {},
): (id: StoreId) => StorePlace {
  const listedIn = join(directory, "meta.db");
  return (id) => placeInNode(directory, { ...options, listedIn, own: storeDirectory(directory, id), random });
}

export function storeDirectory(directory: string, id: StoreId): string {
  return join(directory, "stores", formatStoreId(id));
}
