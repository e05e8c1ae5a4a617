/**
 * A newcomer signs the admission of its first device itself, with the key of its invite or of its new phrase. People
 * do not know of these keys: to them, the inviter has given the role, and the newcomer has joined.
 */
import { equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { keyInviteId, KeyKind, type SystemState } from "@lattice/systemstore";

/** Whether the op `id` is such an admission of `device`. The creator of a team with a phrase has one too. */
export function isEnrolment(members: SystemState, device: PubKey, id: IntentionId): boolean {
  const admission = members.admissionOf(device);
  const author = admission && equalBytes(admission, id) ? authorOf(members, id) : undefined;
  if (author === undefined || members.kindOf(author) === KeyKind.UNSPECIFIED) return false;
  // A ticket is not a key of the person that its user founds.
  if (members.isTicket(author)) return equalBytes(members.personOf(device), device);
  const first = members.keysOf(author).find((key) => members.kindOf(key) === KeyKind.UNSPECIFIED);
  return first !== undefined && equalBytes(first, device);
}

/** The member that stands behind the last change of a role. For the creator, that is the creator. */
export function granterOf(members: SystemState, member: PubKey): PubKey {
  const { id, by } = members.lastChangeOf(member)!;
  const isByPhrase = members.kindOf(by) === KeyKind.RECOVERY && isEnrolment(members, member, id);
  const key = isByPhrase ? (authorOf(members, members.admissionOf(by)) ?? member) : by;
  return inviterOf(members, key) ?? key;
}

/** A ticket belongs to no person, so its inviter stands behind what it signs. */
export function signerOf(members: SystemState, author: PubKey): PubKey {
  return (members.isTicket(author) ? inviterOf(members, author) : undefined) ?? author;
}

function inviterOf(members: SystemState, key: PubKey): PubKey | undefined {
  return members.invite(keyInviteId(key))?.inviter as PubKey | undefined;
}

/** Undefined for the genesis, which is not an op. */
function authorOf(members: SystemState, id: IntentionId | undefined): PubKey | undefined {
  return id && (members.op(id)?.author as PubKey | undefined);
}
