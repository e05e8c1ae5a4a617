/**
 * Finds the child store in which a team or an account keeps its data.
 *
 * Only a child store can have a *window*: a time after which its old writes are pruned. So the *root* of a team, its
 * top store, has only the members. Its data is in the *data child*, which has the same type and a fixed name. Users
 * know both stores by the name and the id of the root.
 */
import { decodeOps, type Store } from "@lattice/kernel";
import { cipherOf, SEALED_EXTRA_BYTES } from "@lattice/kernel/internal";
import type { Child } from "@lattice/systemstore";
import type { NodeFeature } from "../../../feature.ts";
import { dataChildName, isNamedAsData } from "../../../stores/children/data-child-name.ts";
import { typeOfRow } from "../../../stores/inventory.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";
import { parseOffered } from "../../../stores/stores.ts";

export { dataChildName, ROWS_TYPE } from "../../../stores/children/data-child-name.ts";

/** How many writes a store had when it was last found empty. Only a further write makes another search necessary. */
const writeCountWhenEmpty = new WeakMap<Store, number>();
/** Each call on a team needs the type of its child, which is in the child's genesis. */
const childTypes = new WeakMap<Child, string | undefined>();

/** Returns the data child of a team. Undefined unless the entry is an open root, and this node has that child. */
export function dataChildOf(catalog: StoreCatalog, root: Entry): Entry | undefined {
  const children = listedDataChildren(catalog, root).flatMap(
    ({ genesisHash }) => catalog.byGenesis(genesisHash) ?? [],
  );
  // If somebody has given the name to a further child, the child that this node has had first stays the data child.
  // Otherwise the team's data would seem to vanish.
  return children.length < 2
    ? children[0]
    : catalog.directlyBelow(root).find((each) => children.includes(each));
}

/**
 * Returns the root whose data child this is. A root that is closed or destroyed cannot say which child that is, so the
 * child's name decides.
 */
export function teamOfData(catalog: StoreCatalog, entry: Entry): Entry | undefined {
  if (!isNamedAsData(catalog, entry)) return undefined;
  const root = catalog.parentOf(entry.row)!;
  const isUnknown = root.store?.isOpen !== true || catalog.isDestroyed(root.row.genesisHash, root.row);
  return isUnknown || dataChildOf(catalog, root) === entry ? root : undefined;
}

/** Whether the entry is an open root that lists a data child. This node need not have that child. */
export function hasDataChild(catalog: StoreCatalog, root: Entry): boolean {
  return listedDataChildren(catalog, root).length > 0;
}

/**
 * Makes a root with a data child refuse this node's new data, which users would not find there, and which could never
 * be pruned. Writes that are stored or synced still apply.
 */
export function dataChildGuard(catalog: StoreCatalog): NodeFeature {
  return {
    attach(store) {
      if (store.parent !== undefined) return;
      const block = { kind: "has-data-child", child: dataChildName(store.type.type) } as const;
      store.gate.set(block.kind, () => {
        const root = catalog.entryOf(store);
        return root !== undefined && hasDataChild(catalog, root) ? block : undefined;
      });
    },
  };
}

function listedDataChildren(catalog: StoreCatalog, { store, row }: Entry): readonly Child[] {
  if (row.parentHash !== undefined || store?.isOpen !== true) return [];
  // A destroyed child frees its name, so a later child may have that name.
  return store.system
    .childrenNamed(dataChildName(row.type))
    .filter((child) => typeOf(child) === row.type && !catalog.isDestroyed(child.genesisHash, row));
}

function typeOf(child: Child): string | undefined {
  if (!childTypes.has(child)) childTypes.set(child, typeInGenesis(child));
  return childTypes.get(child);
}

function typeInGenesis({ genesisBody, genesisSignature }: Child): string | undefined {
  try {
    return typeOfRow(parseOffered({ body: genesisBody, signature: genesisSignature }).ops.storeType).type;
  } catch {
    // No node can open a child whose genesis is invalid, so that is not a data child.
    return undefined;
  }
}

/** Whether nobody has written data to a store. Changes of the members and the empty writes of upgrades do not count. */
export function hasNoData(store: Store): boolean {
  const { local, snapshot } = store.history;
  const { count } = local.summary();
  if (writeCountWhenEmpty.get(store) === count) return true;

  // Encryption adds some bytes even to an empty payload.
  const emptyBytes = cipherOf(store) ? SEALED_EXTRA_BYTES : 0;
  // The log comes in batches of writes. Their order does not matter here.
  for (const step of local.inIdOrder())
    for (const op of step.map((intention) => decodeOps(intention)?.op))
      if (op?.oneofKind === "app" && op.app.payload.length > emptyBytes) return false;
  // A snapshot replaces writes that the log no longer shows, and those may have had data.
  if (snapshot !== undefined) return false;

  writeCountWhenEmpty.set(store, count);
  return true;
}
