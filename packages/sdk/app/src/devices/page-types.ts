import * as own from "@lattice/app/own-types";
import { rows } from "@lattice/rows";
import { isStoreType, type StoreType } from "@lattice/store";

/** The store types of an app in a page, besides `kvstore`. */
export const types: readonly StoreType[] = [rows, ...Object.values<unknown>(own).filter(isStoreType)];
