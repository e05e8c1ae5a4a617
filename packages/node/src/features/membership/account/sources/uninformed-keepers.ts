/**
 * Finds the keepers at which a recovery would silently bring back an old state (accounts.md).
 *
 * A user may recover at any keeper of their account, and an app always asks the same one. That keeper may be behind, as
 * long as it leads to the others. Say keeper A is down while Ann's account adds keeper B. Then A is *uninformed*: a
 * device that recovers at A would never hear of B, which has the later writes.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, type PubKey, type Reason } from "@lattice/model";
import { confirms } from "../../../copies/receipts/receipt-counts.ts";
import { writeOf } from "../../people/write-of.ts";
import type { AccountParts } from "../account-parts.ts";
import { isUninformed, type KeeperFacts } from "../recovery/gap-rules.ts";
import { isSilent } from "./holders.ts";

/**
 * Returns a warning for each such keeper. One that is unwanted or silent does not count, because it may never return.
 * Nor does one that lacks the account, and so refuses a recovery, or one that is connected and has room for the news.
 */
export function uninformedKeepers(parts: AccountParts, account: Store): Reason[] {
  const { own } = parts;
  const { membership } = own.ports;
  return membership
    .keepersOf(account)
    .filter((keeper) => isUninformed(factsOf(parts, account, keeper)))
    .map((keeper) => {
      const text = reason`${membership.labelOf(account, keeper)} has not heard of the account's newer keeper, so a recovery there would lack your latest writes: ${advice("retry", "try again")} when it is online; if it is gone, an admin can remove it from your teams`;
      // If the keeper's software is too old, that warning is shown instead.
      return own.encryption.keepers.outdated(account, keeper)[0] ?? coded("account-not-kept", {}, text);
    });
}

function factsOf({ own, keepers }: AccountParts, account: Store, keeper: PubKey): KeeperFacts {
  const { receipts, connector, encryption } = own.ports;
  // A *receipt* is the keeper's signed statement of the writes that it has.
  const receipt = receipts.of(account, keeper);
  // These are the writes that have added the other keepers to the account.
  const additionIds = encryption.keepers.additionsBesides(account, keeper);
  const additions = additionIds.map((id) => writeOf(account, id).intention);
  return {
    isWanted: keepers.isWanted(keeper),
    isSilent: isSilent(own, account, keeper),
    hasAccount: receipt !== undefined && !receipts.isAbsent(account, keeper),
    isConnected: connector.session(account, keeper)?.isLive === true,
    hasRoom: encryption.keepers.quotas.warnings(account).length === 0,
    knowsOtherKeepers: receipt !== undefined && confirms(account.history.local, receipt, additions),
  };
}
