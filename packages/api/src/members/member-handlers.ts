/** Implements the methods of `StoreService` that change roles. */
import { parseRole } from "@lattice/kernel";
import { riskText, type Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { roleName } from "@lattice/systemstore";
import { changeRole, keyOf, type RoleChange } from "./change-role.ts";
import { toReadiness } from "../stores/upgrade-store.ts";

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
      toReply(
        node,
        await changeRole(node, { ...request, force: false }, { role: parseRole(request.role), signal }),
      ),
    revoke: async (request, { signal }) =>
      toReply(node, await changeRole(node, request, { role: undefined, signal })),
    readmit: async ({ store, member, role }) => {
      const opened = node.open(store);
      const key = keyOf(node, opened, { member, purpose: "readmit" });
      const outcome = await node.roles.readmit(opened, key, role === "" ? undefined : parseRole(role));
      return toReply(node, { store: opened, member: key, outcome });
    },
  };
}

function toReply(node: Node, { store, member, outcome }: RoleChange): daemon.RoleReply {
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
