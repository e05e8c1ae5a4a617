import type { Entry, JoinStep, Node } from "@lattice/node";
import { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { toStore } from "../stores/store-message.ts";

const { JoinProgress_Stage: Stage } = daemon;

const STAGES = {
  connecting: Stage.CONNECTING,
  admitted: Stage.ADMITTED,
  syncing: Stage.SYNCING,
  done: Stage.DONE,
} as const;

export async function* toProgress(
  node: Node,
  steps: AsyncIterable<JoinStep>,
): AsyncIterable<WithReasons<daemon.JoinProgress>> {
  for await (const { stage, entry, intentionCount, warnings: caveats = [] } of steps) {
    const warnings = entry?.store === undefined ? [] : node.storeWarnings(entry.store);
    yield {
      stage: STAGES[stage],
      intentionCount: BigInt(intentionCount),
      warnings: [...warnings, ...caveats],
      ...storeOf(node, entry),
    };
  }
}

function storeOf(node: Node, entry: Entry | undefined) {
  return entry === undefined ? {} : { store: toStore(node, entry) };
}
