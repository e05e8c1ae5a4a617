/**
 * Finds the child store in which a team or an account keeps its data.
 *
 * Only a child store can have a *window*: a time after which its old writes are pruned. So the root of a team has only
 * the members, and its data is in a child of the same type with a fixed name. Users know both stores by the name of the
 * root.
 */
import { decodeOps, type Store } from "@lattice/kernel";
import { cipherOf, SEALED_EXTRA_BYTES } from "@lattice/kernel/internal";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";

export const ROWS_TYPE = "core:rows";
/**
 * The name of the data child for tables. It differs from that for other types only because released apps look for it.
 */
const TABLES_CHILD = "app-tables";
const OTHER_CHILD = "team-data";

/**
 * The number of writes that a store had when it was last found empty. Only a further write makes another search
 * necessary.
 */
const writeCountWhenEmpty = new WeakMap<Store, number>();

export function dataChildName(type: string): string {
  return type === ROWS_TYPE ? TABLES_CHILD : OTHER_CHILD;
}

/** Returns the data child of a team. Undefined unless the entry is an open root, and this node has that child. */
export function dataChildOf(catalog: StoreCatalog, root: Entry): Entry | undefined {
  const { store, row: rootRow } = root;
  if (rootRow.parentHash !== undefined || store?.isOpen !== true) return undefined;
  const name = dataChildName(rootRow.type);
  // A destroyed child frees its name, so a second one may have it.
  const isData = ({ row }: Entry): boolean =>
    row.type === rootRow.type &&
    store.system.child(row.genesisHash)?.alias === name &&
    !catalog.isDestroyed(row.genesisHash, rootRow);
  const child = catalog.directlyBelow(root).find(isData);
  if (child === undefined) return undefined;
  // A root from an earlier release may have tables of its own beside that child, and its name must still lead to them.
  // Those releases made no child with the other name.
  const hasOwnTables = name === TABLES_CHILD && !hasNoData(store);
  return hasOwnTables ? undefined : child;
}

/**
 * Whether nobody has written data to a store. Changes of the members do not count, nor do the empty writes of an
 * upgrade.
 */
export function hasNoData(store: Store): boolean {
  const { local, snapshot } = store.history;
  const { count } = local.summary();
  if (writeCountWhenEmpty.get(store) === count) return true;

  // Encryption adds some bytes even to an empty payload.
  const emptyBytes = cipherOf(store) ? SEALED_EXTRA_BYTES : 0;
  // The log comes in batches of intentions. Their order does not matter here.
  for (const step of local.inIdOrder())
    for (const op of step.map((intention) => decodeOps(intention)?.op))
      if (op?.oneofKind === "app" && op.app.payload.length > emptyBytes) return false;
  // A snapshot replaces writes that the log no longer shows, and those may have had data.
  if (snapshot !== undefined) return false;

  writeCountWhenEmpty.set(store, count);
  return true;
}
