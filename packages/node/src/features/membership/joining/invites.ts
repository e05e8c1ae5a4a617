/** Says what has become of invites. */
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
} from "@lattice/systemstore";
import { oneOf } from "../people/role-words.ts";
import { readmissionOf } from "./returners.ts";

/** Finds members that were admitted with the invite of another, because two members redeemed it while they were apart. */
export function secondUses({ system }: Store): { member: PubKey; invite: InviteState }[] {
  const invites = system.invites();
  const surplus = invites.flatMap((invite) =>
    invite.users
      .slice(invite.uses)
      .flatMap((member) => (system.isMember(member as PubKey) ? { member: member as PubKey, invite } : [])),
  );
  const firstUsers = new Set(invites.map(({ usedBy }) => bytesKey(usedBy)));
  const seconds = system
    .memberKeys()
    .filter((member) => !firstUsers.has(bytesKey(member)))
    .flatMap((member) => {
      const secretHash = firstInviteOf(system, member);
      if (secretHash === undefined) return [];
      return invites
        .filter(
          (invite) => !invite.uses && invite.usedBy.length > 0 && equalBytes(invite.secretHash, secretHash),
        )
        .map((invite) => ({ member, invite }));
    });
  return [...seconds, ...surplus];
}

/** Says so if this node was a member before the invite, because its user may expect to be somebody new. */
export function whyInviteAdmitsNobody(
  { system, roster, author }: Store,
  tokenText: string,
): string | undefined {
  const role = roster.roleOf(author);
  if (decodeStoreLink(tokenText) !== undefined || !roster.can(author, "read")) return undefined;
  const secretHash = inviteId(decodeInviteToken(tokenText));
  const first = firstInviteOf(system, author);
  if (first !== undefined && equalBytes(first, secretHash)) return undefined;
  const { key, usedBy, users = [] } = system.invite(secretHash) ?? {};
  const isUsed = [usedBy, ...users].some((user) => user && equalBytes(user, author));
  // This invite has readmitted a former member, so there is nothing to warn of.
  if (isUsed && system.revocationsOf(author) !== undefined) return undefined;
  // Nor is there if an admin has done that while the invite's holder waited.
  const madeId = key && system.admissionOf(key as PubKey);
  const backId = readmissionOf(system, system.recoveryKeyOf(author) ?? author);
  if (madeId && backId && compareBytes(backId, madeId) > 0) return undefined;
  const member = `this is the member "${system.memberName(author) || shortForm(author)}" already`;
  return isUsed
    ? `${member}, now ${oneOf(role)}: the invite is used up, and admitted nobody new`
    : `${member}, ${oneOf(role)}: the invite was not used`;
}

/** The hash of the secret; undefined for the creator. */
function firstInviteOf(system: Store["system"], member: PubKey): Uint8Array | undefined {
  const row = system.op(system.admissionOf(member)!);
  const op = row?.op?.op;
  const admitter = row?.author as PubKey | undefined;
  if (admitter && system.isTicket(admitter)) return keyInviteId(admitter);
  // A recovery key that has used a ticket admits the first device.
  const ticket =
    admitter &&
    system.kindOf(admitter) === KeyKind.RECOVERY &&
    !equalBytes(admitter, member) &&
    system.standingOf(admitter)!.terms[0]?.by;
  if (ticket && system.invite(keyInviteId(ticket))?.users.some((user) => equalBytes(user, member)))
    return keyInviteId(ticket);
  return op?.oneofKind === "admit"
    ? op.admit.secretHash
    : op?.oneofKind === "redeem"
      ? op.redeem.secretHash
      : undefined;
}
