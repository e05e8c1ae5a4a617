/** Syncs two copies of a store that are open in the same program. `@lattice/stream` does this over a network. */
import { checkArguments, equalBytes, kindOf, LatticeError, type IntentionId } from "@lattice/model";
import { LOOKUP_STEP_COUNT } from "../base/limits.ts";
import { differenceError } from "../compare/state-difference.ts";
import { toBatches } from "../log/outgoing.ts";
import type { Store } from "../driver/store.ts";
import { noteSynced } from "./embedding.ts";
import { clockError } from "./wrong-clock.ts";

/**
 * Gives each copy everything that only the other one has, and resolves when both have it on disk. Throws
 * `failed-precondition` if they are not copies of one store, if a wrong clock has kept writes back, or if their
 * code gives the same writes different results.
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
    for (const store of [a, b]) await store.state?.rebuilt();
    const error = clockError(a, (id) => b.log.has(id)) ?? clockError(b, (id) => a.log.has(id));
    if (error !== undefined) throw error;
    noteSynced(a, b.author);
    noteSynced(b, a.author);
  } finally {
    for (const store of sessions) store.replica.withheld.countSession(-1);
  }
  await assertSameState(a, b);
}

/** A copy that is being rebuilt has no state to compare, so this waits for it. */
async function assertSameState(a: Store, b: Store): Promise<void> {
  if (a.state === undefined || b.state === undefined) return;
  await Promise.all([a.state.rebuilt(), b.state.rebuilt()]);
  const summary = b.state.summaries.own([a.state.summaries.code]);
  if (a.state.summaries.compare(summary) !== "different") return;
  const error = differenceError(a, b.author, summary);
  // The code of either copy may have changed unnoticed. If a replay fails, the difference is still reported.
  await Promise.allSettled([a.checkCode(), b.checkCode()]);
  throw error;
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
  const pacer = from.pacer();
  let newCount = 0;
  for (const { items } of toBatches(from.log, await missingPositions(from, to))) {
    newCount += (await to.ingest(items)).witnessed.length;
    await pacer.pause();
  }
  return newCount;
}

/** Returns where the writes that the receiver lacks are in the sender's log, in the order of that log. */
async function missingPositions(from: Store, to: Store): Promise<number[]> {
  const { log, replica } = from;
  const pacer = from.pacer();
  // A write that is made during a pause can have its parent in a page that has passed.
  const lastWseq = log.head.wseq;
  const positions: number[] = [];
  for (let next: IntentionId | undefined; ; await pacer.pause()) {
    const page = Iterator.from(replica.offered.ids(next)).take(LOOKUP_STEP_COUNT).toArray();
    next = page.length === LOOKUP_STEP_COUNT ? page.pop() : undefined;
    for (const id of page) if (!to.log.has(id)) positions.push(log.wseqOf(id)!);
    if (next === undefined) return positions.filter((wseq) => wseq <= lastWseq).sort((x, y) => x - y);
  }
}
