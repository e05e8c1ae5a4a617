/** Says whether a store can be copied into a new one, and whether that has worked. */
import { LatticeError } from "@lattice/model";
import { isJsonStoreType } from "@lattice/store";
import type { Store } from "../driver/store.ts";
import { blockError } from "../gate/block-error.ts";

export function jsonContentOf({ type, state }: Store): string | undefined {
  return isJsonStoreType(type) ? type.json.contentOf(state!.tables) : undefined;
}

export function assertCopyable({ type, isOpen, gate, history, state }: Store): void {
  if (type.tracksSeen === true && type.recreate === undefined)
    throw new LatticeError("unimplemented", `a ${type.type} cannot be copied: its type must define recreate`);
  if (!isOpen) throw new LatticeError("unavailable", "the store was closed during the copy: copy it again");
  if (type.recreate === undefined && history.snapshot !== undefined)
    throw new LatticeError(
      "unimplemented",
      `a pruned ${type.type} cannot be copied, because its old writes are gone: its type must define recreate`,
    );
  // The copy must not lack late writes that are only in the log so far.
  state?.endDeferral();
  const block = gate.find("importing") ?? gate.find("rebuilding") ?? gate.find("needs-update");
  if (block !== undefined) throw blockError(block);
}

/** Counts the writes that the type has rejected. A complete copy has none. */
export function rejectedCountIn(copy: Store): number {
  return copy.status().poisonCount + (copy.type.ordering?.refusedCount(copy.state!.tables) ?? 0);
}
