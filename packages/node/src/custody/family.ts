/** A store and all stores below it that are not destroyed, whether this node has them or not. */
import type { Offered, Store } from "@lattice/kernel";
import { formatStoreId, storeIdOf, type Hash } from "@lattice/model";
import type { Entry, StoreCatalog } from "../store-catalog.ts";

/** Each list has parents before their children. */
export interface Family {
  /** The top comes first. */
  readonly open: readonly OpenPart[];
  /** They have failed, and may hold anything. */
  readonly closed: readonly { readonly path: string; readonly problem: string }[];
  /** This node has nothing of them, and does not know what is below them. */
  readonly absent: readonly AbsentPart[];
}

export interface OpenPart {
  /** See `StoreCatalog.pathOf`. */
  readonly path: string;
  readonly store: Store;
}

export interface AbsentPart {
  readonly path: string;
  readonly parent: Store;
  readonly genesisHash: Hash;
  readonly genesis: Offered;
}

export function familyOf(catalog: StoreCatalog, top: Store): Family {
  const family = {
    open: [] as OpenPart[],
    closed: [] as Family["closed"][number][],
    absent: [] as AbsentPart[],
  };
  const visit = (entry: Entry): void => {
    const { row, store, problem } = entry;
    const path = catalog.pathOf(entry);
    const isKept = (hash: Hash): boolean => !catalog.isDestroyed(hash, row);
    if (store === undefined) family.closed.push({ path, problem });
    else family.open.push({ path, store });
    for (const { alias, genesisHash, genesisBody, genesisSignature } of store?.system.children() ?? []) {
      if (hasBegun(catalog.byGenesis(genesisHash)) || !isKept(genesisHash)) continue;
      const name = alias || formatStoreId(storeIdOf(genesisHash)).slice(0, 8);
      const genesis = { body: genesisBody, signature: genesisSignature };
      family.absent.push({ path: `${path}/${name}`, parent: store!, genesisHash, genesis });
    }
    for (const child of catalog.directlyBelow(entry))
      if (hasBegun(child) && isKept(child.row.genesisHash)) visit(child);
  };
  const entry = catalog.entryOf(top);
  if (entry !== undefined) visit(entry);
  return family;
}

/** A row keeps the genesis only while its store waits for its type. */
function hasBegun(entry: Entry | undefined): boolean {
  return entry !== undefined && (entry.store !== undefined || entry.row.genesis === undefined);
}
