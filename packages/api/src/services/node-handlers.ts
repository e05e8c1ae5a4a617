import type { Node } from "@lattice/node";
import type { LatticeHandlers } from "../in-process-client.ts";
import { dynamicStoreService, methodOf } from "./dynamic-service.ts";
import { nodeService, type ProcessFacts } from "./node-service.ts";
import { storeService } from "./store-service.ts";
import { waiting, type Call } from "./waiting.ts";

/** Returns the handlers of all services of a node, for any transport. */
export function nodeHandlers(node: Node, facts: ProcessFacts): LatticeHandlers {
  const untilReady = (call: Call): Promise<void> | undefined =>
    node.whenStarted() === undefined ? untilSwitched(node, call) : untilStarted(node, call);
  return {
    node: waiting(nodeService(node, facts), () => node.whenStarted()),
    store: waiting(storeService(node), untilReady),
    dynamic: waiting(dynamicStoreService(node), untilReady),
  };
}

/** A unary call would fail while a rebuild switches the files of its store. */
function untilSwitched(node: Node, { isStream, request: { store } }: Call): Promise<void> | undefined {
  return isStream || store === undefined ? undefined : node.whenSwitched(store);
}

/** A call that only reads one store need not wait for the others. */
async function untilStarted(node: Node, call: Call): Promise<void> {
  if (call.request.store !== undefined) await node.whenReadable(call.request.store);
  if (!onlyReads(node, call)) await node.whenStarted();
}

function onlyReads(node: Node, { name, request: { store = "", method = "" } }: Call): boolean {
  if (name !== "call") return ["resolve", "status", "describe"].includes(name);
  return methodOf(node.open(store), method).kind === "query";
}
