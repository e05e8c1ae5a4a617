/**
 * Small questions about the keys of a *root* store, which lists a team's members. All changes of a role ask them.
 *
 * A person is a group of keys. Each is a device, an invite, or a *recovery key*, which the person's recovery phrase
 * opens. The checks for a kind or a person ignore roles, so they also hold for a key that was removed.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, type SystemState } from "@lattice/systemstore";

/**
 * An op that has given a key a role, with the revocations that end it. It puts the key into one `person`, and names
 * none if the key is a person of its own. The system table calls it a `Term`.
 */
export type Grant = weaver.Term;

/**
 * The grants of a key that count, oldest first, even if they have ended. A grant does not count if its author had no
 * right to make it. Without any grant, none of the key's writes count.
 */
export function grantsOf(system: SystemState, key: PubKey): readonly Grant[] {
  return system.standingOf(key)?.terms ?? [];
}

/** Undefined for a grant that another kind of op has made, such as the store's first write. */
export function admitOpOf(system: SystemState, grant: Grant | undefined): weaver.Admit | undefined {
  const op = grant && system.op(grant.id as IntentionId)?.op?.op;
  return op?.oneofKind === "admit" ? op.admit : undefined;
}

export function includesBytes(list: readonly Uint8Array[], bytes: Uint8Array): boolean {
  return list.some((each) => equalBytes(each, bytes));
}

/** A device is a key of no special kind. */
export function isDevice(system: SystemState, key: PubKey): boolean {
  return system.kindOf(key) === KeyKind.UNSPECIFIED;
}

export function isInvite(system: SystemState, key: PubKey): boolean {
  return system.kindOf(key) === KeyKind.INVITE;
}

export function isSamePerson(system: SystemState, key: PubKey, other: PubKey): boolean {
  return equalBytes(system.personOf(key), system.personOf(other));
}

/** Whether this node is an admin or an owner. */
export function isAdminOf({ roster, author }: Store): boolean {
  return roster.can(author, "admin");
}
