/** Recognizes the system ops of encrypted stores. To the table of members, they are of an unknown kind. */
import type { Store } from "@lattice/kernel";
import { cipherOf, isByAdmin } from "@lattice/kernel/internal";
import type { IntentionId } from "@lattice/model";
import { keepers, keys, weaver } from "@lattice/proto";
import { CircleOp } from "@lattice/proto/circle";

export function isKeyOp(op: weaver.SystemOp): boolean {
  return readAs(keys.KeyOp, op)?.key !== undefined;
}

export function isCircleOp(op: weaver.SystemOp): boolean {
  return (readAs(CircleOp, op)?.sealedNote.length ?? 0) > 0;
}

export function keeperChangeIn(op: weaver.SystemOp): keepers.SetKeeper | undefined {
  return readAs(keepers.KeeperOp, op)?.setKeeper;
}

/** Whether a write adds or removes a keeper, and its author had the right to. */
export function isKeeperChange(store: Store, id: IntentionId): boolean {
  if (store.parent !== undefined || cipherOf(store) === undefined) return false;
  const row = store.system.op(id);
  const author = store.history.local.get(id)?.intention.author;
  if (row?.op === undefined || author === undefined || keeperChangeIn(row.op) === undefined) return false;
  return isByAdmin(store, { id, author });
}

function readAs<View>(view: { fromBinary(bytes: Uint8Array): View }, op: weaver.SystemOp): View | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  try {
    return view.fromBinary(weaver.SystemOp.toBinary(op));
  } catch {
    // It is malformed.
    return undefined;
  }
}
