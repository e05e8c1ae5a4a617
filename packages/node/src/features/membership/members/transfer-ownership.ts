/**
 * Makes another person, the *heir*, the only owner of a team, when its owner asks for that (people.md §5). Messages
 * call this a hand-over of first place. `root` is the store that lists the members. A *person* is a group of keys:
 * devices, invites, and the recovery keys that its phrases open.
 *
 * Among owners, the one that got the role earlier *outranks* the others, and may revoke them. So a promotion alone
 * would leave the heir below all present owners, and any of them could remove it. A transfer therefore also lowers
 * every other owner key to admin. The *actor*, which signs the ops, must outrank them all. It is this node or the
 * recovery key of its person, and it *steps down* last: it lowers its own role to admin.
 */
import {
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  withOutcome,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { Role } from "@lattice/systemstore";
import type { Actor } from "../people/actor.ts";
import { isUnconfirmed, presentKeys } from "../people/grants.ts";
import { closingSteps } from "../people/invite-closing.ts";
import { includesBytes, isInvite } from "./key-checks.ts";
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

/** `member` is any key of the heir. */
export async function transferOwnership(
  root: Store,
  request: Pick<Acting, "member" | "actor" | "phrase" | "isDryRun" | "isSynced">,
  { revoker, random }: { revoker: Revoker; random: Random },
): Promise<RoleOutcome> {
  const { system, roster } = root;
  const { member, actor, phrase, isDryRun, isSynced } = request;
  const from = roleOfPerson(root, member);
  if (from === Role.UNSPECIFIED || isOwnPerson(root, member))
    throw new LatticeError("invalid-argument", "first place can go only to another person that is a member");

  // A device that has joined with an invite is *unconfirmed* until an older key of its person vouches for it. Anybody
  // who has seen the invite could have added it, so until then it cannot get a role from another person.
  const heirs = presentKeys(system, member);
  const unconfirmed = heirs.find((key) => isUnconfirmed(system, key));
  if (unconfirmed !== undefined)
    throw new LatticeError(
      "failed-precondition",
      `${system.memberName(unconfirmed) || "a device"} cannot become an owner yet: wait until the device that has added it has synced, or remove it`,
    );

  // An invite cannot get a lower role, so it is *closed*: revoked for all further uses. The revoker closes the invites
  // of the lowered keys, its *targets*, and `closeOwnerInvites` those of the actor.
  const isOtherOwner = (key: PubKey): boolean =>
    roster.can(key, "own") && !isInvite(system, key) && !includesBytes([actor.key, ...heirs], key);
  // A revocation can reveal an owner key that a thief has hidden. So the revoker calls this again after it has written.
  const findTargets = () => system.allKeys().filter(isOtherOwner);
  const lowering = { actor, phrase, targets: findTargets(), findTargets, role: Role.ADMIN, isSynced };
  const granting = { actor, role: Role.OWNER };
  const promoted = heirs.filter((key) => !roster.can(key, "own"));

  // Dry runs come first, so that nothing is written unless the actor may take both steps. A real run also returns the
  // outcome of the dry run, and the devices as they are before the change.
  await grantRole(root, promoted, { ...granting, isDryRun: true });
  const revoked = await revoker.revoke(root, { ...lowering, isDryRun: true });
  const devices = devicesAmong(root, [...promoted, ...lowering.targets, actor.key]);
  // Every transfer gets this warning. Nobody can revoke the store's first key, so it can only step down. Unlike a
  // revocation, that goes by dates alone. So the key can still write as an owner with a false, earlier date.
  const warnings = [
    "modified software can undo this with the key or the phrase that has created the store: if that is in hostile hands, copy the store",
  ];

  if (isDryRun !== true) {
    await grantRole(root, promoted, granting);
    try {
      await revoker.revoke(root, lowering);
      await closeOwnerInvites(root, actor, random);
      await stepDownAs(root, actor, { role: Role.ADMIN, random });
    } catch (cause) {
      const heir = system.memberName(member) || "the member";
      const text = reason`${heir} is an owner now, but not yet the only one; repeat the hand-over to finish: ${reasonOf(cause)}`;
      throw withOutcome(cause, "written", text);
    }
  }
  return { ...revoked, from, to: Role.OWNER, devices, warnings };
}

/**
 * An invite is a key with a role. The actor's step down closes none of its invites, so they would go on making
 * owners.
 */
async function closeOwnerInvites(root: Store, actor: Actor, random: Random): Promise<void> {
  const { system, roster } = root;
  const isDue = (key: PubKey): boolean =>
    isInvite(system, key) &&
    roster.can(key, "own") &&
    roster.grantsOf(key).some(({ by }) => equalBytes(by, actor.key));
  const steps = system
    .allKeys()
    .filter(isDue)
    .flatMap((key) => closingSteps(root, key, random));
  if (steps.length > 0) await actor.write(steps);
}
