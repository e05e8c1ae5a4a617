/**
 * Merges two persons of a team into one, when a device moves to another account (accounts.md). Driver of team-steps.ts.
 *
 * Say Ann has joined a team from each of her two accounts, so the team sees two persons. The *source* is the person
 * that this device belongs to, and the *target* is the person of the new account. Ann has given both phrases, so this
 * device can sign with each person's *recovery key*, through which a phrase acts in a team. The target's key admits the
 * device, and the source's key revokes it. When the source loses its last device, its key gives up its own role too.
 */
import type { Store } from "@lattice/kernel";
import { coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { mayAdminister, NONCE_BYTES, Role } from "@lattice/systemstore";
import { isMigrated } from "../../people/migration/assert-migrated.ts";
import { teamName } from "../../../../stores/store-name.ts";
import { planRevocation, revocationStep } from "../../members/revocation-steps.ts";
import { grantRole, isOwnPerson, stepDownAs } from "../../members/role-steps.ts";
import { seenWrites } from "../../members/seen-writes.ts";
import type { Actor } from "../../people/actor.ts";
import { admission, naming } from "../../people/enrolment.ts";
import { presentKeys } from "../../people/grants.ts";
import { askSeniorsAdvice } from "../../people/rank/seniors.ts";
import type { AccountPorts } from "../account-ports.ts";
import { isMergeSafe, mergeWrites, type MergeWrite } from "./team-steps.ts";

/** A recovery key of each person, ready to sign. */
interface Merge {
  readonly source: Actor;
  readonly target: Actor;
}

export function mayMerge(root: Store, { source, target }: Merge): boolean {
  const { system, roster, author, gate } = root;
  return isMergeSafe({
    // A "device-write" is about this node's own person, so even a reader may make it.
    mayWrite: isMigrated(root) && gate.check("device-write") === undefined,
    mayRevokeDevice: isOwnPerson(root, source.key) && roster.mayRevoke(source.key, author),
    hasRevocations: system.revocationsOf(author) !== undefined,
    isEitherAdmin: roster.can(target.key, "admin") || roster.can(source.key, "admin"),
  });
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
  const hasOtherDevices = otherKeys.some((key) => system.isMember(key));
  const write = (kind: MergeWrite): Promise<unknown> => {
    if (kind === "admit") return admitThisDevice(root, target, ports);
    if (kind === "step-down")
      return stepDownAs(root, source, { role: Role.UNSPECIFIED, random: ports.random });
    // If this is the source's last device, its other phrases go too. The signing key can revoke only younger ones.
    const phrases = hasOtherDevices ? [] : otherKeys.filter((key) => roster.mayRevoke(source.key, key));
    return revokeKeys(root, { actor: source, targets: [author, ...phrases] }, ports);
  };
  // Nothing is awaited between the writes, so that no peer sees this device without a role.
  await Promise.all(mergeWrites({ isAdmin: isSourceAdmin, hasOtherDevices }).map(write));

  // A name that this device has given its old person now counts for the target, which should keep its own. The target's
  // phrase writes that, so that a later removal of this device does not bring the other name back.
  if (targetName !== undefined && targetName !== system.personName(target.key))
    await target.write(naming(targetName));

  if (hasOtherDevices) return [twoMembers(root, source.key)];
  const lowered = roster.roleOf() < sourceRole ? ", and you have the lower of the two roles" : "";
  // An invite that several people can use ends with any removal in the team, including the revocation above.
  const text = `you are now one member of "${team}"${lowered}. Its invites for groups have ended. Rows that only their author may edit stay those of the second one, "${sourceName}": admins can edit them, and you can copy them`;
  return [coded("members-merged", { team }, text)];
}

function admitThisDevice(root: Store, target: Actor, { signer }: AccountPorts): Promise<unknown> {
  const { system, roster, author, genesisHash } = root;
  const seat = { genesisHash, person: system.personOf(target.key), role: roster.roleOf(target.key) };
  // An admission lifts only the earlier revocations that it names in `after`.
  const after = system.revocationsOf(author);
  return target.write([admission(signer, seat, { ...(after && { after }) })]);
}

/**
 * Takes keys out of the actor's person. Their *cut*, the point after which their writes do not count, keeps all so far.
 */
function revokeKeys(
  root: Store,
  { actor, targets }: { readonly actor: Actor; readonly targets: PubKey[] },
  { catalog, clock, random }: AccountPorts,
): Promise<unknown> {
  // `isOfDevice` leaves the rest of the person in the team. `isSynced` only decides how the plan ends invites. It has
  // no effect here, because only the plan's revocations are written.
  const plan = planRevocation(root, {
    actor: actor.key,
    targets,
    role: Role.UNSPECIFIED,
    isSynced: true,
    isOfDevice: true,
  });
  // This writes no cut in any child store. An admin's node adds those later, and keeps the writes that are in `seen` or
  // before `atMs`. That time is rounded up, so that it is also after a write of this very millisecond.
  const fieldsOf = (member: PubKey) => ({
    member,
    nonce: random.bytes(NONCE_BYTES),
    children: [],
    seen: seenWrites(catalog.below(root), { member, sinceMs: undefined }),
    atMs: BigInt(Math.ceil(clock.now()) + 1),
  });
  return actor.write(targets.map((member) => revocationStep(root, plan, fieldsOf(member))));
}

/** The warning for a user who is still two persons. `sourceKey` is any key of the source. */
export function twoMembers(root: Store, sourceKey: PubKey): Reason {
  const team = teamName(root);
  const member = root.system.personName(sourceKey);
  // If this device is still in the source, the merge was impossible. Otherwise only other devices are left there.
  const remedy = isOwnPerson(root, sourceKey)
    ? "when all has synced, empty this device and link it again"
    : `move the other devices of "${member}" too, if they still exist`;
  // This advises another device of the user, or another person, that may remove the source.
  const seniors = askSeniorsAdvice(root, presentKeys(root.system, sourceKey));
  const removal = seniors ? reason`; if "${member}" remains, ${seniors} to remove it` : "";
  const text = reason`you are still two members of "${team}": ${remedy}${removal}`;
  return coded("two-members", { team, member }, text);
}
