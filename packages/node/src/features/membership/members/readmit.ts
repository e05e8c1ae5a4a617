/** Gives a former member a role again. */
import {
  advice,
  coded,
  defined,
  equalBytes,
  LatticeError,
  reason,
  toHex,
  type Clock,
  type PubKey,
  type Random,
  type Reason,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { weaver } from "@lattice/proto";
import { KeyKind, mayEndGrant, Role, type SystemState } from "@lattice/systemstore";
import { actorOf, ownActor } from "../people/actor.ts";
import { isUnconfirmed } from "../people/grants.ts";
import { keysToReadmit } from "../people/has-gone-alone.ts";
import { closingThatKeeps, cutUseOf, lacksOwnClosing } from "../people/tickets.ts";
import { grantRole, isOwnPerson, NO_REVOCATION, roleOfPerson, type RoleOutcome } from "./role-steps.ts";

/** The default role is the last one that it was granted. */
export async function readmit(
  root: Store,
  member: PubKey,
  { role, clock, random }: { role: Role | undefined; clock: Clock; random: Random },
): Promise<RoleOutcome> {
  const { system, roster } = root;
  if (!system.isFormerMember(member))
    throw new LatticeError(
      "failed-precondition",
      reason`${system.memberName(member) || "it"} is a member already: ${advice("change-role", "change its role instead")}`,
    );
  if (await keepUse(root, member, { role, random }))
    return { from: Role.UNSPECIFIED, to: roster.roleOf(member), devices: [member], ...NO_REVOCATION };
  const cut = cutDeviceOf(system, member);
  const consent = cut?.consent;
  // An admin can let a former owner back in, as an admin.
  const last =
    roleOfPerson(root, (consent?.person as PubKey | undefined) ?? member) || roster.lastRoleOf(member);
  const to = role ?? (roster.can(root.author, "admin") ? roster.capped(last) : last);
  const actor = actorOf(root, undefined, clock);
  const keys = keysToReadmit(system, member);
  const granted = await grantRole(root, keys, { actor, role: to, consent });
  // A revocation by an older key of the person counts again as soon as that key is back.
  const warnings: Reason[] = granted
    .filter((key) => system.isFormerMember(key))
    .map(
      (key) =>
        reason`${system.memberName(key) || "a device"} stays out, because its own person has removed it: if it is safe, ${advice("readmit", "readmit it", toHex(key))} again`,
    );
  for (const key of keys.filter((each) => isUnconfirmed(system, each) && system.isFormerMember(each)))
    warnings.push(
      `${system.memberName(key) || "a device"} stays out, because no other device of its person had confirmed it: that person can add a new one`,
    );
  if (cut !== undefined && consent === undefined)
    warnings.push(
      `${system.memberName(member) || "the device"} returns as a person of its own: it stays if you remove the person that had added it`,
    );
  if (keys.some((key) => system.recoveryKeys().some((each) => equalBytes(each, key))))
    warnings.push(
      coded(
        "phrase-works-again",
        { member: system.personName(member) },
        "the old recovery phrase works again: if it has leaked, remove the person, and send an invite for a new phrase",
      ),
    );
  const devices = granted.filter((key) => !system.isFormerMember(key));
  return {
    from: Role.UNSPECIFIED,
    to,
    devices,
    ...NO_REVOCATION,
    ...(warnings.length > 0 && { warnings }),
  };
}

/** A closing that has not seen a use has cut it. Another one that names it brings the newcomer back with all its writes. */
async function keepUse(
  root: Store,
  member: PubKey,
  { role, random }: { role: Role | undefined; random: Random },
): Promise<boolean> {
  const { system, author } = root;
  const use = cutUseOf(system, member);
  if (use === undefined) return false;
  const ticket = defined(system.inviteTermOf(use.ticket), "a ticket has a grant");
  if ((role ?? ticket.role) !== ticket.role || !mayEndGrant(system, author, use.ticket, ticket)) return false;
  const isOwn =
    ticket.person === undefined || isOwnPerson(root, use.ticket) || lacksOwnClosing(system, ticket);
  if (isOwn) await ownActor(root).write(closingThatKeeps(root, use.ticket, { ids: [use.id], random }));
  return system.isMember(member);
}

interface CutDevice {
  /** With this consent, a readmission puts it into that person. Without, it becomes a person of its own. */
  readonly consent: weaver.Consent | undefined;
}

/** A device that a person has added, but whose admission does not count (people.md §5). Undefined for any other key. */
function cutDeviceOf(system: SystemState, key: PubKey): CutDevice | undefined {
  const claim = hasGrant(system, key) ? undefined : claimOf(system, key);
  if (claim === undefined) return undefined;
  const { author, consent } = claim;
  const person = consent.person as PubKey;
  const isByInvite = system.kindOf(author) === KeyKind.INVITE;
  if (isByInvite && equalBytes(author, person)) return undefined;
  // No key of the person has vouched for it.
  if (system.isTicket(author)) return equalBytes(person, key) ? undefined : { consent: undefined };
  // Anybody who has seen the token could have used a closed invite, or one that another device has used too.
  const isSuspect = isByInvite && (hasGrant(system, author) || admissionCountOf(system, author) > 1);
  return {
    consent: hasGrant(system, person) && isKeyOf(system, author, person) && !isSuspect ? consent : undefined,
  };
}

/** The first admission of a key, if it names a person. An admin can name any. */
function claimOf(system: SystemState, key: PubKey): { author: PubKey; consent: weaver.Consent } | undefined {
  const id = system.admissionOf(key);
  const row = id && system.op(id);
  const consent = row?.op?.op.oneofKind === "admit" ? row.op.op.admit.consent : undefined;
  return consent && { author: row!.author as PubKey, consent };
}

/** Includes a key that the person has added beyond a cut. */
function isKeyOf(system: SystemState, key: PubKey, person: PubKey): boolean {
  if (hasGrant(system, key)) return equalBytes(system.personOf(key), person);
  const { consent } = cutDeviceOf(system, key) ?? {};
  return consent !== undefined && equalBytes(consent.person, person);
}

function hasGrant(system: SystemState, key: PubKey): boolean {
  return (system.standingOf(key)?.terms.length ?? 0) > 0;
}

function admissionCountOf(system: SystemState, author: PubKey): number {
  return [...system.ops()].filter((at) => equalBytes(at.author, author) && at.op.op.oneofKind === "admit")
    .length;
}
