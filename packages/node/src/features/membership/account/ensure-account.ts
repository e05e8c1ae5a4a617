/**
 * Gives a device an account when it first needs one. Users never create an account themselves: it comes with the first
 * team that they create or join, or with the first link for another device.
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
  // The sync shows which devices the account has now, and the task makes this node use the account's phrase.
  await own.encryption.keepers.tell(root);
  await tasks.writes.run();
  if (own.ports.people.hasPhrase) return;
  const text = reason`this device lacks the keys of its account: ${advice("retry", "try again")} when it has synced`;
  throw new LatticeError("unavailable", text);
}

/** Returns the account's root. If there is none, it creates one, with the given phrase or a new one. */
export function ensureAccount(tasks: AccountTasks, phrase?: string): Promise<Store> {
  const { own } = tasks.parts;
  return own.inTurn(async () => {
    const wouldDrawPhrase = phrase === undefined && own.root === undefined && own.unsavedPhrase === undefined;
    if (wouldDrawPhrase && rootsWithPhrase(own).length > 0) throw needsExistingPhrase();
    return await own.ensure(phrase).finally(() => tasks.noteChange());
  });
}

/** The roots other than the account in which this node's person has a recovery phrase. */
export function rootsWithPhrase(own: OwnAccount): Store[] {
  return own.otherRoots().filter(({ system, author }) => system.recoveryKeyOf(author) !== undefined);
}
