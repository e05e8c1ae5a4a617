/**
 * Gives a former member a role again, when an admin asks for it (people.md §3, §5).
 *
 * A user has several keys, together called a *person*. Usually those that have gone together return together, each with
 * a new grant of a role. But a key can also be out although nobody has removed it, because its admission is *cut*: the
 * key that admitted it was revoked, and that revocation has not kept the op. There are two such cases:
 *
 * - Ben joins with a *ticket*, an invite of today's kind. Ann revokes, or *closes*, it before she has heard of him. A
 *   further closing that lists his use brings him back with all his writes.
 * - Ben's laptop adds a phone, and is then removed as of an earlier time. The phone returns as Ben's, or becomes a
 *   person of its own if a stranger could be behind it.
 */
import {
  advice,
  coded,
  defined,
  equalBytes,
  LatticeError,
  reason,
  toHex,
  type PubKey,
  type Random,
  type Reason,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { weaver } from "@lattice/proto";
import { mayEndGrant, Role, type SystemState } from "@lattice/systemstore";
import { ownActor } from "../people/actor.ts";
import { isUnconfirmed } from "../people/grants.ts";
import { keysToReadmit } from "../people/former-keys.ts";
import { closingThatKeeps, cutUseOf, lacksOwnClosing } from "../people/ticket-closing.ts";
import { grantsOf, includesBytes, isAdminOf, isInvite } from "./key-checks.ts";
import { grantRole, isOwnPerson, roleOfPerson, type RoleOutcome } from "./role-steps.ts";

/**
 * `root` is the store that lists the members. The default role is the present one of the member's person, or else the
 * last one that the member was granted.
 */
export async function readmit(
  root: Store,
  member: PubKey,
  { role, random }: { role: Role | undefined; random: Random },
): Promise<RoleOutcome> {
  const { system, roster } = root;
  if (!system.isFormerMember(member))
    throw new LatticeError(
      "failed-precondition",
      reason`${system.memberName(member) || "it"} is a member already: ${advice("change-role", "change its role instead")}`,
    );

  const isBack = await keepUse(root, member, { role, random });
  if (isBack) return { from: Role.UNSPECIFIED, to: roster.roleOf(member), devices: [member] };

  // A device whose admission is cut is in no person now. Its *consent* is its signed agreement to belong to one. If
  // that can be trusted, the device returns to that person, and gets its role.
  const cut = cutDeviceOf(system, member);
  const consent = cut?.consent;
  const person = (consent?.person as PubKey | undefined) ?? member;
  // `Role.UNSPECIFIED` is 0, so a person without a present key falls back to the member's last role.
  const last = roleOfPerson(root, person) || roster.lastRoleOf(member);
  // An admin can let a former owner back in, as an admin, so the default is capped at this node's role. If this node is
  // not an admin, `grantRole` refuses any role.
  const defaultRole = isAdminOf(root) ? roster.capped(last) : last;
  const to = role ?? defaultRole;

  const actor = ownActor(root);
  const keys = keysToReadmit(system, member);
  const granted = await grantRole(root, keys, { actor, role: to, consent });

  const isOut = (key: PubKey): boolean => system.isFormerMember(key);
  const warnings: Reason[] = [];
  // A revocation by an older key of the person counts again as soon as that key is back.
  for (const key of granted.filter(isOut))
    warnings.push(
      reason`${system.memberName(key) || "a device"} stays out, because its own person has removed it: if it is safe, ${advice("readmit", "readmit it", toHex(key))} again`,
    );
  // `grantRole` skips an *unconfirmed* device: one that has joined with an invite, and that no key of its person has
  // vouched for. Anybody who has seen the invite could have added it.
  for (const key of keys.filter((each) => isUnconfirmed(system, each) && isOut(each)))
    warnings.push(
      `${system.memberName(key) || "a device"} stays out, because no other device of its person had confirmed it: that person can add a new one`,
    );
  if (cut !== undefined && consent === undefined)
    warnings.push(
      `${system.memberName(member) || "the device"} returns as a person of its own: it stays if you remove the person that had added it`,
    );
  // A person's recovery phrase opens its recovery key, so the phrase works again once that key is back.
  if (keys.some((key) => includesBytes(system.recoveryKeys(), key)))
    warnings.push(
      coded(
        "phrase-works-again",
        { member: system.personName(member) },
        "the old recovery phrase works again, unless the person has deleted their account since they went: if they have, or if it has leaked, remove them, and send an invite for a new phrase",
      ),
    );

  const devices = granted.filter((key) => !isOut(key));
  return { from: Role.UNSPECIFIED, to, devices, ...(warnings.length > 0 && { warnings }) };
}

/**
 * If the closing of a ticket has cut the member's use of it, writes another closing that names that use. Unlike a new
 * grant, that brings the member back with all its writes. Returns whether the member is back.
 */
async function keepUse(
  root: Store,
  member: PubKey,
  { role, random }: { role: Role | undefined; random: Random },
): Promise<boolean> {
  const { system, author } = root;
  const use = cutUseOf(system, member);
  if (use === undefined) return false;

  const ticket = defined(system.inviteTermOf(use.ticket), "a ticket has a grant");
  // A use gives only the ticket's role, and only a key that ranks above the ticket can close it. Otherwise the caller
  // writes a new grant.
  const wantsOtherRole = role !== undefined && role !== ticket.role;
  if (wantsOtherRole || !mayEndGrant(system, author, use.ticket, ticket)) return false;

  // A ticket with a `person` adds a device to that person. Once they have closed it, the closings of others do not
  // count. So this node writes one only if it belongs to that person, or if they have not closed the ticket yet.
  const wouldCount =
    ticket.person === undefined || isOwnPerson(root, use.ticket) || lacksOwnClosing(system, ticket);
  if (wouldCount) await ownActor(root).write(closingThatKeeps(root, use.ticket, { ids: [use.id], random }));
  return system.isMember(member);
}

interface CutDevice {
  /**
   * The device's signed agreement to belong to a person. A readmission with it puts the device there, and one
   * without makes it a person of its own.
   */
  readonly consent: weaver.Consent | undefined;
}

/** A device that a person has added, but whose admission does not count (people.md §5). Undefined for any other key. */
function cutDeviceOf(system: SystemState, key: PubKey): CutDevice | undefined {
  const claim = hasGrant(system, key) ? undefined : claimOf(system, key);
  if (claim === undefined) return undefined;
  const { author, consent } = claim;
  const person = consent.person as PubKey;
  const isByInvite = isInvite(system, author);
  const isByTicket = system.isTicket(author);

  // A person is named by its first key. That is the newcomer's own after a ticket, and the invite's after an invite of
  // an early release (people.md §6). A key that has founded a person is not an added device.
  const hasFoundedPerson =
    (isByInvite && equalBytes(person, author)) || (isByTicket && equalBytes(person, key));
  if (hasFoundedPerson) return undefined;
  // This ticket was for a device, but a stranger who has seen the token may have used it.
  if (isByTicket) return { consent: undefined };

  // Here the author is a device, a recovery key, or an early invite for a device. Anybody who has seen the token could
  // have used that invite if it is closed, or used twice. If its own grant counts, only a closing has cut this use.
  const mayBeStranger = isByInvite && (hasGrant(system, author) || admissionCountOf(system, author) > 1);
  const belongsToPerson = hasGrant(system, person) && isKeyOf(system, author, person) && !mayBeStranger;
  return { consent: belongsToPerson ? consent : undefined };
}

/** The first admission of a key, if it names a person. That is only a claim, because an admin can name any person. */
function claimOf(system: SystemState, key: PubKey): { author: PubKey; consent: weaver.Consent } | undefined {
  const id = system.admissionOf(key);
  const row = id && system.op(id);
  const consent = row?.op?.op.oneofKind === "admit" ? row.op.op.admit.consent : undefined;
  return consent && { author: row!.author as PubKey, consent };
}

/** Whether the key belongs to the person, or would if its admission were not cut. */
function isKeyOf(system: SystemState, key: PubKey, person: PubKey): boolean {
  if (hasGrant(system, key)) return equalBytes(system.personOf(key), person);
  const { consent } = cutDeviceOf(system, key) ?? {};
  return consent !== undefined && equalBytes(consent.person, person);
}

/** Whether any admission of the key counts, even if it was revoked later. */
function hasGrant(system: SystemState, key: PubKey): boolean {
  return grantsOf(system, key).length > 0;
}

function admissionCountOf(system: SystemState, author: PubKey): number {
  return [...system.ops()].filter((at) => equalBytes(at.author, author) && at.op.op.oneofKind === "admit")
    .length;
}
