/** Finds the keys that do not belong in an account: those that were removed, and those of other people. */
import type { Store } from "@lattice/kernel";
import { equalBytes, type PubKey } from "@lattice/model";

/**
 * Whether another key has taken this one out of the root. A device that has signed out does not count, because it has
 * given up its role by itself. A key does count if its admission has lost its effect with the removal of its admitter.
 */
export function wasRemoved({ system }: Pick<Store, "system">, key: PubKey): boolean {
  if (system.admissionOf(key) === undefined || system.isMember(key)) return false;
  return !equalBytes(system.lastChangeOf(key)!.by, key);
}

/**
 * The members of an account's root that belong to another person than the one that has founded it. A thief can admit
 * those.
 */
export function strangersIn({ system, history }: Store): PubKey[] {
  const accountPerson = history.genesis.intention.author;
  return system.memberKeys().filter((key) => !equalBytes(system.personOf(key), accountPerson));
}
