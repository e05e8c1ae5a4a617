/** The boxes of passkeys in the root of an account. Cut ones count too, or a stolen device could lock its person out. */
import type { Store } from "@lattice/kernel";
import { HASH_BYTES } from "@lattice/model";
import { account, weaver } from "@lattice/proto";
import type { SystemState } from "@lattice/systemstore";
import { ACCOUNT_TIMESTAMP } from "../people/account-timestamp.ts";
import { isClaimed } from "./passkey-box.ts";

/** HPKE's key, the entropy and the tag. */
const SEALED_BYTES = 32 + 16 + 16;

/** Anybody can ask, so only the first request after a change may search the ops. */
const found = new WeakMap<SystemState, { version: number | undefined; boxes: account.PasskeyBox[] }>();

export async function writeBox(root: Store, passkeyBox: account.PasskeyBox): Promise<void> {
  const bytes = account.AccountOp.toBinary(account.AccountOp.create({ passkeyBox }));
  await root.submitNote({ ...weaver.SystemOp.fromBinary(bytes), schema: 1 });
}

export function claimedBoxes(root: Store, claim: Uint8Array): Uint8Array[] {
  if (claim.length !== HASH_BYTES) return [];
  return passkeyBoxes(root)
    .filter((box) => isClaimed(box, claim))
    .map(({ sealed }) => sealed);
}

export function passkeyBoxes({ system, history }: Store): readonly account.PasskeyBox[] {
  if (history.genesis.intention.timestamp !== ACCOUNT_TIMESTAMP) return [];
  const version = system.opsVersion();
  if (version === undefined || found.get(system)?.version !== version)
    found.set(system, { version, boxes: [...system.ops()].flatMap(({ op }) => boxIn(op) ?? []) });
  return found.get(system)!.boxes;
}

function boxIn(op: weaver.SystemOp): account.PasskeyBox | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  try {
    const { passkeyBox } = account.AccountOp.fromBinary(weaver.SystemOp.toBinary(op));
    return passkeyBox?.sealed.length === SEALED_BYTES ? passkeyBox : undefined;
  } catch {
    // It is an op of another kind, or malformed.
    return undefined;
  }
}
