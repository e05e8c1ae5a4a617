/**
 * Opens this node's copy of a store during a join, once a member or keeper, the `contact`, has accepted it. A new copy
 * has only the store's first write, the *genesis*, and the first sync brings the rest.
 *
 * A copy may exist already, because an earlier join has broken off, or because this node had left. What the node has
 * saved about that copy is then corrected, so that it syncs with the new contact.
 */
import type { Store } from "@lattice/kernel";
import { coded, codeIn, equalBytes, LatticeError, reason, type Reason } from "@lattice/model";
import type { Membership } from "../../../stores/membership.ts";
import { awaitsFirstSync, type Entry, type StoreCatalog } from "../../../stores/store-catalog.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { Returns } from "../../history/recovery/returns.ts";
import type { Acceptance } from "./acceptance.ts";

/** This node's copy of the team's top store, which is open. */
export type Copy = Entry & { readonly store: Store };

interface CopyPorts {
  readonly stores: Stores;
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly returns: Returns;
}

export async function openCopy({ genesis, contact, wasMember }: Acceptance, ports: CopyPorts): Promise<Copy> {
  const { stores, catalog, membership, returns } = ports;
  // The `row` is what this node saves about the store. The node trusts its `inviter` until the log shows the members. A
  // node that `wasMember` may have written before, so `isReturning` blocks its writes until the earlier ones are back.
  // A new write would *fork* its chain: two of its writes would have the same predecessor. `partial` keeps reads from
  // taking the copy for complete. `begin` ignores these fields if the copy exists.
  const origin = { inviter: contact, ...(wasMember === true && { isReturning: true }) };
  const { store, problem, ...entry } = await stores.begin(genesis, { ...origin, partial: "join" });
  if (store === undefined)
    throw new LatticeError(
      "failed-precondition",
      unfinished(reason`joined, but the store is not open: ${problem}`),
    );

  // A node that had left the store is back in it.
  const row = { ...entry.row, leaving: undefined };
  if (entry.row.leaving !== undefined) await stores.putRow(store, row);

  // An earlier attempt may have left a copy that knows no other member: it has only this node's own genesis, or it
  // waits for a contact that the log does not show as a member. This node then returns through the new contact.
  const knowsOnlyItself =
    store.history.local.summary().count === 1 && store.system.admissionOf(store.author) !== undefined;
  if (wasMember === true && (knowsOnlyItself || membership.unprovenContact(store) !== undefined))
    // `attach` blocks the writes of a returning copy. It runs even if the disk fails, because `putRow` has then changed
    // the row in memory.
    await stores.putRow(store, { ...row, ...origin }).finally(() => returns.attach(store));
  // A copy whose first sync has broken off may know only the earlier contact, which may never come back.
  else if (awaitsFirstSync({ row, store }) && !equalBytes(row.inviter!, contact))
    await stores.putRow(store, { ...row, inviter: contact });
  // The catalog has the latest row, unless the store was closed meanwhile.
  return { row, problem, ...catalog.entryOf(store), store };
}

/**
 * Gives a text the code `join-unfinished`, unless it has the code of its cause, such as a full disk, which says more.
 */
export function unfinished(text: Reason): Reason {
  return codeIn(text) ? text : coded("join-unfinished", {}, text);
}
