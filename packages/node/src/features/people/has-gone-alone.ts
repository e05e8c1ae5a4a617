import type { PubKey } from "@lattice/model";
import type { SystemState } from "@lattice/systemstore";

/** Whether the key has left, or was removed without its person. */
export function hasGoneAlone(system: SystemState, key: PubKey): boolean {
  const change = system.isFormerMember(key) ? system.lastChangeOf(key) : undefined;
  const op = change?.kind === "revocation" ? system.op(change.id)?.op?.op : undefined;
  return op !== undefined && (op.oneofKind !== "revoke" || op.revoke.isOfDevice === true);
}
