/** Measures `store verify` and `store rebuild`. */
import { readFileSync } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout } from "node:timers/promises";
import type { Runtime } from "@lattice/runtime";
import { report } from "./report.ts";

/** `store` is a name or an id. The rebuild reopens the store, so `Store` objects from before are closed. */
export async function benchUpkeep({ client }: Runtime, store: string): Promise<void> {
  await measure("store verify", async () => (await client.store.verify({ store })).problems);
  await measure("store rebuild", async () => (await client.store.rebuild({ store })).lost);
}

async function measure(what: string, work: () => Promise<readonly string[]>): Promise<void> {
  const before = privateMegabytes();
  let peak = before;
  const sampling = setInterval(() => (peak = Math.max(peak, privateMegabytes())), 100).unref();
  const pauses = monitorEventLoopDelay({ resolution: 1 });
  pauses.enable();
  // The monitor sees a pause only between two of its ticks.
  await setTimeout(5);
  const startMs = performance.now();
  const problems = await work();
  const seconds = (performance.now() - startMs) / 1000;
  await setTimeout(5);
  pauses.disable();
  clearInterval(sampling);
  if (problems.length > 0) throw new Error(`${what}: ${problems.join("; ")}`);
  report(what, `${seconds.toFixed(1)} s`, "");
  report("  peak of private memory", `${peak} MB (${before} before)`, "");
  report("  longest pause", `${(pauses.max / 1e6).toFixed(0)} ms`, "≤ 50 ms");
}

function privateMegabytes(): number {
  const [, kilobytes] = /RssAnon:\s+(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))!;
  return Math.round(Number(kilobytes) / 1000);
}
