/**
 * Gives a device an account when it first needs one. An *account* is an encrypted root store that lists one person's
 * teams and devices, and whose id follows from their recovery phrase. Users never create an account themselves: it
 * comes with the first team that they create or join, or with the first link for another device.
 */
import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason } from "@lattice/model";
import type { AccountTasks } from "./background/account-tasks.ts";
import type { OwnAccount } from "./own-account.ts";
import { needsExistingPhrase } from "./phrase-errors.ts";

/**
 * Makes sure that a team which this device creates or joins next gets the account's phrase, and all its present
 * devices.
 */
export async function prepareForNewTeam(tasks: AccountTasks, phrase: string | undefined): Promise<void> {
  const { own } = tasks.parts;
  const root = await ensureAccount(tasks, phrase);
  // `tell` syncs with the keepers, which shows which devices the account has now. If it fails, this node goes on with
  // those that it knows.
  await own.encryption.keepers.tell(root);
  // This task reads the phrase's public key from the account, and makes this node use it for new teams.
  await tasks.writes.run();
  // That key is in an encrypted note, so it is missing while this device cannot decrypt the account.
  if (own.ports.people.hasPhrase) return;
  const text = reason`this device lacks the keys of its account: ${advice("retry", "try again")} when it has synced`;
  throw new LatticeError("unavailable", text);
}

/**
 * Like `prepareForNewTeam`, without the network. Resolves with false instead of a refusal: if a new account would need
 * the phrase that the person has, or if the account has ended, is damaged, or cannot be read yet.
 */
export async function prepareForNewRoot(tasks: AccountTasks): Promise<boolean> {
  const { own } = tasks.parts;
  const { people } = own.ports;
  const isPhraseNeeded = wouldDrawPhrase(own) && (people.hasPhrase || rootsWithPhrase(own).length > 0);
  if (isPhraseNeeded || (own.whyClosed ?? own.whyEnded) !== undefined) return false;
  await ensureAccount(tasks);
  await tasks.writes.run();
  return people.hasPhrase;
}

/** Returns the account's root. If there is none, it creates one, with the given phrase or a new one. */
export function ensureAccount(tasks: AccountTasks, phrase?: string): Promise<Store> {
  const { own } = tasks.parts;
  // Calls take turns, so that two at once do not create two accounts.
  return own.inTurn(async () => {
    // A person who has a phrase for their stores must give that one, or they would end up with two.
    if (phrase === undefined && wouldDrawPhrase(own) && rootsWithPhrase(own).length > 0)
      throw needsExistingPhrase();
    // Those who watch the account's status are told even of a failure, which may have stored such a phrase already.
    return await own.ensure(phrase).finally(() => tasks.noteChange());
  });
}

/**
 * An unsaved phrase is one that this device has drawn, and that the user has not typed back. If an earlier attempt has
 * left one, `ensure` uses it again and draws none.
 */
function wouldDrawPhrase(own: OwnAccount): boolean {
  return own.root === undefined && own.phrase.unsaved === undefined;
}

/** The roots other than the account in which this node's person has a recovery phrase. */
export function rootsWithPhrase(own: OwnAccount): Store[] {
  return own.otherRoots().filter(({ system, author }) => system.recoveryKeyOf(author) !== undefined);
}
