/** Implements the methods of `StoreService` that change roles. */
import { parseRole } from "@lattice/kernel";
import { riskText, type Node, type StoreCut } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { roleName } from "@lattice/systemstore";
import { changeRole, keepWrites, keyOf, type RoleChange } from "./change-role.ts";
import { handOver, revokeDevice } from "./devices.ts";
import { memberLabel } from "./find-member.ts";
import { toReadiness } from "../stores/upgrade-store.ts";

type Reply = WithReasons<daemon.RoleReply>;

export interface MemberHandlers {
  readonly setRole: (request: daemon.RoleRequest, options: { signal: AbortSignal }) => Promise<Reply>;
  readonly revoke: (request: daemon.RevokeRequest, options: { signal: AbortSignal }) => Promise<Reply>;
  readonly revokeDevice: (
    request: daemon.RevokeDeviceRequest,
    options: { signal: AbortSignal },
  ) => Promise<Reply>;
  readonly handOver: (request: daemon.HandOverRequest) => Promise<Reply>;
  readonly keepWrites: (request: daemon.KeepWritesRequest) => Promise<daemon.KeepWritesReply>;
  readonly readmit: (request: daemon.ReadmitRequest) => Promise<Reply>;
}

export function memberHandlers(node: Node): MemberHandlers {
  return {
    setRole: async (request, { signal }) =>
      toRoleReply(
        node,
        await changeRole(node, { ...request, force: false }, { role: parseRole(request.role), signal }),
      ),
    revoke: async (request, { signal }) =>
      toRoleReply(node, await changeRole(node, request, { role: undefined, signal })),
    revokeDevice: async (request, { signal }) =>
      toRoleReply(node, await revokeDevice(node, request, signal), { isOfDevice: true }),
    handOver: async (request) => toRoleReply(node, await handOver(node, request)),
    keepWrites: async (request) => {
      const { store, name, kept } = await keepWrites(node, request);
      return {
        name,
        stores: kept.stores.map((each) =>
          toStoreCut({ ...each, elsewhereCount: 0, onlyMemberCount: 0, finalCount: 0 }),
        ),
        raisesLevel: kept.raisesLevel,
        outdated: kept.outdated.map((each) => ({
          ...toReadiness(node.membersOf(store), each),
          name: node.labelOf(store, each.peer),
        })),
      };
    },
    readmit: async ({ store, member, role }) => {
      const opened = node.open(store);
      const key = keyOf(node, opened, { member, purpose: "readmit" });
      const outcome = await node.roles.readmit(opened, key, role === "" ? undefined : parseRole(role));
      return toRoleReply(node, { store: opened, member: key, outcome });
    },
  };
}

export function toRoleReply(
  node: Node,
  { store, member, outcome }: RoleChange,
  { isOfDevice = false } = {},
): Reply {
  const { from, to, cut, raisesFence, outdated, atRisk = [], devices, warnings = [] } = outcome;
  const members = node.membersOf(store);
  return {
    peer: member,
    name: isOfDevice ? members.memberName(member) : members.personName(member),
    roleFrom: roleName(from),
    roleTo: roleName(to),
    cuts: (cut?.stores ?? []).map(toStoreCut),
    uncutChildren: [...(cut?.uncutChildren ?? [])],
    admitted: (cut?.admitted ?? []).map(({ key, name, role, isCut }) => ({
      peer: key,
      name,
      role: roleName(role),
      cut: isCut,
    })),
    openInviteCount: cut?.openInviteCount ?? 0,
    raisesFence,
    devices: members.hasPeople()
      ? devices.map((key) => memberLabel({ key, name: members.memberName(key) }))
      : [],
    warnings: [...warnings],
    atRisk: atRisk.map(riskText),
    outdated: outdated.map((each) => toReadiness(members, each)),
  };
}

function toStoreCut(cut: StoreCut): daemon.StoreCut {
  return {
    storeId: cut.store.id,
    name: cut.name,
    keptCount: BigInt(cut.keptCount),
    cutCount: BigInt(cut.cutCount),
    elsewhereCount: BigInt(cut.elsewhereCount),
    onlyMemberCount: BigInt(cut.onlyMemberCount),
    ...(cut.finalCount > 0 && { finalCount: BigInt(cut.finalCount) }),
  };
}
