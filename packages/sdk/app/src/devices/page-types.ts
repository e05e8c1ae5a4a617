/**
 * The store types with which a page runs its node, besides `kvstore`, which every node has. They are the type of
 * tables, and the app's own, which its bundler puts in place of the module `@lattice/app/own-types`.
 *
 * The worker imports this file. The page itself loads it only if the node must run in the main thread.
 */
import * as own from "@lattice/app/own-types";
import { rows } from "@lattice/rows";
import { typesAmong, type StoreType } from "@lattice/store";

/** `id` changes with the code of the types, as far as the caller can tell. */
export function pageTypes(id = ""): readonly StoreType[] {
  // The app's module may export other values too. The development server of `@lattice/vite` adds this symbol.
  const exported = Object.values<unknown>(own);
  const build = { id, isInDevelopment: exported.includes(Symbol.for("lattice.development")) };
  return [rows, ...typesAmong(exported).map((type) => ({ ...type, build }))];
}
