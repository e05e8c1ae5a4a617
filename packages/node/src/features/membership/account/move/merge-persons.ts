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

const NO_ROLE = Role.UNSPECIFIED;

/** A recovery key of each person, ready to sign. */
export interface Merge {
  readonly source: Actor;
  readonly target: Actor;
}

/** Whether this device would end up with a role in the target, and out of the source. */
export function mayMerge(root: Store, { source, target }: Merge): boolean {
  const { system, roster, author, gate } = root;
  return isMergeSafe({
    // A "device-write" is about this node's own person, so even a reader may make it.
    mayWrite: isMigrated(root) && gate.check("device-write") === undefined,
    mayRevokeDevice: isOwnPerson(root, source.key) && roster.mayRevoke(source.key, author),
    // An earlier revocation of this device would end its new role too, unless an admin lifts it. Either person will do,
    // because an admin source first gives its role to the target.
    hasRevocations: system.revocationsOf(author) !== undefined,
    isEitherAdmin: roster.can(target.key, "admin") || roster.can(source.key, "admin"),
  });
}

/** The caller has checked `mayMerge`. Returns warnings. */
export async function mergePersons(root: Store, merge: Merge, ports: AccountPorts): Promise<Reason[]> {
  const { system, roster } = root;
  const { source, target } = merge;
  // These facts are read first, because the merge may change them.
  const team = teamName(root);
  const sourceRole = roster.roleOf(source.key);
  const sourceName = system.personName(source.key);
  const targetName = system.isPersonNamed(target.key) ? system.personName(target.key) : undefined;

  // Only an admin can give roles. So only an admin source can make sure that the user keeps the higher of the two.
  const isSourceAdmin = mayAdminister(sourceRole);
  if (isSourceAdmin) await raiseTarget(root, merge, sourceRole);
  const { hasOtherDevices } = await moveDeviceToTarget(root, { ...merge, isSourceAdmin }, ports);
  if (targetName !== undefined) await restoreName(root, target, targetName);

  if (hasOtherDevices) return [twoMembers(root, source.key)];
  return [oneMember({ team, sourceName, hasLowerRole: roster.roleOf() < sourceRole })];
}

function raiseTarget(root: Store, { source, target }: Merge, role: Role): Promise<unknown> {
  const lowerKeys = presentKeys(root.system, target.key).filter((key) => !root.roster.hasRole(key, role));
  return grantRole(root, lowerKeys, { actor: source, role });
}

async function moveDeviceToTarget(
  root: Store,
  { source, target, isSourceAdmin }: Merge & { readonly isSourceAdmin: boolean },
  ports: AccountPorts,
): Promise<{ hasOtherDevices: boolean }> {
  const { system, roster, author: thisDevice } = root;
  const otherKeys = presentKeys(system, source.key).filter(
    (key) => !equalBytes(key, thisDevice) && !equalBytes(key, source.key),
  );
  const isDevice = (key: PubKey): boolean => system.isMember(key);
  const hasOtherDevices = otherKeys.some(isDevice);

  const write = (kind: MergeWrite): Promise<unknown> => {
    if (kind === "admit") return admitThisDevice(root, target, ports);
    if (kind === "step-down") return stepDownAs(root, source, { role: NO_ROLE, random: ports.random });
    // With the source's last device go the keys of its other phrases, as far as the signing key may revoke them.
    const phraseKeys = hasOtherDevices ? [] : otherKeys.filter((key) => roster.mayRevoke(source.key, key));
    return revokeKeys(root, { actor: source, targets: [thisDevice, ...phraseKeys] }, ports);
  };
  // An admin's revocation holds in both persons, so it comes first, and the admission lifts it. Any other holds only in
  // the source, and comes second. No `await` is between the writes, so that no peer sees this device without a role.
  await Promise.all(mergeWrites({ isAdmin: isSourceAdmin, hasOtherDevices }).map(write));
  return { hasOtherDevices };
}

/**
 * A person has the name that one of their keys has written last. This device may have named the source, and would now
 * rename the target. So the target's own key writes its name again, which also outlasts a removal of this device.
 */
async function restoreName(root: Store, target: Actor, name: string): Promise<void> {
  if (name !== root.system.personName(target.key)) await target.write(naming(name));
}

function admitThisDevice(root: Store, target: Actor, { signer }: AccountPorts): Promise<unknown> {
  const { system, roster, author, genesisHash } = root;
  const placement = { genesisHash, person: system.personOf(target.key), role: roster.roleOf(target.key) };
  // A revoked device returns only if its admission names the revocations that it comes after.
  const after = system.revocationsOf(author);
  return target.write([admission(signer, placement, { ...(after && { after }) })]);
}

/** Takes keys out of the actor's person. All that they have written so far keeps its effect. */
function revokeKeys(
  root: Store,
  { actor, targets }: { readonly actor: Actor; readonly targets: PubKey[] },
  { catalog, clock, random }: AccountPorts,
): Promise<unknown> {
  const plan = planRevocation(root, {
    actor: actor.key,
    targets,
    role: NO_ROLE,
    // This matters only for the plan's ops that close invites, which are not written here.
    isSynced: true,
    // The rest of the person stays in the team.
    isOfDevice: true,
  });
  // Each child store needs a record of which writes of a revoked key count. An admin's node writes those later, and
  // keeps all that is in `seen` or before `atMs`. That time is rounded up, to be after a write of this millisecond.
  const fieldsOf = (member: PubKey) => ({
    member,
    nonce: random.bytes(NONCE_BYTES),
    children: [],
    seen: seenWrites(catalog.below(root), { member, sinceMs: undefined }),
    atMs: BigInt(Math.ceil(clock.now()) + 1),
  });
  return actor.write(targets.map((member) => revocationStep(root, plan, fieldsOf(member))));
}

/** The warning for a user who is now one person. Invites for groups end with any removal, and need no op for that. */
function oneMember(facts: { team: string; sourceName: string; hasLowerRole: boolean }): Reason {
  const { team, sourceName, hasLowerRole } = facts;
  const lowered = hasLowerRole ? ", and you have the lower of the two roles" : "";
  const text = `you are now one member of "${team}"${lowered}. Its invites for groups have ended. Rows that only their author may edit stay those of the second one, "${sourceName}": admins can edit them, and you can copy them`;
  return coded("members-merged", { team }, text);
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
