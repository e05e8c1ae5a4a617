import * as bundled from "@lattice/app/own-types";
import { LatticeError } from "@lattice/model";
import type { StoreType } from "@lattice/store";

export function assertInWorker(types: readonly StoreType[]): void {
  const known = Object.values<StoreType | undefined>(bundled).map((each) => each?.type);
  for (const { type } of types)
    if (!known.includes(type))
      throw new LatticeError(
        "failed-precondition",
        `the app's worker lacks the store type ${type}: export it from the file in lattice({ types: "./src/types.ts" }), or without Vite, alias @lattice/app/own-types to that file`,
      );
}
