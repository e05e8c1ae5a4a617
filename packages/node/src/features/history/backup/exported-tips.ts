/** Compares the writes that the header of an export names with those of a store. */
import { toTip } from "@lattice/kernel/internal";
import { bytesKey, ID_BYTES, sha256, type Hash, type IntentionId } from "@lattice/model";
import { parseGenesis, verifyGenesis, type Store } from "@lattice/kernel";
import type { daemon } from "@lattice/proto";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";

/** Whether this node has all writes of an export. Nobody misses those of destroyed children. */
export function holdsExport(catalog: StoreCatalog, { stores }: daemon.ExportHeader): boolean {
  const destroyed = new Set<string>();
  // Parents come before their children.
  return stores.every(({ genesis, genesisSignature: signature, tips }) => {
    const hash = sha256(genesis);
    const parentHash = parseGenesis(verifyGenesis({ body: genesis, signature }, hash)).parent as Hash;
    const parent = catalog.byGenesis(parentHash);
    if (parent ? catalog.isDestroyed(hash, parent.row) : destroyed.has(bytesKey(parentHash))) {
      destroyed.add(bytesKey(hash));
      return true;
    }
    const store = catalog.byGenesis(hash)?.store;
    return store !== undefined && holdsAll(store, tips);
  });
}

/** Whether each of the writes is in the store's log, or covered by its snapshot. */
export function holdsAll({ history }: Store, tips: readonly daemon.ExportedTip[]): boolean {
  return tips.every((tip) => tip.id.length === ID_BYTES && history.holds(toTip(tip)));
}

/** Whether the store has the writes of the earlier export that this one continues. A full export needs none. */
export function holdsBase(store: Store | undefined, { base, window }: daemon.ExportedStore): boolean {
  const numbered = new Map(window?.base.map((tip) => [bytesKey(tip.id), tip]));
  return base.every((id) => {
    if (store === undefined || id.length !== ID_BYTES) return false;
    const tip = numbered.get(bytesKey(id));
    return tip === undefined ? store.history.has(id as IntentionId) : holdsAll(store, [tip]);
  });
}
