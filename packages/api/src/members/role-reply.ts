/** The messages about a change of a role. */
import type { Store } from "@lattice/kernel";
import type { PubKey } from "@lattice/model";
import { riskText, type RoleOutcome, type StoreCut } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { roleName } from "@lattice/systemstore";
import { memberLabel } from "./find-member.ts";

export function toRoleReply(
  { system: members }: Store,
  member: PubKey,
  outcome: RoleOutcome,
): WithReasons<daemon.RoleReply> {
  const { from, to, cut, atRisk = [], devices, warnings = [] } = outcome;
  return {
    peer: member,
    name: members.personName(member),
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
    devices: members.hasPeople()
      ? devices.map((key) => memberLabel({ key, name: members.memberName(key) }))
      : [],
    warnings: [...warnings],
    atRisk: atRisk.map(riskText),
  };
}

export function toStoreCut(cut: StoreCut): daemon.StoreCut {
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
