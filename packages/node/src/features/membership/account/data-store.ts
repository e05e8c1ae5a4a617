/** Only a child can have a window, so a team keeps its data in one. Users know both stores by the name of the root. */
import { decodeOps, type Store } from "@lattice/kernel";
import { cipherOf, SEALED_EXTRA_BYTES } from "@lattice/kernel/internal";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";

export const ROWS_TYPE = "core:rows";
/** Released apps look for this child. */
const TABLES_CHILD = "app-tables";

/** The number of writes with which a store was last found empty. */
const emptyCounts = new WeakMap<Store, number>();

export function dataChildName(type: string): string {
  return type === ROWS_TYPE ? TABLES_CHILD : "team-data";
}

/** Undefined unless the entry is the root of such a team, and this node has the child. A released root may have tables of its own. */
export function dataChildOf(catalog: StoreCatalog, root: Entry): Entry | undefined {
  const { store, row: top } = root;
  if (top.parentHash !== undefined || store?.isOpen !== true) return undefined;
  const name = dataChildName(top.type);
  const isData = ({ row }: Entry): boolean =>
    row.type === top.type &&
    store.system.child(row.genesisHash)?.alias === name &&
    !catalog.isDestroyed(row.genesisHash, top);
  const child = catalog.directlyBelow(root).find(isData);
  return child && (name !== TABLES_CHILD || hasNoData(store)) ? child : undefined;
}

/** An upgrade makes empty writes, which do not count. */
export function hasNoData(store: Store): boolean {
  const { local, snapshot } = store.history;
  const { count } = local.summary();
  const emptyBytes = cipherOf(store) ? SEALED_EXTRA_BYTES : 0;
  if (emptyCounts.get(store) === count) return true;
  for (const step of local.inIdOrder())
    for (const op of step.map((intention) => decodeOps(intention)?.op))
      if (op?.oneofKind === "app" && op.app.payload.length > emptyBytes) return false;
  if (snapshot === undefined) emptyCounts.set(store, count);
  return snapshot === undefined;
}
