/** Makes a person the only owner. */
import { equalBytes, LatticeError, type PubKey, type Random } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { KeyKind, Role } from "@lattice/systemstore";
import type { Actor } from "../people/actor.ts";
import { isUnconfirmed, presentKeys } from "../people/grants.ts";
import { closingSteps } from "../people/closings.ts";
import type { Revoker } from "./revoker.ts";
import {
  devicesAmong,
  grantRole,
  isOwnPerson,
  roleOfPerson,
  stepDownAs,
  type Acting,
  type RoleOutcome,
} from "./role-steps.ts";

/** All other owners become admins, so that it outranks them. */
export async function handOver(
  root: Store,
  request: Pick<Acting, "member" | "actor" | "isDryRun" | "isSynced">,
  { revoker, random }: { revoker: Revoker; random: Random },
): Promise<RoleOutcome> {
  const { system, roster } = root;
  const { member, actor, isDryRun, isSynced } = request;
  const from = roleOfPerson(root, member);
  if (from === Role.UNSPECIFIED || isOwnPerson(root, member))
    throw new LatticeError("invalid-argument", "first place can go only to another person that is a member");
  const heirs = presentKeys(system, member);
  const unconfirmed = heirs.find((key) => isUnconfirmed(system, key));
  if (unconfirmed !== undefined)
    throw new LatticeError(
      "failed-precondition",
      `${system.memberName(unconfirmed) || "a device"} cannot become an owner yet: wait until the device that has added it has synced, or remove it`,
    );
  const isRival = (key: PubKey): boolean =>
    roster.can(key, "own") &&
    system.kindOf(key) !== KeyKind.INVITE &&
    ![actor.key, ...heirs].some((each) => equalBytes(each, key));
  const findTargets = () => system.allKeys().filter(isRival);
  const lowering = { actor, targets: findTargets(), findTargets, role: Role.ADMIN, isSynced };
  const granting = { actor, role: Role.OWNER };
  const promoted = heirs.filter((key) => !roster.can(key, "own"));
  await grantRole(root, promoted, { ...granting, isDryRun: true });
  const revoked = await revoker.revoke(root, { ...lowering, isDryRun: true });
  const devices = devicesAmong(root, [...promoted, ...lowering.targets, actor.key]);
  const warnings = [
    "modified software can undo this with the key or the phrase that has created the store: if that is in hostile hands, copy the store",
  ];
  if (isDryRun !== true) {
    await grantRole(root, promoted, granting);
    await revoker.revoke(root, lowering);
    await closeOwnerInvites(root, actor, random);
    await stepDownAs(root, actor, { role: Role.ADMIN, random });
  }
  return { ...revoked, from, to: Role.OWNER, devices, warnings };
}

/** A step down closes none, and the token would go on making owners. */
async function closeOwnerInvites(root: Store, actor: Actor, random: Random): Promise<void> {
  const { system, roster } = root;
  const isDue = (key: PubKey): boolean =>
    system.kindOf(key) === KeyKind.INVITE &&
    roster.can(key, "own") &&
    roster.grantsOf(key).some(({ by }) => equalBytes(by, actor.key));
  const steps = system
    .allKeys()
    .filter(isDue)
    .flatMap((key) => closingSteps(root, key, random));
  if (steps.length > 0) await actor.write(steps);
}
