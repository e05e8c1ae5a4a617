/**
 * Words the advice in a warning or an error that tells the user to remove a device or a phrase (people.md §2). The user
 * may lack the right to do that, so this finds who has it: "use laptop, or ask Ann".
 *
 * A *root* is a store without a parent, which holds the members. A key *outranks* the keys that it may revoke. Those
 * are the younger keys of its own person and, for an admin or owner, all with a lower role, or with the same role from
 * a later grant. Being an admin is therefore not always enough, and nobody at all outranks the first owner. A *senior*
 * of some keys outranks all of them.
 */
import type { Store } from "@lattice/kernel";
import { advice, equalBytes, joinReasons, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { RootView } from "../root-view.ts";

/** The last resort against a key that has no senior. */
export const COPY_WITHOUT = reason`for a team without it, ${advice("copy-store", "copy the store")}`;

export interface Removable {
  /** The keys to remove. */
  readonly targets: readonly PubKey[];
  /** The keys of those recovery phrases of this node's person that the user has lost. */
  readonly lostPhrases?: readonly PubKey[];
}

/** Returns `removal` if this node's user can follow it, and otherwise what they can do instead. */
export function removalAdvice(root: Store, removable: Removable, removal: Reason): Reason {
  if (mayRemove(root, removable)) return removal;
  const seniors = askSeniorsAdvice(root, removable.targets);
  return seniors ? reason`${seniors} to remove it` : reason`nobody outranks it; ${COPY_WITHOUT}`;
}

/** Whether this node can remove the keys, by itself or with a phrase of its person. */
export function mayRemove(root: RootView, { targets, lostPhrases = [] }: Removable): boolean {
  const isUsable = (phrase: PubKey): boolean => !lostPhrases.some((lost) => equalBytes(lost, phrase));
  const signers = [root.author, ...root.system.recoveryKeysOf(root.author).filter(isUsable)];
  return signers.some((key) => isSenior(root, key, targets));
}

/** Whether this node could remove the keys with a lost phrase, and in no other way. */
export function needsLostPhrase(root: RootView, removable: Removable): boolean {
  return !mayRemove(root, removable) && mayRemove(root, { targets: removable.targets });
}

/**
 * Advises another device of the user, or another person, that can remove the keys: "use laptop, or ask Ann". Undefined
 * if there is neither.
 */
export function askSeniorsAdvice(root: Store, targets: readonly PubKey[]): Reason | undefined {
  const { system, author } = root;
  const isOwn = (key: PubKey): boolean => equalBytes(system.personOf(key), system.personOf(author));
  // A phrase counts only if its person has a device on which to type it.
  const phrases = system.recoveryKeys().filter((key) => system.devicesOf(key).length > 0);
  const seniors = [...system.memberKeys(), ...phrases].filter(
    (key) => !equalBytes(key, author) && isSenior(root, key, targets),
  );

  const steps: Reason[] = [];
  const device = seniors.find((key) => isOwn(key) && system.isMember(key));
  if (device) steps.push(`use ${system.deviceName(device) || shortForm(device)}`);
  const other = seniors.find((key) => !isOwn(key));
  if (other) {
    const name = system.personName(other) || shortForm(other);
    steps.push(advice("ask-admin", `ask ${name}`, name));
  }
  return steps.length > 0 ? joinReasons(steps, ", or ") : undefined;
}

function isSenior({ roster }: RootView, key: PubKey, targets: readonly PubKey[]): boolean {
  return targets.every((target) => roster.mayRevoke(key, target));
}
