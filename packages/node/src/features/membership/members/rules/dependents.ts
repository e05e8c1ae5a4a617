/**
 * Finds out who else loses their role when a member is removed as of an earlier time, so that the user can be warned,
 * or can keep them (people.md §5). The revoked keys are the *targets*, and the keys that have their role from those are
 * *dependents*. Core.
 *
 * Say Ben admits Cara on Tuesday, and Cara admits Dan. If Ben is removed as of Monday, Cara's admission is *cut*: it
 * has no effect. So she loses her role, and Dan loses his too.
 *
 * A *grant* is an op that gives a key a role. A *person* is a group of keys: devices, invites and recovery keys.
 */
import { bytesKey, compareBytes, equalBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { Role } from "@lattice/systemstore";
import { devicesAndRecoveryKeys } from "../../people/grants.ts";
import { grantsOf, isSamePerson, type Grant } from "../key-checks.ts";
import type { RevocationPlan } from "./revocation-plan.ts";

export interface Dependent {
  readonly key: PubKey;
  /** Whether it loses its role, unless it is admitted again. */
  readonly isCut: boolean;
  /** Whether its role comes from the targets, like Cara's. Otherwise it comes from another dependent, like Dan's. */
  readonly isDirect: boolean;
}

/**
 * Lists devices and recovery keys, the oldest of a person first. A key may revoke only the later grants of its person,
 * so new grants in this order do not change who may revoke whom.
 */
export function dependentsOf(plan: RevocationPlan): Dependent[] {
  const { system, roster } = plan.root;
  const oneKeyByPerson = new Map(system.allKeys().map((key) => [bytesKey(system.personOf(key)), key]));
  const others = [...oneKeyByPerson.values()]
    .flatMap((key) => devicesAndRecoveryKeys(system, key))
    .filter((key) => roster.can(key, "read") && !plan.isTarget(key))
    .map((key) => ({ key, origins: grantsBehindRole(plan, key).map((grant) => originOf(plan, key, grant)) }));

  // An admission counts only under an earlier grant of its author, so admitting Cara again would not save Dan. The loss
  // spreads until a pass finds no further key.
  const lost = new Set<string>();
  const isLost = (grant: Grant): boolean => plan.cuts(grant) || lost.has(bytesKey(grant.by));
  let lostCount: number;
  do {
    lostCount = lost.size;
    for (const { key, origins } of others) if (origins.every(isLost)) lost.add(bytesKey(key));
  } while (lost.size > lostCount);

  return others.flatMap(({ key, origins }) => {
    const isDirect = origins.every(({ by }) => plan.isTarget(by));
    const isCut = lost.has(bytesKey(key));
    return isDirect || isCut ? { key, isCut, isDirect } : [];
  });
}

/**
 * The grants that give a key its present role, or would once the revocations that are cut have no effect. The key keeps
 * that role if any of them survives.
 */
export function grantsBehindRole(plan: RevocationPlan, key: PubKey): Grant[] {
  const { roster } = plan.root;
  const role = roster.roleOf(key);
  // A revocation lowers a grant to `each.role`, and `top` is the highest role that it takes away.
  const leavesRole = (each: weaver.Revocation): boolean =>
    role <= each.role || role > each.top || plan.cuts(each);
  return roster.grantsOf(key).filter(({ revocations }) => revocations.every(leavesRole));
}

/**
 * Follows a grant up through invites and the keys of its own person, to the grant that a target or another person has
 * made. If Cara has joined with Ben's invite and then added her phone, the phone's origin is Ben's grant to the invite.
 * Ids sort by time, and each step goes to an earlier grant, so this ends.
 */
function originOf(plan: RevocationPlan, key: PubKey, grant: Grant): Grant {
  const { system } = plan.root;
  const by = grant.by as PubKey;
  // A *ticket* is an invite. It only passes on the role that its maker has given it.
  const isPassedOn = !equalBytes(by, key) && (system.isTicket(by) || isSamePerson(system, by, key));
  const above = isPassedOn && !plan.isTarget(by) ? admissionOfAuthor(plan, grant) : undefined;
  return above === undefined || compareBytes(above.id, grant.id) >= 0 ? grant : originOf(plan, by, above);
}

/**
 * The grant that had brought the author of `op` in when it wrote that: its oldest one that had not ended by then. That
 * is a readmission if the author was out before, but never a promotion.
 */
function admissionOfAuthor(plan: RevocationPlan, op: Grant): Grant | undefined {
  const grants = grantsOf(plan.root.system, op.by as PubKey);
  const isEarlierRemoval = (each: weaver.Revocation): boolean =>
    each.role === Role.UNSPECIFIED && compareBytes(each.id, op.id) < 0 && !plan.cuts(each);
  return grants.find(({ revocations }) => !revocations.some(isEarlierRemoval)) ?? grants[0];
}
