/**
 * Decides which keys are admitted again when the member that has admitted them is removed as of an earlier time
 * (people.md §5). Such a new grant of a role is a *regrant*. Core.
 *
 * Say Ben's phone admits Cara on Tuesday, and Ann removes the phone as of Monday. That *cuts* Cara's admission, so her
 * role and her writes are gone. If Ann chooses to keep her, a regrant brings both back: a grant that is not a
 * readmission also covers the key's earlier writes, although at most as those of a writer.
 *
 * **A regrant lifts no revocation.** An ordinary grant *lifts* the key's revocations so far: they do not apply to it. A
 * regrant that did so would undo removals and lower roles that the user has not asked about. It would also count as a
 * readmission, under which none of the key's earlier writes count. `repeatedReadmission` is the only exception.
 *
 * The *targets* are the keys that are revoked, like the phone, and the *actor* is the key that revokes them. A
 * *dependent* has its role from a target, like Cara. `keepsAdmitted` is Ann's choice to keep such people.
 */
import { bytesKey, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { mayWrite, Role } from "@lattice/systemstore";
import { isUnconfirmed } from "../../people/grants.ts";
import { admitOpOf, grantsOf, includesBytes, isDevice, isSamePerson } from "../key-checks.ts";
import { dependentsOf, grantsBehindRole, type Dependent } from "./dependents.ts";
import { cutMergedDevices } from "./merged-devices.ts";
import type { RevocationPlan } from "./revocation-plan.ts";

export interface Regrant {
  readonly key: PubKey;
  readonly role: Role;
  /** The key's signed agreement to belong to a person. Default: that for its present person. */
  readonly consent?: weaver.Consent | undefined;
  /**
   * The key's last grant, which the new one must cite. Otherwise it could seem to have missed an earlier removal of the
   * key's person, and `revokeBlindDevices` would revoke it.
   */
  readonly replaces?: IntentionId;
  /** The names of the revocations that it lifts, joined into one array. Only `repeatedReadmission` sets this. */
  readonly lifts?: Uint8Array;
}

/** The regrants must be written in this order. An earlier grant ranks higher, and rank decides who may revoke whom. */
export function regrantsOf(plan: RevocationPlan): Regrant[] {
  const { system } = plan.root;
  const ofPresentKeys = dependentsOf(plan)
    .filter((each) => isKept(plan, each))
    .flatMap(({ key }) => {
      // The actor can grant at most its own role.
      const role = Math.min(system.roleNow(key), system.roleNow(plan.request.actor));
      const regrant = { key, role, replaces: grantsOf(system, key).at(-1)!.id as IntentionId };
      return [regrant, ...repeatedReadmission(plan, regrant)];
    });
  // These keys only need their earlier writes back, so a higher role than a writer's would not help.
  const pastWriters = [...keptFormerDevices(plan).map((key) => ({ key })), ...keptMergedKeys(plan)];
  return [...ofPresentKeys, ...pastWriters.map((each) => ({ ...each, role: Role.WRITER }))];
}

/**
 * Whether a dependent that loses its role gets a regrant. Other people get one only on request. A key of the targets'
 * own person always does if a target has admitted it, because the caller has chosen not to make it a target.
 */
function isKept({ root, request }: RevocationPlan, { key, isCut, isDirect }: Dependent): boolean {
  const [target] = request.targets;
  const isOwn = isDirect && target !== undefined && isSamePerson(root.system, key, target);
  return isCut && (request.keepsAdmitted === true || isOwn);
}

/**
 * Say Cara was removed long ago, and the cut grant was her readmission. Her old removal then ends the regrant too. So
 * if Ann keeps her, a further grant lifts exactly the revocations that the readmission had lifted. None is needed if
 * all of Cara's revocations are cut too, because nothing then ends the regrant.
 */
function repeatedReadmission(plan: RevocationPlan, regrant: Regrant): Regrant[] {
  const { system } = plan.root;
  const revocations = grantsOf(system, regrant.key).flatMap((grant) => grant.revocations);
  if (plan.request.keepsAdmitted !== true || revocations.every((each) => plan.cuts(each))) return [];

  // The key loses all these grants. The last is the newest, and its `after` names the revocations that it has lifted.
  const lifts = admitOpOf(system, grantsBehindRole(plan, regrant.key).at(-1))?.after;
  return lifts === undefined ? [] : [{ ...regrant, lifts }];
}

/** The former devices of the people who are kept. A regrant keeps their writes, and they stay out. */
export function keptFormerDevices(plan: RevocationPlan): PubKey[] {
  const { system, roster } = plan.root;
  if (!keepsOtherPeople(plan)) return [];

  const isKeptDevice = (key: PubKey, firstKey: PubKey): boolean => {
    // A device is unconfirmed if no key of its person has vouched for it, so it may be a stranger's.
    if (!isDevice(system, key) || isUnconfirmed(system, key) || plan.isTarget(key)) return false;
    // The device's old removal must end the regrant too. Two kinds are sure to. One is the device's own leaving. The
    // other is a removal by the person's first key, whose regrant is earlier and so ranks higher.
    const endsRegrant = ({ by, role }: weaver.Revocation): boolean =>
      role === Role.UNSPECIFIED && includesBytes([firstKey, key], by);
    const grants = grantsOf(system, key);
    const couldWrite = grants.some(({ role }) => mayWrite(role));
    return couldWrite && grants.every(({ revocations }) => revocations.some(endsRegrant));
  };
  // A person is named by its first key. One who is kept only as a reader keeps no writes, and neither do their devices.
  return dependentsOf(plan)
    .filter(({ key, isCut }) => isCut && roster.can(key, "write") && equalBytes(system.personOf(key), key))
    .flatMap(({ key: firstKey }) => system.keysOf(firstKey).filter((key) => isKeptDevice(key, firstKey)));
}

/**
 * A *merge* has moved a device from a *former person* into another one. Its rows from before count only under its grant
 * in the former person. This returns the keys that get such a grant again.
 *
 * The former person's first key comes first, so that its old revocation of each device ends the regrant too. A first
 * key that still has a role is left out, because it gets a regrant as a dependent.
 */
function keptMergedKeys(plan: RevocationPlan): Pick<Regrant, "key" | "consent">[] {
  const devices = keepsOtherPeople(plan) ? cutMergedDevices(plan) : [];
  const firstKeys = new Map(devices.map(({ formerPerson }) => [bytesKey(formerPerson), formerPerson]));
  const ended = [...firstKeys.values()].filter((key) => plan.root.system.isFormerMember(key));
  return [...ended.map((key) => ({ key })), ...devices.map(({ key, consent }) => ({ key, consent }))];
}

/** Only an admin can grant a role to another person. */
function keepsOtherPeople({ root, request }: RevocationPlan): boolean {
  return request.keepsAdmitted === true && root.roster.can(request.actor, "admin");
}
