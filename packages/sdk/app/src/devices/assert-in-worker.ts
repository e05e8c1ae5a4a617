/**
 * Checks that a page's worker has each store type that the app passes to `defineApp`.
 *
 * The node runs in the worker, and a page cannot send functions there. So the worker gets the types from the module
 * `@lattice/app/own-types`, which the app's bundler must replace. This file imports the same module, and explains the
 * setting if a type is missing. Only an app with store types of its own loads it.
 */
import * as bundled from "@lattice/app/own-types";
import { LatticeError } from "@lattice/model";
import type { StoreType } from "@lattice/store";

export function assertInWorker(types: readonly StoreType[]): void {
  // Unless the module was replaced, its only export is undefined.
  const bundledNames = Object.values<StoreType | undefined>(bundled).map((each) => each?.type);
  for (const { type } of types)
    if (!bundledNames.includes(type))
      throw new LatticeError(
        "failed-precondition",
        `the app's worker lacks the store type ${type}: export it from the file in lattice({ types: "./src/types.ts" }), or without Vite, alias @lattice/app/own-types to that file`,
      );
}
