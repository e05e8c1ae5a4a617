/**
 * Gives a device an account when it first needs one. Users never create an account themselves: it comes with the first
 * team that they create or join, or with the first link for another device.
 */
import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason } from "@lattice/model";
import type { AccountTasks } from "./background/account-tasks.ts";
import type { OwnAccount } from "./own-account.ts";
import { createUnlessPresent } from "./own/create-account.ts";
import { needsExistingPhrase } from "./phrase-errors.ts";

/** Makes sure that the next team of this device gets the account's phrase, and all its present devices. */
export async function prepareForNewTeam(tasks: AccountTasks, phrase: string | undefined): Promise<void> {
  const { own } = tasks.parts;
  const root = await ensureAccount(tasks, phrase);
  // A sync with the keepers shows which devices the account has now. If it fails, this node goes on with the devices
  // that it knows.
  await own.encryption.keepers.tell(root);
  // This task reads the phrase's public key from the account, and makes this node use it for new teams.
  await tasks.writes.run();
  // That key is in an encrypted note, so it is missing while this device cannot decrypt the account.
  if (own.ports.people.hasPhrase) return;
  const text = reason`this device lacks the keys of its account: ${advice("retry", "try again")} when it has synced`;
  throw new LatticeError("unavailable", text);
}

/**
 * Like `prepareForNewTeam`, for a top-level store (a *root*) that is created without asking the user or waiting for the
 * network. Instead of refusing, it resolves with false, and the root is created outside the account. That happens if a
 * new account would need the user to type their phrase, or if the account has ended, is damaged, or cannot be read yet.
 */
export async function prepareForNewRoot(tasks: AccountTasks): Promise<boolean> {
  const { own } = tasks.parts;
  const { people } = own.ports;
  const needsUsersPhrase = wouldGeneratePhrase(own) && (people.hasPhrase || rootsWithPhrase(own).length > 0);
  if (needsUsersPhrase || own.whyClosed !== undefined || own.whyEnded !== undefined) return false;
  await ensureAccount(tasks);
  await tasks.writes.run();
  return people.hasPhrase;
}

/** Returns the account's root. If there is none, it creates one, with the given phrase or a new one. */
export function ensureAccount(tasks: AccountTasks, phrase?: string): Promise<Store> {
  const { own } = tasks.parts;
  // Calls take turns, so that two at once do not create two accounts.
  return own.inTurn(async () => {
    // A person who has a phrase for their stores must give that one, or they would end up with two phrases.
    if (phrase === undefined && wouldGeneratePhrase(own) && rootsWithPhrase(own).length > 0)
      throw needsExistingPhrase();
    // Those who watch the account's status are told even of a failure, because a failed attempt may have saved a new
    // phrase.
    return await createUnlessPresent(own, phrase).finally(() => tasks.noteChange());
  });
}

/** A phrase that an earlier attempt has generated stays on the device as `unsaved`, and is used again. */
function wouldGeneratePhrase(own: OwnAccount): boolean {
  return own.root === undefined && own.phrase.unsaved === undefined;
}

/** The roots other than the account in which this node's person has a recovery phrase. */
export function rootsWithPhrase(own: OwnAccount): Store[] {
  return own.otherRoots().filter(({ system, author }) => system.recoveryKeyOf(author) !== undefined);
}
