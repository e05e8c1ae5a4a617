/** Makes nodes do now what they would do within the next seconds. */
import { loadNotices } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { toHex } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { Activity } from "./activity.ts";

/** Goes on until a round changes nothing, because a write or a receipt moves only one step in each. */
export async function settle(nodes: () => readonly Node[], activity: Activity): Promise<void> {
  const stores = (): (readonly [Node, Store])[] =>
    nodes().flatMap((node) =>
      node.entries().flatMap(({ store }) => (store?.isOpen === true ? [[node, store] as const] : [])),
    );
  const forEach = <T>(step: (node: Node, store: Store) => Promise<T>): Promise<(T | undefined)[]> =>
    Promise.all(
      stores().map(([node, store]) =>
        step(node, store).catch((error: unknown) => {
          // A store that closes meanwhile has nothing more to settle.
          if (store.isOpen && nodes().includes(node)) throw error;
          return undefined;
        }),
      ),
    );
  // A watch of notices loads its code first, and `activity` does not see that.
  await loadNotices();
  await activity.idle();
  for (let before = "", after = "none"; before !== after;) {
    for (const step of [exchangeWrites, exchangeFiles, exchangeReceipts]) {
      await forEach(step);
      await activity.idle();
    }
    before = after;
    after = JSON.stringify(await forEach(knowledgeOf));
  }
}

async function exchangeWrites(node: Node, store: Store): Promise<void> {
  await node.sync(store);
  await store.state?.rebuilt();
}

async function exchangeFiles(node: Node, store: Store): Promise<void> {
  const files = await node.files?.ifUsed(store);
  if (files === undefined) return;
  const { signal } = new AbortController();
  for (const file of files.referenced()) await files.fetcher.tryFetch(file, { signal, isPassive: true });
  await files.copies.surveyAll();
}

async function exchangeReceipts(node: Node, store: Store): Promise<void> {
  node.holdings.hurry(store);
}

async function knowledgeOf(node: Node, store: Store): Promise<unknown> {
  const files = await node.files?.ifUsed(store);
  return [
    toHex(store.history.local.summary().version),
    node.livePeers(store).length,
    node.holdings.confirmed(store).map(({ seqs }) => seqs.map(({ seq }) => seq)),
    files?.referenced().map((file) => files.copies.holdersOf(file).length),
  ];
}
