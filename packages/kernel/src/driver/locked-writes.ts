/** Finds the writes of an encrypted store whose keys this node lacked, and gives them their effect once it has the keys. */
import type { Intention, IntentionId } from "@lattice/model";
import type { Sealable } from "../base/cipher.ts";
import { POISON_TABLE } from "../base/tables.ts";
import { decodeOps } from "../state/decode-ops.ts";
import { PoisonReason } from "../state/poison-reasons.ts";
import type { Store } from "./store.ts";

const DECODER = new TextDecoder();

export function* lockedWrites({ replica: { projection, log } }: Store): Iterable<Intention> {
  if (projection.poisonCount() === projection.cutCount()) return;
  for (const [id, reason] of projection.rows(POISON_TABLE, undefined, Infinity)) {
    const record = DECODER.decode(reason) === PoisonReason.locked ? log.get(id as IntentionId) : undefined;
    if (record !== undefined) yield record.intention;
  }
}

/** Whether the key of a locked write has come since. */
export function hasKeyNow({ type }: Store, write: Intention): boolean {
  const { cipher }: Sealable = type;
  const op = decodeOps(write)?.op;
  return op?.oneofKind === "app" && cipher?.isLocked(op.app.payload) === false;
}

/** To be called after opening, and when the root has new keys. Resolves with whether a rebuild has begun. */
export async function unlock(store: Store): Promise<boolean> {
  // The rebuild would give up the results that are kept from changed code. The next opening unlocks the writes.
  if (store.gate.find("needs-update")?.cause === "changed-code") return false;
  if (!Iterator.from(lockedWrites(store)).some((write) => hasKeyNow(store, write))) return false;
  // Later writes may depend on an earlier one, so it cannot be applied out of turn.
  await store.reproject();
  return true;
}
