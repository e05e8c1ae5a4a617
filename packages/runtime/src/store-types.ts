import { kvstore } from "@lattice/kvstore";
import { logstore } from "@lattice/logstore";
import { rows } from "@lattice/rows";
import type { StoreType } from "@lattice/store";

/** The built-in store types. The first is the default of `store create`. */
export const shippedStoreTypes: readonly StoreType[] = [kvstore, logstore, rows];

/** The built-in types that a cluster serves. Rows need presence, files and the recent writes, which a cluster lacks. */
export const clusterStoreTypes: readonly StoreType[] = [kvstore, logstore];
