/**
 * Finds the keepers at which a recovery would silently bring back an old state (accounts.md).
 *
 * A user may recover at any keeper of their account, and an app always asks the same one. That keeper may be behind, as
 * long as it leads to the others. But one that was down while another was added is *uninformed*: the recovered device
 * would never hear of the keeper that has the later writes.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, type PubKey, type Reason } from "@lattice/model";
import { confirms } from "../../../copies/receipts/receipt-counts.ts";
import { writeOf } from "../../people/write-of.ts";
import type { AccountParts } from "../account-parts.ts";
import type { OwnAccount } from "../own-account.ts";
import { isSilent } from "./holders.ts";

/** A keeper that has lost its last team or has fallen silent may never return, so the account does not wait for it. */
export function uninformedKeepers({ own, keepers }: AccountParts, account: Store): Reason[] {
  const { membership } = own.ports;
  return membership
    .keepersOf(account)
    .filter((keeper) => keepers.isWanted(keeper) && !isSilent(own, account, keeper))
    .filter((keeper) => isUninformed(own, account, keeper))
    .map((keeper) => {
      const text = reason`${membership.labelOf(account, keeper)} has not heard of the account's newer keeper, so a recovery there would lack your latest writes: ${advice("retry", "try again")} when it is online; if it is gone, an admin can remove it from your teams`;
      return own.encryption.keepers.outdated(account, keeper)[0] ?? coded("account-not-kept", {}, text);
    });
}

function isUninformed(
  { ports, encryption: { keepers } }: OwnAccount,
  account: Store,
  keeper: PubKey,
): boolean {
  const { receipts, connector } = ports;
  const receipt = receipts.of(account, keeper);
  // A keeper without the account refuses a recovery, and so misleads nobody.
  if (receipt === undefined || receipts.isAbsent(account, keeper)) return false;
  // A connected keeper hears of another one at once, if it has room.
  const isConnected = connector.session(account, keeper)?.isLive === true;
  if (isConnected && keepers.quotas.warnings(account).length === 0) return false;

  const additions = keepers.additionsBesides(account, keeper).map((id) => writeOf(account, id).intention);
  return !confirms(account.history.local, receipt, additions);
}
