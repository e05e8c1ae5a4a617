/** Tells an app who holds its writes and files. The node's custody judges that, and this file only converts its answers. */
import { teamOf } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { toHex, type FileRef } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { Holding } from "../types.ts";
import type { Host } from "./host.ts";
import { isOutside } from "./members.ts";
import { watch } from "./watches/watch.ts";

export function watchHoldings(host: Host, id: string, signal: AbortSignal): AsyncIterable<Holding[]> {
  const { node } = host;
  const stores = (own: Store): Store[] => [teamOf(node, node.entryOf(own)).data.store ?? []].flat();
  return watch(host, id, {
    signal,
    stores,
    causes: ["writes", "holders"],
    tellsFiles: true,
    read: (own) => stores(own).flatMap((data) => holdingsOf(node, data)),
  });
}

export async function fileHolders(
  node: NodeCore,
  store: Store,
  files: readonly FileRef[],
): Promise<string[][]> {
  if (isOutside(node, store)) return files.map(() => []);
  return (await node.custody.fileHolders(store, files)).map((keys) => keys.map((key) => toHex(key)));
}

/** A former member gets no new receipts, and a removal may have cut writes that its old ones name. */
function holdingsOf(node: NodeCore, store: Store): Holding[] {
  if (isOutside(node, store)) return [];
  node.holdings.poll(store);
  return node.holdings.confirmed(store).map(({ member, seqs }) => ({
    member: toHex(member),
    seqs: Object.fromEntries(seqs.map(({ author, seq }) => [toHex(author), seq])),
    ...(node.isKeeper(store, member) && { isKeeper: true }),
  }));
}
