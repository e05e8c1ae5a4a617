/** Implements `StoreService.Sync`. */
import type { Store } from "@lattice/kernel";
import { equalBytes, idText, say, type Reason } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { holderName } from "../keepers/holders.ts";
import { REFUSES_DEVICE } from "../members/copy-status-text.ts";
import { betweenSwitches } from "../operations/between-switches.ts";
import { openBoth } from "../teams/resolve-team.ts";
import { distinct } from "./store-status.ts";

type PeerSync = Awaited<ReturnType<Node["sync"]>>[number];

export async function syncStore(
  node: Node,
  text: string,
  signal: AbortSignal,
): Promise<WithReasons<daemon.SyncReply>> {
  const before = openBoth(node, text);
  await node.noticeClock();
  const results = await syncBoth(node, before, signal);
  const isReached = results.some(({ error, same }) => error === "" || same);
  const missingFiles = isReached ? await syncContent(node, idText(before[0].id), signal) : [];
  const opened = await node.pruning.settled(before[0]);
  const stores = [opened, ...(await settledData(node, opened))];
  // Sends intentions that were held back until the members' clocks were known.
  for (const store of stores) await node.settleTimes(store);
  // The caller may stop the node next.
  await node.holdings.refresh(opened);
  const hasAnswered = (peer: Uint8Array): boolean =>
    results.some((each) => equalBytes(each.peer, peer) && (each.error === "" || each.same));
  // The session of a peer that has just died lasts for a while, but that peer was not reached.
  const untaken = (await node.untakenWrites(opened)).filter(
    ({ peer, isCertain }) => isCertain || hasAnswered(peer),
  );
  const differences = isReached
    ? await betweenSwitches(node, () => node.stateDifferences(node.open(idText(opened.id))))
    : [];
  const pauses = node.pauses(opened);
  const missing = [...untaken.map((each) => each.text), ...missingFiles, ...differences, ...distinct(pauses)];
  const lacksWrites = (peer: Uint8Array): boolean => untaken.some((each) => equalBytes(each.peer, peer));
  // A refusal says more than the silence of another member, so it comes first.
  const refused = results.filter(({ peer, error }) => error !== "" && node.isRefusedBy(opened, peer));
  const explained = [
    ...refused.map((each) => ({ ...each, error: `it ${REFUSES_DEVICE}` })),
    ...results.filter((each) => !refused.includes(each)),
  ];
  const warnings = stores.flatMap((store) => (store.isOpen ? node.storeWarnings(store) : []));
  return {
    warnings: distinct(warnings.filter((warning) => !differences.some((each) => say(each) === say(warning)))),
    missing,
    peers: explained.map(({ peer, received, sent, same, error }) => ({
      peer,
      name: holderName(node, opened, peer),
      received: BigInt(received),
      sent: BigInt(sent),
      same: same && missing.length === 0,
      error: error === "" && lacksWrites(peer) ? "it has not taken all writes" : error,
      ...(node.diagnosis.ofPage(opened, peer) && { page: true }),
    })),
  };
}

/** Both stores of a team sync at once, so that an unreachable member costs only one timeout. */
async function syncBoth(node: Node, stores: readonly Store[], signal: AbortSignal): Promise<PeerSync[]> {
  const [ofRoot = [], ofData = []] = await Promise.all(stores.map((store) => node.sync(store, { signal })));
  return ofRoot.map((result) => {
    const data = ofData.find(({ peer }) => equalBytes(peer, result.peer));
    if (data === undefined) return result;
    // The data may sync only after the root has. `syncContent` then repeats that, so only a different state is an error here.
    const error = result.error || (data.same ? data.error : "");
    return { ...result, received: result.received + data.received, sent: result.sent + data.sent, error };
  });
}

/** Syncs the child stores and all files with the connected peers, and says which files are missing afterwards. */
async function syncContent(node: Node, id: string, signal: AbortSignal): Promise<Reason[]> {
  return await betweenSwitches(node, async () => {
    await node.syncChildren(node.open(id), signal);
    return (await node.syncFiles(node.open(id), signal)).map(({ text }) => text);
  });
}

/** The sync may have brought the data child of a team, or a checkpoint for it. */
async function settledData(node: Node, root: Store): Promise<Store[]> {
  const data = node.dataChildOf(node.entryOf(root))?.store;
  return data === undefined ? [] : [await node.pruning.settled(data)];
}
