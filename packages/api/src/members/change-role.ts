/** Changes the role of a member that a request names. Pages do that too; see `internal.ts`. */
import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason, type PubKey } from "@lattice/model";
import type { Node, RoleOutcome } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { Role } from "@lattice/systemstore";
import { findMember } from "./find-member.ts";

export interface RoleChange {
  readonly store: Store;
  readonly member: PubKey;
  readonly outcome: RoleOutcome;
}

/** Without a role, removes the member. */
export async function changeRole(
  node: Node,
  request: daemon.RevokeRequest,
  { role = Role.UNSPECIFIED, signal }: { role: Role | undefined; signal: AbortSignal },
): Promise<RoleChange> {
  await node.noticeClock();
  const store = node.open(request.store);
  const member = keyOf(node, store, {
    ...request,
    purpose: role === Role.UNSPECIFIED ? "revoke" : "change the role of",
  });
  if (role !== Role.UNSPECIFIED && node.membersOf(store).isFormerMember(member))
    throw new LatticeError(
      "failed-precondition",
      reason`${request.member} is no longer a member: ${advice("readmit", "readmit it")}`,
    );
  const { keepAdmitted: keepsAdmitted, dryRun: isDryRun, force } = request;
  const roleRequest = { member, sinceMs: Number(request.sinceMs) || undefined, keepsAdmitted, isDryRun };
  const outcome = await (role === Role.UNSPECIFIED
    ? node.roles.remove(store, { ...roleRequest, force, signal })
    : node.roles.change(store, { ...roleRequest, role }));
  return { store, member, outcome };
}

/** A name means a former member only if no present one has it, and the other way round for a readmission. */
export function keyOf(
  node: Node,
  store: Store,
  { member, purpose }: { member: string; purpose: string },
): PubKey {
  const system = node.membersOf(store);
  const [present, former] = [system.members(), system.formerMembers()];
  const [first, second] = purpose === "readmit" ? [former, present] : [present, former];
  const isTaken = first.some(({ name }) => name === member);
  return findMember(member, [...first, ...second.filter(({ name }) => !isTaken || name !== member)], purpose)
    .key;
}
