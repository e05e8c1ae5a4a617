/** Implements the methods of `StoreService` that change roles. */
import { LatticeError, type PubKey } from "@lattice/model";
import { parseRole, type Store } from "@lattice/kernel";
import { riskText, type Node, type RoleOutcome } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { Role, roleName } from "@lattice/systemstore";
import { findMember } from "./find-member.ts";
import { toReadiness } from "./upgrade-store.ts";

export interface MemberHandlers {
  readonly setRole: (
    request: daemon.RoleRequest,
    options: { signal: AbortSignal },
  ) => Promise<daemon.RoleReply>;
  readonly revoke: (
    request: daemon.RevokeRequest,
    options: { signal: AbortSignal },
  ) => Promise<daemon.RoleReply>;
  readonly readmit: (request: daemon.ReadmitRequest) => Promise<daemon.RoleReply>;
}

export function memberHandlers(node: Node): MemberHandlers {
  return {
    setRole: async (request, { signal }) =>
      change(node, { ...request, force: false }, { role: parseRole(request.role), signal }),
    revoke: (request, { signal }) => change(node, request, { role: Role.UNSPECIFIED, signal }),
    readmit: async ({ store, member, role }) => {
      const opened = node.open(store);
      const key = keyOf(node, opened, { member, purpose: "readmit" });
      const outcome = await node.roles.readmit(opened, key, role === "" ? undefined : parseRole(role));
      return toReply(node, opened, { member: key, outcome });
    },
  };
}

async function change(
  node: Node,
  request: daemon.RevokeRequest,
  { role, signal }: { role: Role; signal: AbortSignal },
): Promise<daemon.RoleReply> {
  await node.noticeClock();
  const store = node.open(request.store);
  const member = keyOf(node, store, {
    ...request,
    purpose: role === Role.UNSPECIFIED ? "revoke" : "change the role of",
  });
  if (role !== Role.UNSPECIFIED && node.membersOf(store).isFormerMember(member))
    throw new LatticeError(
      "failed-precondition",
      `${request.member} is no longer a member: use "peer readmit"`,
    );
  const { keepAdmitted: keepsAdmitted, dryRun: isDryRun, force } = request;
  const wish = { member, sinceMs: Number(request.sinceMs) || undefined, keepsAdmitted, isDryRun };
  const outcome = await (role === Role.UNSPECIFIED
    ? node.roles.remove(store, { ...wish, force, signal })
    : node.roles.change(store, { ...wish, role }));
  return toReply(node, store, { member, outcome });
}

/** A name means a former member only if no present one has it, and the other way round for a readmission. */
function keyOf(node: Node, store: Store, { member, purpose }: { member: string; purpose: string }): PubKey {
  const system = node.membersOf(store);
  const [present, former] = [system.members(), system.formerMembers()];
  const [first, second] = purpose === "readmit" ? [former, present] : [present, former];
  const isTaken = first.some(({ name }) => name === member);
  return findMember(member, [...first, ...second.filter(({ name }) => !isTaken || name !== member)], purpose)
    .key;
}

function toReply(
  node: Node,
  store: Store,
  { member, outcome }: { member: PubKey; outcome: RoleOutcome },
): daemon.RoleReply {
  const { from, to, cut, raisesFence, outdated, atRisk = [] } = outcome;
  const members = node.membersOf(store);
  return {
    peer: member,
    name: members.memberName(member),
    roleFrom: roleName(from),
    roleTo: roleName(to),
    cuts: (cut?.stores ?? []).map((each) => ({
      storeId: each.store.id,
      name: each.name,
      keptCount: BigInt(each.keptCount),
      cutCount: BigInt(each.cutCount),
      elsewhereCount: BigInt(each.elsewhereCount),
      onlyMemberCount: BigInt(each.onlyMemberCount),
    })),
    uncutChildren: [...(cut?.uncutChildren ?? [])],
    admitted: (cut?.admitted ?? []).map(({ key, name, role, isCut }) => ({
      peer: key,
      name,
      role: roleName(role),
      cut: isCut,
    })),
    openInviteCount: cut?.openInviteCount ?? 0,
    raisesFence,
    atRisk: atRisk.map(riskText),
    outdated: outdated.map((each) => toReadiness(members, each)),
  };
}
