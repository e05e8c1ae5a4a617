/** Checks that this member supports the cluster version of a state and the types of its stores. */
import { LatticeError } from "@lattice/model";
import { tooOld } from "@lattice/raft-node";
import type { StoreTypes } from "../store/apply-store-request.ts";
import { requireLayout } from "../store/known-types.ts";
import { STORES_TABLE, type StoreRow } from "../store/store-rows.ts";
import { storesOf, type Tables } from "../store/store-state.ts";
import { readVersion } from "./version-row.ts";

/**
 * Throws `failed-precondition` if it does not: this member would apply entries differently from the others.
 */
export function requireKnown(
  tables: Tables,
  { supported, types }: { readonly supported: number; readonly types: StoreTypes },
): void {
  const inForce = readVersion(tables(STORES_TABLE));
  if (inForce > supported) throw tooOld({ inForce, supported });
  for (const row of storesOf(tables)) requireType(row, types);
}

function requireType(row: StoreRow, types: StoreTypes): void {
  const { name, type, schema } = row;
  const known = types.get(type);
  if (known === undefined) {
    throw new LatticeError(
      "failed-precondition",
      `the cluster has a store "${name}" of type ${type}, which this member does not know: start it with --store ${type}, ` +
        `and with --types if the type comes from a module`,
    );
  }
  if (known.schema < schema) {
    throw new LatticeError(
      "failed-precondition",
      `the store "${name}" needs version ${schema} of ${type}, and this member knows version ${known.schema}: start it with a later ` +
        `module (--types)`,
    );
  }
  requireLayout(row, known);
}
