/** Lists the stores directly below a store, whether this node holds them or not. */
import { storeIdOf, type Hash, type StoreId } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { weaver } from "@lattice/proto";
import { type Entry, type StoreCatalog } from "../store-catalog.ts";

export type LifecycleStatus = "active" | "archived" | "destroyed";

export interface ChildStore {
  readonly id: StoreId;
  readonly genesisHash: Hash;
  /** If this node does not hold it, the name that it was created with. */
  readonly name: string;
  readonly path: string;
  /** Its own status, without regard to the stores above it. */
  readonly status: LifecycleStatus;
  readonly entry: Entry | undefined;
}

/** The children that the parent lists, and those that only this node has. */
export function childrenOf(parent: Entry, catalog: StoreCatalog): ChildStore[] {
  const listed = parent.store?.system.children() ?? [];
  const held = catalog.directlyBelow(parent);
  // Most stores have none, and each wait for copies walks the whole family.
  if (listed.length + held.length === 0) return [];
  const members = catalog.rootAbove(parent.row)?.store?.system;
  const above = catalog.pathOf(parent);
  const childOf = (hash: Hash, name: string, entry?: Entry): ChildStore => {
    const id = storeIdOf(hash);
    const status = statusOf(members?.hasLevelOps() === true ? members.statusOf(hash)?.status : undefined);
    return { id, genesisHash: hash, name, path: `${above}/${name || shortForm(id)}`, status, entry };
  };
  const absent = listed.filter(({ genesisHash }) => catalog.byGenesis(genesisHash) === undefined);
  return [
    ...held
      .filter(({ row }) => catalog.isDraft(row.id) === catalog.isDraft(parent.row.id))
      .map((entry) => childOf(entry.row.genesisHash, catalog.nameOf(entry), entry)),
    ...absent.map(({ genesisHash, alias }) => childOf(genesisHash, alias)),
  ];
}

function statusOf(status: weaver.Status | undefined): LifecycleStatus {
  if (status === weaver.Status.DESTROYED) return "destroyed";
  return status === weaver.Status.ARCHIVED ? "archived" : "active";
}
