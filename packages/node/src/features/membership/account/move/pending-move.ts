/**
 * What a node saves while it moves from one account to another, so that it can finish the move or go back after a
 * crash.
 *
 * The node's own settings name the new account during that time. This record has their earlier values.
 */
import { fromHex, toHex } from "@lattice/model";
import type { Inventory } from "../../../../stores/inventory.ts";

const SETTING = "account-move";

/** The settings of a node that belong to its account. */
export interface AccountSettings {
  /** The account's genesis hash. */
  readonly accountHex: string | undefined;
  /** The public key of its recovery phrase. */
  readonly phraseKey: Uint8Array | undefined;
  /** Its phrase, if that is still on this device because the user has not written it down. */
  readonly unsavedPhrase: string | undefined;
}

/** All fields describe the old account. */
export interface PendingMove extends AccountSettings {
  /**
   * The old phrase, encrypted for the new phrase. Finishing the move after a crash needs the old one, and the user then
   * types only the new one. Undefined if the move began without the words of either.
   */
  readonly sealedPhrase: Uint8Array | undefined;
}

/**
 * The JSON in the setting, whose field names are on disk and so cannot change. Bytes are in hex. An empty text is a
 * missing value, and an empty setting means that there is no move.
 */
type StoredMove = Record<"account" | "phraseKey" | "unsavedPhrase" | "sealed", string>;

export function pendingMove(inventory: Inventory): PendingMove | undefined {
  const text = inventory.secret(SETTING);
  return text ? decodeMove(JSON.parse(text) as StoredMove) : undefined;
}

export function setPendingMove(inventory: Inventory, move: PendingMove | undefined): Promise<void> {
  return inventory.putSecret(SETTING, move ? JSON.stringify(encodeMove(move)) : "");
}

function decodeMove({ account, phraseKey, unsavedPhrase, sealed }: StoredMove): PendingMove {
  return {
    accountHex: account || undefined,
    phraseKey: phraseKey ? fromHex(phraseKey) : undefined,
    unsavedPhrase: unsavedPhrase || undefined,
    sealedPhrase: sealed ? fromHex(sealed) : undefined,
  };
}

function encodeMove({ accountHex, phraseKey, unsavedPhrase, sealedPhrase }: PendingMove): StoredMove {
  return {
    account: accountHex ?? "",
    phraseKey: phraseKey ? toHex(phraseKey) : "",
    unsavedPhrase: unsavedPhrase ?? "",
    sealed: sealedPhrase ? toHex(sealedPhrase) : "",
  };
}
