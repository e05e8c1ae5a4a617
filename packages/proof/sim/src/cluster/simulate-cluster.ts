/**
 * Runs a plan on a cluster of whole servers. When the faults have ended, the cluster must recover. Then the
 * history of its clients is checked.
 */
import { checkEtcdHistory, etcdModel, explainViolation, violationText } from "@lattice/check";
import { isMember, membersOf } from "@lattice/raft";
import type { RaftPlan } from "../raft/action.ts";
import { settled } from "../scheduler.ts";
import { Trace, type TimelineEntry } from "../trace.ts";
import { Violation } from "../violation.ts";
import { ClusterWorld } from "./cluster-world.ts";
import { KeyClients } from "./key-clients.ts";
import { LastScene } from "./last-scene.ts";
import { restoreUnseen } from "./restore-unseen.ts";
import { wipeMajority } from "./wipe-majority.ts";
import { watchForBugs } from "../watch-for-bugs.ts";

export interface ClusterOutcome {
  readonly violation: Violation | undefined;
  readonly traceHash: string;
  readonly eventCount: number;
  readonly simulatedMs: number;
  /** How long the cluster took to recover, in election timeouts. */
  readonly settledAfter: number;
  readonly counts: ReadonlyMap<string, number>;
  readonly timeline: readonly TimelineEntry[];
}

/** In election timeouts. This includes the longest request timeout. */
const SETTLES_WITHIN = 100;
/** Longer checks stop, and their histories count as unknown. */
const CHECK_STEPS_MAX = 200_000;

export async function simulateCluster(
  plan: RaftPlan,
  { keepsTimeline = false } = {},
): Promise<ClusterOutcome> {
  const trace = new Trace({ keepsTimeline });
  const world = new ClusterWorld({ plan, trace });
  let violation: Violation | undefined;
  let settledAfter = 0;
  const fail = (error: unknown) => {
    violation ??=
      error instanceof Violation ? error : new Violation("exception", String((error as Error).stack));
  };
  const stopWatching = watchForBugs(fail);
  try {
    const isFine = (): boolean => violation === undefined;
    settledAfter = await run(world, isFine);
    if (isFine()) judge(world);
    if (isFine()) await playLastScene(new LastScene(world, isFine));
  } catch (error) {
    fail(error);
  } finally {
    stopWatching();
  }
  if (violation !== undefined) world.tell("all", `VIOLATION ${violation.message}`);
  for (const server of world.servers) server.crash();
  const { clients, ways } = world;
  const counts = new Map([
    ...trace.counts,
    ["answers", clients.answeredCount],
    ["refused", clients.refusedCount],
    ["unknown", clients.unknownCount],
    ["messages", ways.sentCount],
    ["messages lost", ways.lostCount],
    ["messages doubled", ways.doubledCount],
    ["entries committed", world.committedCount],
  ] as const);
  return {
    violation,
    traceHash: trace.digest(),
    eventCount: world.queue.stepCount,
    simulatedMs: world.queue.nowMs,
    settledAfter,
    counts,
    timeline: trace.timeline,
  };
}

async function run(world: ClusterWorld, isFine: () => boolean): Promise<number> {
  const { plan, queue } = world;
  await settled();
  for (const action of plan.actions) {
    if (action.atMs < plan.untilMs) queue.after(action.atMs, action.kind, () => world.perform(action));
  }
  let isOver = false;
  queue.after(plan.untilMs, "peace", () => (isOver = true));
  while (!isOver && isFine()) await world.step();
  if (!isFine()) return 0;
  world.repair();
  const settledAfter = await settle(world, isFine);
  if (isFine()) await readEverywhere(world, isFine);
  // Requests may have begun meanwhile, and an open one is missing from the history.
  await settle(world, isFine);
  return settledAfter;
}

async function settle(world: ClusterWorld, isFine: () => boolean): Promise<number> {
  const { queue, plan } = world;
  const { electionTimeoutMs } = plan.settings;
  const fromMs = queue.nowMs;
  while (isFine()) {
    const passed = (queue.nowMs - fromMs) / electionTimeoutMs;
    if (world.isSettled) return passed;
    if (passed > SETTLES_WITHIN)
      throw new Violation(
        "liveness",
        `the cluster did not recover within ${SETTLES_WITHIN} election timeouts: ${describe(world)}`,
      );
    await world.step();
  }
  return 0;
}

/** Checks that all members answer reads and have the same state. */
async function readEverywhere(world: ClusterWorld, isFine: () => boolean): Promise<void> {
  const { clients } = world;
  const servers = membersOf(world.leader!.running!.node.status().membership).map(
    (id) => world.servers[id - 1]!.running!,
  );
  const hashes = new Set(servers.map(({ machine }) => JSON.stringify(machine.keys.hash(0))));
  if (hashes.size > 1)
    throw new Violation("same state", `members have different states: ${[...hashes].join(" and ")}`);
  let answered = 0;
  let waiting = servers.length;
  for (const running of servers) {
    void clients.readAll(running).then(() => {
      waiting -= 1;
    });
  }
  const before = clients.answeredCount;
  for (let steps = 0; waiting > 0 && isFine() && steps < 100_000; steps++) await world.step();
  answered = clients.answeredCount - before;
  if (isFine() && answered < servers.length * KeyClients.keyCount)
    throw new Violation(
      "liveness",
      `only ${answered} of ${servers.length * KeyClients.keyCount} reads were answered after all faults had ended`,
    );
}

async function playLastScene(scene: LastScene): Promise<void> {
  for (const action of scene.world.plan.actions) {
    if (action.kind === "wipe") return wipeMajority(scene, action);
    if (action.kind === "restore-unseen") return restoreUnseen(scene, action);
  }
}

function judge({ clients, storeClients, trace, servers, leader }: ClusterWorld): void {
  const { membership } = leader!.running!.node.status();
  const restored = servers.find(({ id, loss }) => loss === "restored" && isMember(membership, id));
  if (restored !== undefined)
    throw new Violation("histories", `server ${restored.id} was restored from a copy, and is still a member`);
  storeClients.judge();
  const history = clients.history();
  const result = checkEtcdHistory(history, { stepsMax: CHECK_STEPS_MAX });
  trace.count(`history ${result.verdict}`);
  if (result.verdict !== "violation") return;
  const broken = result.partitions.find((each) => each.verdict === "violation")!;
  const explanation = explainViolation(etcdModel(history), history, broken);
  throw new Violation("linearizability", violationText(explanation));
}

function describe(world: ClusterWorld): string {
  const servers = world.servers.map(({ id, running, isUp }) => {
    if (running === undefined) return `${id} is ${isUp ? "starting" : "down"}`;
    const { role, term, commit, last, state } = running.node.status();
    return `${id} ${state}, ${role} in term ${term}, committed ${commit} of ${last.index}, applied ${running.machine.applied.index}`;
  });
  return `${servers.join("; ")}; ${world.clients.openCount + world.storeClients.openCount} requests pending`;
}
