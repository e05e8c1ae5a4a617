/** What a join and a recovery report. The app asks at each turn here, so that a small team shows all steps. */
import { expect, it, vi } from "vitest";
import type { JoinProgress } from "../../src/index.ts";
import { PROGRESS_MS } from "../../src/limits.ts";
import { scene } from "./account-scene.ts";

async function reportsOf(work: (onProgress: (progress: JoinProgress) => void) => Promise<unknown>) {
  const reports: JoinProgress[] = [];
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  let turn = setImmediate(function tick() {
    vi.advanceTimersByTime(PROGRESS_MS);
    turn = setImmediate(tick);
  });
  try {
    await work((progress) => void reports.push(progress));
    expect(vi.getTimerCount()).toBe(0);
  } finally {
    clearImmediate(turn);
    vi.useRealTimers();
  }
  return reports;
}

it("a join and a recovery report the snapshot, then the later writes, and are done only with all rows", async () => {
  // With a real disk, the snapshot takes enough turns for the app to see it begin.
  await using world = scene({ hasKeeperDirectories: true });
  const ann = await world.start("ann");
  const team = await ann.found("flat");
  const phrase = await ann.savePhrase();
  const write = async (count: number) => {
    for (let amount = 0; amount < count; amount++) await team.tables.costs.insert({ amount });
    await team.confirmed();
  };
  await write(50);
  await team.tablesStore.erase();
  await write(100);
  const invite = await team.invite({ page: undefined });
  const ben = await world.start("ben");
  const phone = await world.start("phone");
  for (const reports of [
    await reportsOf((onProgress) => ben.join(invite, { onProgress })),
    await reportsOf((onProgress) => phone.recover({ phrase, onProgress })),
  ]) {
    const steps = reports.flatMap(({ step }) => step ?? []);
    const fractions = steps.filter(({ kind }) => kind === "snapshot").map(({ fraction }) => fraction);
    expect(fractions).toEqual(fractions.toSorted((a, b) => a - b));
    expect([fractions[0], fractions.at(-1)]).toEqual([0, 1]);
    const later = steps.slice(steps.findLastIndex(({ kind }) => kind === "snapshot") + 1);
    expect(later[0]!.fraction).toBeLessThan(0.4);
    expect(reports.findIndex(({ stage }) => stage === "done")).toBe(reports.length - 1);
    expect(reports.at(-1)!.writeCount).toBeGreaterThan(150);
  }
});

it("a join reports its stages if the node cannot say more", async () => {
  await using world = scene();
  const team = await (await world.start("ann")).found("flat");
  const invite = await team.invite({ page: undefined });
  const ben = await world.start("ben");
  vi.spyOn(ben.node.pruning, "progress").mockImplementation(() => {
    throw new Error("broken");
  });
  const reports = await reportsOf((onProgress) => ben.join(invite, { onProgress }));
  expect([...new Set(reports.map(({ stage }) => stage))]).toEqual([
    "connecting",
    "admitted",
    "syncing",
    "done",
  ]);
});
