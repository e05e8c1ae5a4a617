/**
 * The store types with which a page runs its node, besides `kvstore`, which every node has. They are the type of
 * tables, and the app's own, which its bundler puts in place of the module `@lattice/app/own-types`.
 *
 * The worker imports this file. The page itself loads it only if the node must run in the main thread.
 */
import * as own from "@lattice/app/own-types";
import { rows } from "@lattice/rows";
import { isStoreType, type StoreType } from "@lattice/store";

/** The app's module may export other values too. */
export const types: readonly StoreType[] = [rows, ...Object.values<unknown>(own).filter(isStoreType)];
