/** A store and all stores below it, except destroyed children, whether this node has them or not. */
import type { Store } from "@lattice/kernel";
import type { Hash, Reason } from "@lattice/model";
import { childrenOf } from "../../../stores/children/child-stores.ts";
import { isNamedAsData } from "../../../stores/children/data-child-name.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";

/** Each list has parents before their children. */
export interface Family {
  /** The top comes first. */
  readonly open: readonly OpenPart[];
  /** The stores that are on this node but not open. They may hold anything. */
  readonly closed: readonly { readonly path: string; readonly type: string; readonly problem: Reason }[];
  /** The stores that a parent lists and this node lacks. It does not know what is below them. */
  readonly absent: readonly AbsentPart[];
}

export interface OpenPart {
  /** See `StoreCatalog.pathOf`. Below its root, the data of a team has the path of the team. */
  readonly path: string;
  readonly store: Store;
}

export interface AbsentPart {
  readonly path: string;
  readonly parent: Store;
  readonly genesisHash: Hash;
}

export function familyOf(catalog: StoreCatalog, top: Store): Family {
  const family = {
    open: [] as OpenPart[],
    closed: [] as Family["closed"][number][],
    absent: [] as AbsentPart[],
  };
  const visit = (entry: Entry, path: string): void => {
    const { row, store, problem } = entry;
    if (store === undefined) family.closed.push({ path, type: row.type, problem });
    else family.open.push({ path, store });
    for (const child of childrenOf(entry, catalog)) {
      const { genesisHash } = child;
      if (child.status === "destroyed") continue;
      if (hasBegun(child.entry))
        visit(child.entry!, isNamedAsData(catalog, child.entry!) ? path : child.path);
      else if (store !== undefined) family.absent.push({ path: child.path, parent: store, genesisHash });
    }
  };
  const entry = catalog.entryOf(top);
  if (entry !== undefined) visit(entry, catalog.pathOf(entry));
  return family;
}

/** A row keeps the genesis only while its store waits for its type. */
function hasBegun(entry: Entry | undefined): boolean {
  return entry !== undefined && (entry.store !== undefined || entry.row.genesis === undefined);
}
