/**
 * Small questions about the keys of a root store, which all changes of a role ask.
 *
 * A person is a group of keys. Each is a device, a recovery key or an invite. The checks for a kind or
 * a person ignore roles, so they also hold for a key that was removed.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type PubKey } from "@lattice/model";
import { KeyKind, type SystemState } from "@lattice/systemstore";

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
