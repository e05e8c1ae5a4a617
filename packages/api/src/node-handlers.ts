import type { Node } from "@lattice/node";
import type { LatticeHandlers } from "@lattice/rpc";
import { untilDataSynced, untilFirstSync } from "./calls/call-handlers.ts";
import { dynamicStoreService } from "./calls/dynamic-service.ts";
import { nodeService, type ProcessFacts } from "./node-service.ts";
import { storeService } from "./stores/store-service.ts";
import { routed } from "./teams/routes.ts";
import { waiting, type Call } from "./waiting.ts";

/** The calls that need neither a peer nor the node's addresses, so a late network need not start for them. */
const NEEDS_NO_NETWORK = new Set(
  [
    ["resolve", "describe", "call", "pipeline", "putChunk", "putFile", "markKeys"],
    ["history", "log", "floating", "tips", "intention", "forks", "digest", "explain"],
  ].flat(),
);

/**
 * The calls that concern only the store that they name. `sync` is not among them: a node that was started only for that
 * call must sync its other stores too.
 */
const NEEDS_ONE_STORE = new Set([
  ...NEEDS_NO_NETWORK,
  "subscribe",
  "listPeers",
  "readFile",
  "listFiles",
  "holders",
]);

/** The calls that also concern the stores below the one that they name. */
const NEEDS_FAMILY = new Set(["status", "wait", "receipts"]);

/** The calls that read or copy the data of a store, besides the methods of its type. */
const READS_DATA = new Set(["callAt", "history", "activity", "listFiles", "export", "restore"]);

/** Returns the handlers of all services of a node, for any transport. */
export function nodeHandlers(node: Node, facts: ProcessFacts): LatticeHandlers {
  const untilStores = (call: Call): Promise<void> | undefined =>
    node.isStarting ? untilOpen(node, call) : untilSwitched(node, call);
  const untilReady = (call: Call): Promise<void> | undefined =>
    untilNetwork(node, call)?.then(() => untilStores(call)) ?? untilStores(call);
  const untilSynced = ({ name, request }: Call): Promise<unknown> | undefined =>
    READS_DATA.has(name) && request.store ? untilTeamSynced(node, request.store) : undefined;
  // Only an open root can say which child has the data of its team.
  const untilNamed = (): Promise<void> | undefined => node.whenRootsOpen();
  return {
    node: waiting(nodeService(node, facts), ({ request }) =>
      request.versionOnly === true ? undefined : node.whenStarted(),
    ),
    store: waiting(routed(node, waiting(waiting(storeService(node), untilSynced), untilReady)), untilNamed),
    dynamic: waiting(routed(node, waiting(dynamicStoreService(node), untilReady)), untilNamed),
  };
}

function untilTeamSynced(node: Node, text: string): Promise<unknown> | undefined {
  const { store } = node.resolve(text);
  const waits = [store && untilFirstSync(node, store), untilDataSynced(node, text)].filter(
    (wait) => wait !== undefined,
  );
  return waits.length > 0 ? Promise.all(waits) : undefined;
}

/** A unary call would fail while a rebuild switches the files of its store. */
function untilSwitched(node: Node, { name, isStream, request }: Call): Promise<void> | undefined {
  const { store, oneWrite } = request;
  if (NEEDS_FAMILY.has(name) && oneWrite !== true) return node.whenAllSwitched();
  return isStream || store === undefined ? undefined : node.whenSwitched(store);
}

function untilNetwork(node: Node, { name, request }: Call): Promise<void> | undefined {
  return request.rootsOnly === true || NEEDS_NO_NETWORK.has(name) ? undefined : node.whenNetworkStarted();
}

/** While the node starts, a call waits only for the stores that it needs. */
function untilOpen(node: Node, { name, request }: Call): Promise<void> | undefined {
  if (request.rootsOnly === true) return undefined;
  const text = request.store ?? "";
  if (NEEDS_ONE_STORE.has(name) || request.oneWrite === true) return node.whenOpen(text);
  return NEEDS_FAMILY.has(name) ? untilFamilyOpen(node, text) : node.whenStarted();
}

async function untilFamilyOpen(node: Node, text: string): Promise<void> {
  await node.whenOpen(text);
  if (node.familyOf(node.open(text)).closed.length > 0) await node.whenStarted();
}
