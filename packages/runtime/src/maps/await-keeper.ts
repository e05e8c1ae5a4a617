/** Waits until a keeper has a root store, its children and their files. */
import type { Store } from "@lattice/kernel";
import { reason, type PubKey, type Reason } from "@lattice/model";
import type { Node } from "@lattice/node";

/** The wait ends after a round without progress. */
const ROUND_MS = 30_000;

/** Returns a warning if no keeper has confirmed everything. */
export async function awaitKeeper(node: Node, root: Store): Promise<Reason[]> {
  const keepers = await node.keepers();
  const shortfall = (holders: readonly PubKey[]): number =>
    holders.some((key) => node.isKeeper(root, key)) ? 0 : 1;
  for (let lackedBefore = Infinity; ;) {
    const statuses = await keepers.status(root);
    if (statuses.some(({ copyStatus }) => copyStatus.verdict === "complete")) return [];
    const taking = statuses.filter(({ isOnline, copyStatus }) => isOnline && !copyStatus.isFull);
    const lacked = Math.min(...taking.map((each) => each.lackedWriteCount + each.lackedFileCount));
    if (lacked >= lackedBefore) break;
    lackedBefore = lacked;
    await node.custody.wait(root, { shortfall, timeoutMs: ROUND_MS, scope: "family" });
  }
  const [why = "it is offline or slow"] = keepers.troubles(root);
  return [reason`the keeper has not confirmed all of the store (${why}): call moveToKeeper again later`];
}
