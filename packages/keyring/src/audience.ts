/** Who must get a new key, and no one else (encryption.md §2). Core. */
import { bytesKey, compareBytes, sha256All, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { keyInviteId, KeyKind, Role, type OpKind, type SystemState } from "@lattice/systemstore";
import { INVITES_MAX } from "./limits.ts";

/** The recipients depend on nothing else. So nodes with the same basis expect the same wraps. */
const ABOUT_MEMBERS: ReadonlySet<OpKind | undefined> = new Set([
  "admit",
  "revoke",
  "stepDown",
  "invite",
  "uninvite",
  "redeem",
  "setSchema",
] as const);

export function isAboutMembers({ op }: weaver.SystemOp): boolean {
  return ABOUT_MEMBERS.has(op.oneofKind);
}

/** The ids of all ops about members, in order. */
export function idsAboutMembers(system: SystemState): IntentionId[] {
  return system.opIndex
    .all()
    .filter(({ kind }) => ABOUT_MEMBERS.has(kind))
    .map(({ id }) => id);
}

/** `ids` are those of all ops about members, with or without effect, in order. */
export function basisOf(ids: readonly IntentionId[]): Uint8Array {
  return sha256All(ids);
}

/** The times at which the open invites expire. Empty below level 4, where release 0.3 expects their wraps until they are withdrawn. */
export function expiriesIn(system: SystemState): number[] {
  const invites = system.hasTickets() ? system.invites() : [];
  return invites.flatMap(({ key, expiresMs }) =>
    key && isOpen(system, key as PubKey, 0) ? Number(expiresMs) : [],
  );
}

/** The present devices, recovery keys and open invites, sorted. It leaves out invites that expire at `cutoffMs` or before. */
export function recipientsOf(system: SystemState, cutoffMs = 0): PubKey[] {
  const invites = system
    .allKeys()
    .filter((key) => system.kindOf(key) === KeyKind.INVITE && isOpen(system, key, cutoffMs))
    .sort((a, b) => compareBytes(system.admissionOf(a)!, system.admissionOf(b)!));
  const byPerson = Map.groupBy(invites, (key) => bytesKey(system.personOf(key)));
  const all = [
    ...system.memberKeys(),
    ...system.servedRecoveryKeys(),
    ...byPerson.values().flatMap((keys) => keys.slice(0, INVITES_MAX)),
  ];
  return [...new Map(all.map((key) => [bytesKey(key), key])).values()].sort(compareBytes);
}

/** An inviter that has left still knows the token. An older invite steps down when it is used, and a ticket does not. */
function isOpen(system: SystemState, key: PubKey, cutoffMs: number): boolean {
  const invite = system.roleNow(key) === Role.UNSPECIFIED ? undefined : system.invite(keyInviteId(key));
  if (invite?.revoked !== false || (cutoffMs > 0 && invite.expiresMs <= cutoffMs)) return false;
  return invite.uses === undefined || invite.usedBy.length === 0;
}
