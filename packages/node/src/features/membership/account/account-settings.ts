/**
 * The settings in which a node remembers its account. They say which store that is, and hold the recovery phrase until
 * the user has saved it elsewhere. A setting is stored as an empty text if it has no value.
 */
import type { Inventory } from "../../../stores/inventory.ts";

const ACCOUNT = "account";
const UNSAVED_PHRASE = "account-phrase";

/**
 * The genesis hash of the account's store, which identifies it, in hex. It is set before the node creates or joins that
 * store, so that the store is never taken for a team.
 */
export function accountHexIn(inventory: Inventory): string | undefined {
  return inventory.setting(ACCOUNT) || undefined;
}

export function setAccountHex(inventory: Inventory, hex: string | undefined): Promise<void> {
  return inventory.putSetting(ACCOUNT, hex ?? "");
}

/** The words of a phrase that this device has generated. They are deleted once the user has typed them back. */
export function unsavedPhraseIn(inventory: Inventory): string | undefined {
  return inventory.secret(UNSAVED_PHRASE) || undefined;
}

export function setUnsavedPhrase(inventory: Inventory, phrase: string | undefined): Promise<void> {
  return inventory.putSecret(UNSAVED_PHRASE, phrase ?? "");
}
