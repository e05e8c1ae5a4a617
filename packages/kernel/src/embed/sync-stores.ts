/** Syncs two copies of a store that are open in the same program. `@lattice/stream` does this over a network. */
import { checkArguments, equalBytes, kindOf, LatticeError } from "@lattice/model";
import { toBatches } from "../log/outgoing.ts";
import type { Store } from "../driver/store.ts";
import { clockError } from "./wrong-clock.ts";

/**
 * Gives each copy everything that only the other one has, and resolves when both have it on disk. Throws
 * `failed-precondition` if they are not copies of one store, or if a wrong clock has kept writes back.
 */
export async function syncStores(a: Store, b: Store, ...surplus: []): Promise<void> {
  checkArguments("syncStores", surplus, []);
  assertCopies(a, b);
  const sessions: Store[] = [];
  try {
    for (const store of [a, b]) {
      sessions.push(store);
      // As in a session, new writes count as sent.
      store.replica.withheld.countSession(1);
      await store.history.unsent.release();
      if (store.history.floating.count() > 0) await store.reconsider();
    }
    // New intentions can make a copy accept earlier writes, which the other may lack.
    while ((await send(a, b)) + (await send(b, a)) > 0);
    const error = clockError(a, (id) => b.log.has(id)) ?? clockError(b, (id) => a.log.has(id));
    if (error !== undefined) throw error;
  } finally {
    for (const store of sessions) store.replica.withheld.countSession(-1);
  }
}

function assertCopies(a: Store, b: Store): void {
  for (const store of [a, b] as (Partial<Store> | undefined)[])
    if (typeof store?.ingest !== "function")
      throw new LatticeError("invalid-argument", `syncStores needs two open stores, not ${kindOf(store)}`);
  if (!equalBytes(a.genesisHash, b.genesisHash))
    throw new LatticeError(
      "failed-precondition",
      "these are two different stores: open the second one with copyOf, in an empty directory",
    );
  if (equalBytes(a.author, b.author))
    throw new LatticeError(
      "failed-precondition",
      "both copies have the same identity: delete identity.key in the directory of one of them, then admit its new author",
    );
}

/** Returns how many writes were new to the receiver. */
async function send(from: Store, to: Store): Promise<number> {
  const { log, replica } = from;
  const missing = [...replica.offered.ids()].filter((id) => !to.log.has(id)).map((id) => log.wseqOf(id)!);
  const records = missing.sort((x, y) => x - y).map((wseq) => log.at(wseq));
  let newCount = 0;
  for (const { items } of toBatches(log, records)) newCount += (await to.ingest(items)).witnessed.length;
  return newCount;
}
