/** Measures writes, and two nodes with a long history: their first sync, reconciliation and upkeep. */
import { join } from "node:path";
import { benchDurablePut } from "./durable-put.ts";
import { measureFirstSync, STORE } from "./first-sync.ts";
import { measureReconciliation } from "./reconcile.ts";
import { report } from "./report.ts";
import { withScratch } from "./scratch.ts";
import { WatchedDaemon } from "./watched-daemon.ts";

const COUNT = Number(process.env["BENCH_SCALE_COUNT"] ?? 1_000_000);

export async function benchScale(): Promise<void> {
  await benchDurablePut();
  await withScratch((directory) => measureFirstSync(directory, { count: COUNT, batchCount: 100 }));
  await withScratch(async (directory) => {
    await measureFirstSync(directory, { count: COUNT, batchCount: 1 });
    await measureReconciliation(directory);
    await using daemon = await WatchedDaemon.start(join(directory, "guest"));
    const { store } = daemon.client;
    await measureUpkeep("store verify", daemon, async () => (await store.verify({ store: STORE })).problems);
    await measureUpkeep("store rebuild", daemon, async () => (await store.rebuild({ store: STORE })).lost);
  });
}

async function measureUpkeep(
  what: string,
  daemon: WatchedDaemon,
  work: () => Promise<readonly string[]>,
): Promise<void> {
  await daemon.peaks();
  const startMs = performance.now();
  const problems = await work();
  if (problems.length > 0) throw new Error(`${what}: ${problems.join("; ")}`);
  report(what, `${((performance.now() - startMs) / 1000).toFixed(0)} s`, "-");
  const { megabytes, pauseMs } = await daemon.peaks();
  report("  most private memory", `${megabytes} MiB`, "-");
  report("  longest pause", `${pauseMs.toFixed(0)} ms`, "≤ 50 ms");
}
