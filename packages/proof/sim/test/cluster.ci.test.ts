import { describe, expect, it } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { makeClusterPlan } from "../src/cluster/make-cluster-plan.ts";
import { simulateCluster } from "../src/cluster/simulate-cluster.ts";
import type { Draft, RaftPlan } from "../src/raft/action.ts";
import { seedOf, seedsFrom } from "../src/seed.ts";

const SEEDS = effort(4, 8);
const RARE_SEEDS_MAX = 100;
/** These have the rarest events. If that changes, the test goes on with other seeds. */
const LIKELY_SEEDS = [18n, 25n].map(seedOf);

const planOf = (seed: number): RaftPlan => makeClusterPlan(seedOf(BigInt(seed)));

describe("a simulated cluster of whole servers", () => {
  it("behaves the same for equal seeds and differently for others", async () => {
    const first = await simulateCluster(planOf(7));
    expect(await simulateCluster(planOf(7))).toEqual(first);
    expect((await simulateCluster(planOf(8))).traceHash).not.toBe(first.traceHash);
  });

  it.each<[string, Draft]>([
    ["survivors damaged", { kind: "wipe", writeCount: 10, isSurvivorDamaged: true }],
    ["members restored unseen", { kind: "restore-unseen", isCopyLive: false, returnsAfter: "election" }],
    ["members restored unseen", { kind: "restore-unseen", isCopyLive: true, returnsAfter: "write" }],
  ])("has %s in the last scene %j", async (what, scene) => {
    const writes: Draft = { kind: "write", member: 0, count: 1, bytes: 4 };
    const drafts = [...Array.from({ length: 100 }, () => writes), scene];
    const actions = drafts.map((draft, at) => ({ ...draft, atMs: 20 * at }));
    const plan = { ...planOf(2), memberCount: 3, voterCount: 3, untilMs: 2500, actions };
    const { violation, counts } = await simulateCluster(plan);
    expect([violation, counts.get(what)]).toEqual([undefined, 1]);
  });

  it("breaks no rule with several seeds, and every history is checked", async () => {
    const total = new Map<string, number>();
    for (const seed of seedsFrom(seedOf(21n), SEEDS)) {
      const { violation, counts } = await simulateCluster(makeClusterPlan(seed));
      expect(violation).toBeUndefined();
      for (const [what, count] of counts) total.set(what, (total.get(what) ?? 0) + count);
    }
    expect(total.get("history linearizable")).toBe(SEEDS);
    for (const what of ["answers", "store answers", "unknown", "action crash", "messages lost"])
      expect(total.get(what), what).toBeGreaterThan((30 * SEEDS) / 8);
    // These are rare, and which seeds have them changes with every change of the members.
    const missing = new Set([
      ...["states fetched", "snapshots damaged", "comparison agreed"],
      ...["members restored", "majorities wiped", "store ops overtaken"],
      "timelines damaged",
    ]).difference(total);
    for (const seed of new Set([...LIKELY_SEEDS, ...seedsFrom(seedOf(1n), RARE_SEEDS_MAX)])) {
      if (missing.size === 0) break;
      const { violation, counts } = await simulateCluster(makeClusterPlan(seed));
      expect(violation).toBeUndefined();
      for (const what of counts.keys()) missing.delete(what);
    }
    expect([...missing]).toEqual([]);
    // In each simulation, some servers were upgraded during the faults, and all reached the latest version.
    expect(total.get("action restart as current")).toBeGreaterThan((5 * SEEDS) / 8);
    expect(total.get("version raised")).toBeGreaterThanOrEqual(SEEDS);
  });
});
