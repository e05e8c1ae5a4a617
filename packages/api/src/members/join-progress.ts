import type { JoinStep, Node } from "@lattice/node";
import { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { namedAccount } from "../operations/account.ts";
import type { Caller } from "../operations/operation.ts";
import { toStore } from "../stores/store-message.ts";

const { JoinProgress_Stage: Stage } = daemon;

const STAGES = {
  connecting: Stage.CONNECTING,
  admitted: Stage.ADMITTED,
  syncing: Stage.SYNCING,
  done: Stage.DONE,
} as const;

const DATA_IS_MISSING = "not all data of the team has arrived: it syncs when a member or keeper is reachable";

export async function* joinTeam(
  node: Node,
  { token, early, ...choices }: daemon.JoinStoreRequest,
  caller: Caller,
): AsyncIterable<JoinStep> {
  const { signal } = caller;
  await node.noticeClock();
  const steps = (await namedAccount(node, caller)).joinTeam(token, { ...choices, signal });
  if (early === true) return yield* steps;
  for await (const step of steps) {
    // The data of a team is in a child, and the next command expects it.
    const root = step.stage === "done" ? step.entry?.store : undefined;
    if (root?.isOpen !== true || (await node.custody.catchUp(root, signal))) yield step;
    else yield { ...step, warnings: [...(step.warnings ?? []), DATA_IS_MISSING] };
  }
}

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
      ...(entry && { store: toStore(node, entry) }),
    };
  }
}
