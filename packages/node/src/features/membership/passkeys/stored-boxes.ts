/**
 * Stores the recovery phrase in a user's account, encrypted for a passkey, and finds it again when a new device signs
 * in with that passkey (accounts.md). Each such encrypted copy is a *box*.
 *
 * A box is a system op of a kind that the table of members does not know. Unlike the account's other records, the op
 * has no further encryption. A *keeper*, a server with a copy, must find it for a device that signs in.
 *
 * A box counts even if its author was removed as of an earlier time. Otherwise a thief with Ann's laptop could remove
 * the phone that has written her box, and lock her out.
 *
 * A device that signs in shows a *claim*, which is a hash of its passkey's secret. Only a box of that passkey fits it.
 */
import type { Store } from "@lattice/kernel";
import { HASH_BYTES } from "@lattice/model";
import { account, weaver } from "@lattice/proto";
import type { SystemState } from "@lattice/systemstore";
import { ACCOUNT_TIMESTAMP } from "../people/account-timestamp.ts";
import { isClaimed } from "./passkey-box.ts";

/**
 * The encrypted phrase in a box consists of HPKE's ephemeral public key, the phrase's entropy, and the authentication
 * tag.
 */
const SEALED_BYTES = 32 + 16 + 16;

/** Anybody can ask a keeper for a box, so only the first request after a change searches the ops. */
const cache = new WeakMap<SystemState, { version: number | undefined; boxes: account.PasskeyBox[] }>();

export async function writeBox(root: Store, passkeyBox: account.PasskeyBox): Promise<void> {
  const bytes = account.AccountOp.toBinary(account.AccountOp.create({ passkeyBox }));
  // Read as a `SystemOp`, the box is an unknown field, which protobuf keeps. `submitNote` writes an op with such fields
  // as it is, so the caller must set the format's version, which is 1 for all system ops.
  await root.submitNote({ ...weaver.SystemOp.fromBinary(bytes), schema: 1 });
}

/** Returns the encrypted phrase of each box that was made for this claim. The claim may come from a stranger. */
export function claimedBoxes(root: Store, claim: Uint8Array): Uint8Array[] {
  if (claim.length !== HASH_BYTES) return [];
  return passkeyBoxes(root)
    .filter((box) => isClaimed(box, claim))
    .map(({ sealed }) => sealed);
}

/** All boxes in a store. Only the root of an account has any. */
export function passkeyBoxes({ system, history }: Store): readonly account.PasskeyBox[] {
  // The genesis of an account has a fixed timestamp, by which it is recognized.
  const isAccount = history.genesis.intention.timestamp === ACCOUNT_TIMESTAMP;
  if (!isAccount) return [];

  // The version is undefined if the storage cannot tell whether the ops have changed.
  const version = system.opsVersion();
  const cached = cache.get(system);
  if (version !== undefined && cached?.version === version) return cached.boxes;
  const boxes = [...system.ops()].flatMap(({ op }) => boxIn(op) ?? []);
  cache.set(system, { version, boxes });
  return boxes;
}

function boxIn(op: weaver.SystemOp): account.PasskeyBox | undefined {
  // An op of a known kind is not a box. Any other is encoded again, to read its unknown fields as an `AccountOp`.
  if (op.op.oneofKind !== undefined) return undefined;
  try {
    const { passkeyBox } = account.AccountOp.fromBinary(weaver.SystemOp.toBinary(op));
    // Any device can write a box, so a box of another size is ignored, and never handed out.
    return passkeyBox?.sealed.length === SEALED_BYTES ? passkeyBox : undefined;
  } catch {
    // The op is malformed, or of another unknown kind.
    return undefined;
  }
}
