import type { Node } from "@lattice/node";
import type { LatticeHandlers } from "../in-process-client.ts";
import { afterSwitch } from "./after-switch.ts";
import { dynamicStoreService } from "./dynamic-service.ts";
import { nodeService, type ProcessFacts } from "./node-service.ts";
import { storeService } from "./store-service.ts";

/** Returns the handlers of all services of a node, for any transport. */
export function nodeHandlers(node: Node, facts: ProcessFacts): LatticeHandlers {
  return {
    node: nodeService(node, facts),
    store: afterSwitch(node, storeService(node)),
    dynamic: afterSwitch(node, dynamicStoreService(node)),
  };
}
