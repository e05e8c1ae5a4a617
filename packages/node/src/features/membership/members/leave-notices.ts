/**
 * Records that a reader has left a team, on behalf of that reader (weaver.md §7).
 *
 * A member leaves with a *step down*: the op with which a key gives up its own role. In a store of an early release, a
 * reader cannot write any op. So it signs a *notice*, and sends it in its sessions. This node checks the signature, and
 * writes the step down. `root` is the team's top store, which lists the members.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, SIGNATURE_BYTES, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { checkShape, type SessionExtension, type SessionPort } from "@lattice/sync";
import { revocationName, Role, verifyNotice } from "@lattice/systemstore";
import type { Logged } from "../../../error-log.ts";
import { includesBytes } from "./key-checks.ts";

export function receiveLeaveNotices(
  { store, peer }: Pick<SessionPort, "store" | "peer">,
  logged: Logged,
): SessionExtension {
  const leave = (notice: sync.Leave): void => {
    checkShape("leave", notice.signature.length === SIGNATURE_BYTES);
    writeNotice(store, peer, notice).catch(logged("record that a reader has left"));
  };
  return { receive: { leave } };
}

/**
 * The reader repeats its notice until it is out. So duplicates are ignored, and a failure or a skipped notice does no
 * harm.
 */
async function writeNotice(root: Store, member: PubKey, { nonce, signature }: sync.Leave): Promise<void> {
  const stepDown = { member, role: Role.UNSPECIFIED, nonce, signature };
  if (root.parent !== undefined || !root.roster.can(member, "read")) return;
  if (!verifyNotice(stepDown, root.genesisHash) || hasStepDown(root, member, nonce)) return;
  // `check` returns a block if this node may not write unasked now.
  if (root.gate.check("automatic-write")) return;
  await root.submitSystem({ oneofKind: "stepDown", stepDown });
}

/**
 * Whether the log has the member's step down with this nonce, even if that is *void*, or without effect, because no
 * other owner was left.
 */
export function hasStepDown({ system, roster }: Store, member: PubKey, nonce: Uint8Array): boolean {
  const name = revocationName(member, nonce);
  if (includesBytes(system.standingOf(member)?.revocations ?? [], name)) return true;

  // `standingOf` lists only the steps down that count. A void one leaves its author an owner.
  if (!roster.can(member, "own")) return false;
  for (const { author, op: systemOp } of system.ops()) {
    const { op } = systemOp;
    if (op.oneofKind === "stepDown" && equalBytes(author, member) && equalBytes(op.stepDown.nonce, nonce))
      return true;
  }
  return false;
}
