/**
 * Finds out from the log of a root store which invite has admitted a member, for two warnings. Members hear if an
 * invite has admitted more people than it should. A node that has just joined hears if its invite has admitted nobody,
 * because it was a member before.
 *
 * The *root* is the store that holds the members. Today's invites are called *tickets*. The row of one, an
 * `InviteState`, has `uses`, the number of people that it may admit, and lists its `users`. A store of an earlier
 * release may have other invites, whose row names one user as `usedBy`.
 */
import { bytesKey, compareBytes, equalBytes, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import {
  decodeInviteToken,
  decodeStoreLink,
  inviteId,
  keyInviteId,
  KeyKind,
  type InviteState,
  type SystemState,
} from "@lattice/systemstore";
import { readmissionOf } from "../people/readmissions.ts";
import { roleWithArticle } from "../people/role-words.ts";

export interface SecondUse {
  readonly member: PubKey;
  readonly invite: InviteState;
}

/**
 * Finds the members that an invite has admitted beyond its limit. That happens if two members accept it while they are
 * apart.
 */
export function secondUses({ system }: Store): SecondUse[] {
  const invites = system.invites();
  return [...secondUsesOfOldInvites(system, invites), ...secondUsesOfTickets(system, invites)];
}

/**
 * Finds the second uses of the invites that are not tickets. Their row names only the first user, so this looks at the
 * admission of each other member.
 */
function secondUsesOfOldInvites(system: SystemState, invites: readonly InviteState[]): SecondUse[] {
  const firstUsers = new Set(invites.map(({ usedBy }) => bytesKey(usedBy)));
  const used = invites.filter(({ uses, usedBy }) => !uses && usedBy.length > 0);
  return system
    .memberKeys()
    .filter((member) => !firstUsers.has(bytesKey(member)))
    .flatMap((member) => {
      const id = firstInviteOf(system, member);
      if (id === undefined) return [];
      return used
        .filter(({ secretHash }) => equalBytes(secretHash, id))
        .map((invite) => ({ member, invite }));
    });
}

function secondUsesOfTickets(system: SystemState, invites: readonly InviteState[]): SecondUse[] {
  return invites.flatMap((invite) => {
    // An invite that is not a ticket has no `users`, so it has no surplus.
    const surplus = invite.users.slice(invite.uses) as PubKey[];
    return surplus.filter((member) => system.isMember(member)).map((member) => ({ member, invite }));
  });
}

/**
 * Returns a warning if this node was a member before it got this invite, because its user may expect to be somebody
 * new.
 */
export function whyInviteAdmitsNobody(
  { system, roster, author }: Store,
  tokenText: string,
): string | undefined {
  const role = roster.roleOf(author);
  const isLink = decodeStoreLink(tokenText) !== undefined;
  // A link is not meant to admit anybody. A node without a role is not a member, so the warning would be false.
  if (isLink || !roster.can(author, "read")) return undefined;

  const id = inviteId(decodeInviteToken(tokenText));
  const firstId = firstInviteOf(system, author);
  if (firstId !== undefined && equalBytes(firstId, id)) return undefined;

  // A former member expects to come back as itself: with this invite, or because an admin has readmitted it meanwhile.
  const { key, usedBy, users = [] } = system.invite(id) ?? {};
  const isUser = [usedBy, ...users].some((user) => user && equalBytes(user, author));
  if (isUser && system.revocationsOf(author) !== undefined) return undefined;
  if (key && isReadmittedSince(system, { member: author, invite: key as PubKey })) return undefined;

  const member = `this is the member "${system.memberName(author) || shortForm(author)}" already`;
  return isUser
    ? `${member}, now ${roleWithArticle(role)}: the invite is used up, and admitted nobody new`
    : `${member}, ${roleWithArticle(role)}: the invite was not used`;
}

/**
 * An app asks this to learn whether its node is still a member. A removed node gets no more writes, so its log lacks
 * any later invite.
 */
export function knowsInvite({ system }: Store, inviteText: string): boolean {
  return system.invite(inviteId(decodeInviteToken(inviteText))) !== undefined;
}

/**
 * Whether an admin has let the member's person back in after the invite was made, by the ids of the two ops, which sort
 * by time. The person may since have added this device with their recovery phrase, and it then has no readmission of
 * its own. So this looks at the phrase's key, the *recovery key*, if there is one.
 */
function isReadmittedSince(
  system: SystemState,
  { member, invite }: { member: PubKey; invite: PubKey },
): boolean {
  const madeId = system.admissionOf(invite);
  const backId = readmissionOf(system, system.recoveryKeyOf(member) ?? member);
  return madeId !== undefined && backId !== undefined && compareBytes(backId, madeId) > 0;
}

/**
 * The id of the invite that has first admitted a member. It is undefined or empty if there was none, as for the
 * creator.
 */
function firstInviteOf(system: SystemState, member: PubKey): Uint8Array | undefined {
  const admission = system.op(system.admissionOf(member)!);
  const admitter = admission?.author as PubKey | undefined;
  const ticket = admitter && ticketBehind(system, { member, admitter });
  if (ticket) return keyInviteId(ticket);

  // With any other invite, the op that admits the member names the invite. In earlier releases, a writer could do that
  // with a `redeem`.
  const op = admission?.op?.op;
  if (op?.oneofKind === "admit") return op.admit.secretHash;
  return op?.oneofKind === "redeem" ? op.redeem.secretHash : undefined;
}

/** A ticket admits either the member itself, or a recovery key that then admits the member as its first device. */
function ticketBehind(
  system: SystemState,
  { member, admitter }: { member: PubKey; admitter: PubKey },
): Uint8Array | undefined {
  if (system.isTicket(admitter)) return admitter;
  if (system.kindOf(admitter) !== KeyKind.RECOVERY) return undefined;

  // A recovery key also admits later devices, without any invite. The ticket's `users` has only the first one.
  // `terms[0].by` is the key that gave the recovery key its first role.
  const ticket = system.standingOf(admitter)!.terms[0]?.by;
  const users = ticket && system.invite(keyInviteId(ticket))?.users;
  return users?.some((user) => equalBytes(user, member)) ? ticket : undefined;
}
