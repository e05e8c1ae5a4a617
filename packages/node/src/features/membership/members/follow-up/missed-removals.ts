/**
 * Finds the removals that have lost their effect by accident, so that `CutFindings` can tell the admins.
 *
 * Say Ben removes Cara on Monday, while he is offline. On Tuesday, Ann removes Ben. Her revocation keeps only those ops
 * of his that she has seen, and *cuts* the rest. So Cara is back, although Ann has meant to keep all that Ben did
 * before Tuesday. The same goes for a role that Ben has lowered.
 */
import type { Store } from "@lattice/kernel";
import { keySourceOf } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, type IntentionId, type PubKey } from "@lattice/model";
import { VoidReason } from "@lattice/systemstore";
import { revocationsIn, timeOf } from "../revocations.ts";

export interface MissedRemoval {
  /** The id of the revocation that is cut. */
  readonly id: IntentionId;
  /** The member that is back, like Cara. */
  readonly member: PubKey;
}

/**
 * The search reads all system ops, so its result is cached. The version changes with those ops. It is undefined if the
 * storage cannot tell, and the entry is then not used.
 */
const cache = new WeakMap<Store, { version: number | undefined; missed: MissedRemoval[] }>();

/**
 * `root` is the store that lists the members. Those whose role has changed since the cut removal are left out, because
 * an admin has then decided about them again.
 */
export function missedRemovals(root: Store): MissedRemoval[] {
  const { system } = root;
  const revocations = revocationsIn(system);
  // The key source is made for encryption. Only its version of the system ops is used here.
  const version = keySourceOf(root).version();
  if (revocations.size === 0) return [];
  const cached = cache.get(root);
  if (version !== undefined && cached?.version === version) return cached.missed;

  const revocationsByMember = Map.groupBy(revocations.values(), ({ member }) => bytesKey(member));
  const missed = [...system.ops()].flatMap(({ id, author, op: { op }, void: voidReason }) => {
    if (op.oneofKind !== "revoke" || voidReason !== VoidReason.cut) return [];
    // A revocation's `untilMs` is the time up to which it was meant to keep its target's ops. So this op was meant to
    // stay if it is dated before that time in each revocation of its author.
    const wasMeantToStay = revocationsByMember
      .get(bytesKey(author))
      ?.every(({ untilMs }) => timeOf(id) < untilMs);
    // `ops` yields views of the storage's buffers, so what the cache keeps is copied.
    const member = op.revoke.member.slice() as PubKey;
    // `op.revoke.role` is the role that the cut revocation would have left. A higher role is a greater number.
    const isBack = system.isMember(member) && system.roleNow(member) > op.revoke.role;
    // Ids sort by time.
    const isUnchangedSince = isBack && compareBytes(system.lastChangeOf(member)!.id, id) < 0;
    return wasMeantToStay && isUnchangedSince ? { id: id.slice() as IntentionId, member } : [];
  });
  cache.set(root, { version, missed });
  return missed;
}
