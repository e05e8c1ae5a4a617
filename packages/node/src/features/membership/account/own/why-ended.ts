/**
 * Says why a device can no longer use its account, and what its user can do. The account may be archived or deleted, or
 * may have removed this device. A thief with another device of the account can cause that, so the advice includes the
 * way back.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type Reason } from "@lattice/model";
import type { Entry } from "../../../../stores/store-catalog.ts";
import { ACCOUNT_STORE_NAME } from "../account-genesis.ts";
import type { AccountPorts } from "../account-ports.ts";
import { returnAdvice } from "../removal/return-advice.ts";

const OTHERWISE_DELETE = reason`otherwise ${advice("delete-account", "delete it here too")}, which frees this device for another account`;

/** `entry` and `root` are this node's copy of the account. Undefined if the account has not ended. */
export function whyAccountEnded(ports: AccountPorts, entry: Entry, root: Store): Reason | undefined {
  const closure = ports.lifecycle.closureOf(entry);
  if (closure === undefined) return ports.departures.isOutside(root) ? deviceRemoved(ports) : undefined;
  if (closure.kind === "archived") return archived();
  // A deletion ends by removing the copy. So if this device has begun it and still has the copy, it has broken off.
  const isDeletedByThisDevice = equalBytes(closure.by, root.author);
  return isDeletedByThisDevice ? deletionUnfinished() : deletedElsewhere();
}

function deviceRemoved({ catalog, self }: AccountPorts): Reason {
  const text = reason`this device was removed from the account: if that was a mistake or a thief, ${returnAdvice(catalog.open(), self)}; ${OTHERWISE_DELETE}`;
  return coded("device-removed", {}, text);
}

function archived(): Reason {
  const text = reason`the account was archived: ${advice("unarchive", "unarchive it", ACCOUNT_STORE_NAME)}`;
  return coded("account-ended", {}, text);
}

function deletionUnfinished(): Reason {
  const text = reason`this device has not finished deleting the account: ${advice("delete-account", "delete it")} again`;
  return coded("account-deleted", {}, text);
}

function deletedElsewhere(): Reason {
  const text = reason`the account was deleted: if a thief has done that, ${advice("remove-from-account", "remove the stolen device")} as of before; ${OTHERWISE_DELETE}`;
  return coded("account-deleted", {}, text);
}
