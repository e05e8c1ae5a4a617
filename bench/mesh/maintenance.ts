/** Measures `store verify` and `store rebuild`. */
import { report } from "../report.ts";
import type { WatchedDaemon } from "./watched-daemon.ts";

export async function measureMaintenance(daemon: WatchedDaemon, store: string): Promise<void> {
  const { client } = daemon;
  await measure("store verify", daemon, async () => (await client.store.verify({ store })).problems);
  await measure("store rebuild", daemon, async () => (await client.store.rebuild({ store })).lost);
}

async function measure(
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
