/** Compares the writes that the header of an export names with those of a store. */
import { toTip } from "@lattice/kernel/internal";
import { bytesKey, ID_BYTES, type IntentionId } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { daemon } from "@lattice/proto";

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
