/**
 * Remembers in which form the user has their recovery phrase: as words, in a passkey, or not at all (accounts.md). The
 * device deletes the phrase itself. So this *evidence* is its only reason to believe that the user could come back
 * after a sign-out or the loss of the device.
 *
 * The setting is named after the account's hash, because a device that signs in reads a passkey before it has joined
 * that account.
 */
import type { Store } from "@lattice/kernel";
import { toHex, type Hash } from "@lattice/model";
import type { Inventory } from "../../../stores/inventory.ts";
import { passkeyBoxes } from "./stored-boxes.ts";

/** These names are on disk. */
export type PhraseEvidence =
  /** The user has typed the words. */
  | "words"
  /** A passkey that is backed up holds the phrase. The user can delete it, and no device would hear of that. */
  | "synced-passkey"
  /** A sign-in has used a passkey that is not backed up, and so is lost with the one device that holds it. */
  | "bound-passkey"
  /** The user has said that the phrase is lost. */
  | "lost";

export function phraseEvidence(inventory: Inventory, account: Store): PhraseEvidence {
  // Nothing is noted by releases up to 0.5, or on a device that another one has invited into the account. A device
  // makes such an invite only once the phrase is saved, so the user has it in some form. If the account has a passkey's
  // copy (a *box*), that may be the only one, so the words are not assumed.
  const assumed = (): PhraseEvidence => (passkeyBoxes(account).length > 0 ? "synced-passkey" : "words");
  return notedEvidence(inventory, account.genesisHash) ?? assumed();
}

/**
 * Whether the phrase that a call is given may have come from a passkey. An app passes a typed phrase and a passkey's
 * phrase as the same text. So after a passkey was used, only `confirmPhrase` shows that the user has the words.
 */
export function mayBeFromPasskey(inventory: Inventory, account: Hash): boolean {
  const noted = notedEvidence(inventory, account);
  return noted === "synced-passkey" || noted === "bound-passkey";
}

/**
 * Notes that a passkey has given the phrase. Better evidence stays, because a user who uses a passkey still has their
 * words, or their synced passkey.
 */
export async function notePasskey(inventory: Inventory, account: Hash, isSynced: boolean): Promise<void> {
  const noted = notedEvidence(inventory, account);
  if (noted === "words" || noted === "synced-passkey") return;
  await noteEvidence(inventory, account, isSynced ? "synced-passkey" : "bound-passkey");
}

/** Undefined forgets what was noted. */
export async function noteEvidence(
  inventory: Inventory,
  account: Hash,
  evidence: PhraseEvidence | undefined,
): Promise<void> {
  if (evidence === notedEvidence(inventory, account)) return;
  await inventory.putSetting(settingOf(account), evidence ?? "");
}

function notedEvidence(inventory: Inventory, account: Hash): PhraseEvidence | undefined {
  return (inventory.setting(settingOf(account)) || undefined) as PhraseEvidence | undefined;
}

function settingOf(account: Hash): string {
  return `phrase-evidence/${toHex(account)}`;
}
