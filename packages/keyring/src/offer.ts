/** A key op in the root's log. Core. */
import { readU64be, type IntentionId, type PubKey } from "@lattice/model";
import type { keys, weaver } from "@lattice/proto";
import type { SystemOpAt } from "@lattice/systemstore";
import { keyIn } from "./key-op.ts";
import { KEY_BYTES } from "./limits.ts";

/** Any member can write large ones, so only their small fields stay in memory. */
export interface Offer {
  readonly opId: IntentionId;
  readonly author: PubKey;
  readonly keyId: Uint8Array;
  readonly basis: Uint8Array;
  /** From level 4 on: it has no wraps for invites that expire at this time or before. */
  readonly cutoffMs: number | undefined;
  read(): keys.Key;
}

/** Undefined if the op is of another kind, or malformed. `find` must return it for as long as the offer is used. */
export function offerIn(at: SystemOpAt, find: (id: IntentionId) => weaver.SystemOp): Offer | undefined {
  const key = keyIn(at.op);
  if (key?.id.length !== KEY_BYTES || ![KEY_BYTES, KEY_BYTES + 8].includes(key.basis.length))
    return undefined;
  const cutoffMs = key.basis.length > KEY_BYTES ? Number(readU64be(key.basis, KEY_BYTES)) : undefined;
  const [opId, author, keyId, basis] = [at.id, at.author, key.id, key.basis.subarray(0, KEY_BYTES)].map(
    (bytes) => new Uint8Array(bytes),
  );
  return toOffer(
    { opId: opId as IntentionId, author: author as PubKey, keyId: keyId!, basis: basis!, cutoffMs },
    find,
  );
}

/** The closure must not reach the op. */
function toOffer(fields: Omit<Offer, "read">, find: (id: IntentionId) => weaver.SystemOp): Offer {
  return { ...fields, read: () => keyIn(find(fields.opId))! };
}
