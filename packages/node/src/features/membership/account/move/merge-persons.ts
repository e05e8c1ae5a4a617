/**
 * Merges two persons of a team into one, when a device moves to another account (accounts.md).
 *
 * A user who has joined a team from both accounts is two persons there. The *source* is the person that this device
 * belongs to, and the *target* is the person of the new account. The user has given both phrases, so this device can
 * sign with a recovery key of each: the target's admits the device, and the source's revokes it. The source ends with
 * its last device.
 */
import type { Store } from "@lattice/kernel";
import { coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { mayAdminister, Role } from "@lattice/systemstore";
import { isMigrated } from "../../people/migration/assert-migrated.ts";
import { teamName } from "../../../../stores/store-name.ts";
import { RevocationPlan } from "../../members/revocation-plan.ts";
import { grantRole, isOwnPerson, stepDownAs } from "../../members/role-steps.ts";
import { seenWrites } from "../../members/seen-writes.ts";
import { keyActor, type Actor } from "../../people/actor.ts";
import { boxTag, recoveryKeysWith } from "../../people/boxes.ts";
import { admission, naming } from "../../people/enrolment.ts";
import { presentKeys } from "../../people/grants.ts";
import { keysOfPhrase, openBox } from "../../people/phrase/phrase.ts";
import { turnToSeniors } from "../../people/rank/seniors.ts";
import type { AccountPorts } from "../account-ports.ts";

/** A recovery key of each person, ready to sign. */
interface Merge {
  readonly source: Actor;
  readonly target: Actor;
}

/** The present recovery keys that a phrase opens in a root, whichever person they belong to. */
export function actorsOf(root: Store, phrase: string, { clock }: AccountPorts): Actor[] {
  const keys = keysOfPhrase(phrase);
  const { system, genesisHash } = root;
  return recoveryKeysWith(system, boxTag(keys.publicKey, genesisHash)).flatMap(({ key, sealed }) => {
    // A box has a public *tag*, by which its phrase finds it. Anybody can copy a tag, so a key counts only if the
    // phrase opens its box.
    const signer = openBox(keys, sealed, genesisHash);
    return signer && equalBytes(signer.publicKey, key) ? keyActor(root, signer, clock) : [];
  });
}

/** Whether `mergePersons` would leave this device in the target. */
export function mayMerge(root: Store, { source, target }: Merge): boolean {
  const { system, roster, author, gate } = root;
  // `gate.check` returns a block if the action is refused.
  // "device-write" is a write about this node's own person, which even a reader may make.
  const mayWrite = isMigrated(root) && !gate.check("device-write");
  if (!mayWrite || !isOwnPerson(root, source.key) || !roster.mayRevoke(source.key, author)) return false;
  // A device whose role was ever lowered has revocations. They would end its new grant too, and only an admin lifts
  // them.
  const hasRevocations = system.revocationsOf(author) !== undefined;
  return !hasRevocations || roster.can(target.key, "admin") || roster.can(source.key, "admin");
}

/** The caller has checked `mayMerge`. Returns warnings. */
export async function mergePersons(root: Store, merge: Merge, ports: AccountPorts): Promise<Reason[]> {
  const { system, roster, author } = root;
  const { source, target } = merge;
  // These facts are read first, because the merge may change them.
  const team = teamName(root);
  const sourceRole = roster.roleOf(source.key);
  const sourceName = system.personName(source.key);
  const targetName = system.isPersonNamed(target.key) ? system.personName(target.key) : undefined;

  // An admin can pass its role on, so that the user keeps the higher of the two. The target's key is then an admin too.
  const isSourceAdmin = mayAdminister(sourceRole);
  if (isSourceAdmin) {
    const lowerKeys = presentKeys(system, target.key).filter((key) => !roster.hasRole(key, sourceRole));
    await grantRole(root, lowerKeys, { actor: source, role: sourceRole });
  }

  const otherKeys = presentKeys(system, source.key).filter(
    (key) => !equalBytes(key, author) && !equalBytes(key, source.key),
  );
  // `isMember` is true only for devices, so if none is left, the other keys are recovery keys.
  const isLastDevice = !otherKeys.some((key) => system.isMember(key));
  const admit = (): Promise<unknown> => admitThisDevice(root, target, ports);
  const revoke = (): Promise<unknown> => {
    // The recovery keys of the source's other phrases go with its last device, as far as the signing key outranks them.
    const phrases = isLastDevice ? otherKeys.filter((key) => roster.mayRevoke(source.key, key)) : [];
    return revokeKeys(root, { actor: source, targets: [author, ...phrases] }, ports);
  };

  // An admin's revocation would end the new grant too, so it comes first, and the admission lifts it. Only an admin can
  // lift one. So any other revocation comes second, and ends only the grant in its own person. Nothing is awaited
  // between the writes, so that no peer sees this device without a role.
  const writes = isSourceAdmin ? [revoke(), admit()] : [admit(), revoke()];
  // A key cannot revoke itself, so the source's recovery key steps down to no role.
  if (isLastDevice) writes.push(stepDownAs(root, source, { role: Role.UNSPECIFIED, random: ports.random }));
  await Promise.all(writes);

  // A name that this device has given its old person now counts for the target, which should keep its own. The target's
  // phrase writes that, so that a later removal of this device does not bring the other name back.
  if (targetName !== undefined && targetName !== system.personName(target.key))
    await target.write(naming(targetName));

  if (!isLastDevice) return [twoMembers(root, source.key)];
  const lowered = roster.roleOf() < sourceRole ? ", and you have the lower of the two roles" : "";
  // Any removal ends the team's invites for groups, even without an op that closes them.
  const text = `you are now one member of "${team}"${lowered}. Its invites for groups have ended. Rows that only their author may edit stay those of the second one, "${sourceName}": admins can edit them, and you can copy them`;
  return [coded("members-merged", { team }, text)];
}

function admitThisDevice(root: Store, target: Actor, { signer }: AccountPorts): Promise<unknown> {
  const { system, roster, author, genesisHash } = root;
  const seat = { genesisHash, person: system.personOf(target.key), role: roster.roleOf(target.key) };
  // An admission names the revocations that it lifts.
  const after = system.revocationsOf(author);
  return target.write([admission(signer, seat, { ...(after && { after }) })]);
}

/** Takes keys out of the actor's person, with a cut that keeps all their writes so far. */
function revokeKeys(
  root: Store,
  { actor, targets }: { readonly actor: Actor; readonly targets: PubKey[] },
  { catalog, clock, random }: AccountPorts,
): Promise<unknown> {
  // `isOfDevice` leaves the rest of the person in the team. `isSynced` concerns only the closing of invites, and has no
  // effect here, because only the plan's revocations are written.
  const plan = new RevocationPlan(root, {
    actor: actor.key,
    targets,
    role: Role.UNSPECIFIED,
    isSynced: true,
    isOfDevice: true,
  });
  // This writes no cut in any child store. An admin's node adds those later, and keeps the writes that are in `seen` or
  // before `atMs`. That time is rounded up, so that it is also after a write of this very millisecond.
  const cutOf = (member: PubKey) => ({
    children: [],
    seen: seenWrites(catalog.below(root), { member, sinceMs: undefined }),
    atMs: BigInt(Math.ceil(clock.now()) + 1),
  });
  return actor.write(plan.steps(random, cutOf).revocations);
}

/**
 * The warning for a user who is still two persons. `sourceKey` is any key of the source, which this device may have
 * left.
 */
export function twoMembers(root: Store, sourceKey: PubKey): Reason {
  const team = teamName(root);
  const member = root.system.personName(sourceKey);
  // Either the merge was impossible, and this device is still in the source, or only other devices are.
  const remedy = isOwnPerson(root, sourceKey)
    ? "when all has synced, empty this device and link it again"
    : `move the other devices of "${member}" too, if they still exist`;
  const seniors = turnToSeniors(root, presentKeys(root.system, sourceKey));
  const removal = seniors ? reason`; if "${member}" remains, ${seniors} to remove it` : "";
  const text = reason`you are still two members of "${team}": ${remedy}${removal}`;
  return coded("two-members", { team, member }, text);
}
