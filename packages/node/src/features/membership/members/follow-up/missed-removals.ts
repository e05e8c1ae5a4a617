/** Finds the removals that a revocation has cut only because its author had not seen them, so that their members are back. */
import type { Store } from "@lattice/kernel";
import { keySourceOf } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, type IntentionId, type PubKey } from "@lattice/model";
import { VoidReason } from "@lattice/systemstore";
import { revocationsIn, timeOf } from "../revocations.ts";

export interface MissedRemoval {
  readonly id: IntentionId;
  readonly member: PubKey;
}

const found = new WeakMap<Store, { version: number | undefined; missed: MissedRemoval[] }>();

/** It leaves out members whose role has changed since. */
export function missedRemovals(root: Store): MissedRemoval[] {
  const { system } = root;
  const revocations = revocationsIn(system);
  const version = keySourceOf(root).version();
  if (revocations.size === 0) return [];
  if (version !== undefined && found.get(root)?.version === version) return found.get(root)!.missed;
  const byMember = Map.groupBy(revocations.values(), ({ member }) => bytesKey(member));
  const missed = [...system.ops()].flatMap(({ id, author, op: { op }, void: reason }) => {
    if (op.oneofKind !== "revoke" || reason !== VoidReason.cut) return [];
    const member = op.revoke.member.slice() as PubKey;
    const isMeant = byMember.get(bytesKey(author))?.every(({ untilMs }) => timeOf(id) < untilMs) === true;
    const isBack = system.isMember(member) && system.roleNow(member) > op.revoke.role;
    const isLatest = isBack && compareBytes(system.lastChangeOf(member)!.id, id) < 0;
    return isMeant && isLatest ? { id: id.slice() as IntentionId, member } : [];
  });
  found.set(root, { version, missed });
  return missed;
}
