/**
 * Sets which account a node has, before it creates or joins that account. A node has only one. So an account that holds
 * nothing is replaced, and one that is in use makes the call fail, with advice on how to switch.
 */
import { advice, coded, codeIn, LatticeError, reason, toHex, type Hash, type Reason } from "@lattice/model";
import { accountHexIn, setAccountHex, setUnsavedPhrase } from "../account-settings.ts";
import type { OwnAccount } from "../own-account.ts";
import { discardAccount } from "./discard-account.ts";

/** The caller must be inside `own.inTurn`. */
export async function chooseAccount(
  own: OwnAccount,
  genesisHash: Hash,
  unsavedPhrase?: string,
): Promise<void> {
  const { inventory } = own.ports;
  if (accountHexIn(inventory) === toHex(genesisHash)) return;
  if (!own.isUnused)
    throw new LatticeError("already-exists", coded("account-exists", {}, otherAccountText(own)));

  await discardAccount(own);
  // The phrase is saved first, because a crash must not leave an account whose phrase nobody has.
  await setUnsavedPhrase(inventory, unsavedPhrase);
  await setAccountHex(inventory, toHex(genesisHash));
}

function otherAccountText({ whyEnded }: OwnAccount): Reason {
  const move = reason`if both are yours, ${advice("bring-teams", "bring its teams along")}, which gives them to all devices of the account that it enters`;
  // Deleting an account that has ended only takes it off this device, so that is advised. An archived account is the
  // exception, because it would be deleted everywhere.
  const isArchived = whyEnded !== undefined && codeIn(whyEnded)?.code === "account-ended";
  if (whyEnded === undefined || isArchived) return reason`this device has another account: ${move}`;
  return reason`this device has another account, which has ended here: first ${advice("delete-account", "delete it")}; or, ${move}`;
}
