/**
 * Deletes this device's copy of its account, or of a team, without checking for a loss of data. That is up to the
 * callers. Other devices keep their copies.
 *
 * The node's settings go with the account: which store it is, its phrase, and the teams that were about to join it. An
 * *unsaved* phrase is one that this device has generated, and that the user has not typed back yet.
 */
import type { Store } from "@lattice/kernel";
import type { Entry } from "../../../../stores/store-catalog.ts";
import { noteEvidence } from "../../passkeys/phrase-evidence.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";
import { accountHexIn, setAccountHex, setUnsavedPhrase } from "../account-settings.ts";
import { setPendingMove } from "../move/pending-move.ts";
import type { OwnAccount } from "../own-account.ts";
import { clearEntering } from "../teams/team-settings.ts";

/** Removes the account from this node. It writes to no store, so the teams and this device's membership stay. */
export async function discardAccount(own: OwnAccount): Promise<void> {
  const { inventory, people } = own.ports;
  if (accountHexIn(inventory) === undefined) return;
  // The node stops using the account's phrase, or a phrase that nobody has any more would seem to protect new stores.
  // This comes first, because the check reads the copy.
  if (usesPhraseOfAccount(own)) await people.usePhrase(undefined);
  await removeEntry(own, own.entry);
  await setAccountHex(inventory, undefined);
  await setUnsavedPhrase(inventory, undefined);
  // The teams that this node is still joining were meant for this account, and must not be listed in the next one.
  await clearEntering(inventory);
}

/** Also removes the account that this device is moving out of, with the record of that move. */
export async function discardBothAccounts(own: OwnAccount): Promise<void> {
  await removeEntry(own, own.formerEntry);
  if (own.isMoving) await setPendingMove(own.ports.inventory, undefined);
  await discardAccount(own);
}

/**
 * Whether the phrase key that this node gives to new stores came with the account. An unsaved phrase shows that even
 * without a copy, because it is generated only for an account.
 */
function usesPhraseOfAccount(own: OwnAccount): boolean {
  const { phraseKey } = own.ports.people;
  const store = own.entry?.store;
  if (phraseKey === undefined) return false;
  return own.phrase.unsaved !== undefined || (store !== undefined && isPhraseKeyOf(store, phraseKey));
}

/** Deletes this node's copy of any root and its children, even if no other node has all their writes. */
export function removeCopy(own: OwnAccount, root: Store): Promise<void> {
  return removeEntry(own, own.ports.catalog.entryOf(root));
}

export async function removeEntry(own: OwnAccount, entry: Entry | undefined): Promise<void> {
  const { catalog, stores, copyGuard, inventory } = own.ports;
  if (entry === undefined) return;
  const wasMember = entry.store?.roster.wasAdmitted(entry.store.author) === true;
  // With `force`, the guard checks nothing. It only withdraws this node's *receipts*, its confirmations of what it
  // holds, so that members stop counting on this copy, and then calls `letGo`.
  await copyGuard.release(entry, { force: true, letGo: () => stores.remove(catalog.subtree(entry)) });
  // The *evidence* says how the user has the phrase: as words, or in a passkey. It is deleted with a member's copy,
  // because a later sign-in notes it again. After a failed sign-in it stays, because the retry may not read the
  // passkey again.
  if (wasMember) await noteEvidence(inventory, entry.row.genesisHash, undefined);
}
