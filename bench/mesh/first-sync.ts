/** Measures how a new member's daemon fetches, verifies, applies and stores a whole store from another one over loopback. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { openRuntime } from "@lattice/runtime";
import { KEY_BYTES, VALUE_BYTES, writeHistory } from "./authors.ts";
import { commandBeside, reportBeside } from "../beside.ts";
import { readNetworkBytes } from "./network-bytes.ts";
import { perSecond, rate, report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { WatchedDaemon } from "./watched-daemon.ts";

const SYNC_COUNT = Number(process.env["BENCH_SYNC_COUNT"] ?? 100_000);
export const STORE = "history";

export async function benchFirstSync(): Promise<void> {
  for (const batchCount of [100, 1])
    await withScratch((directory) => measureFirstSync(directory, { count: SYNC_COUNT, batchCount }));
}

/** Leaves the data of both nodes in the directory, as `host` and `guest`. */
export async function measureFirstSync(
  directory: string,
  history: { count: number; batchCount: number },
): Promise<void> {
  const { count, batchCount } = history;
  {
    await using runtime = await openRuntime({
      dataDirectory: join(directory, "host"),
      listen: [{ host: "127.0.0.1" }],
      serve: false,
    });
    const { store } = await runtime.node.createStore({ name: STORE, type: "", parent: undefined });
    await writeHistory(store!, { authorCount: 10, ...history });
  }
  const otherMs = await joinMsBeside(directory);
  await using host = await WatchedDaemon.start(join(directory, "host"));
  await using guest = await WatchedDaemon.start(join(directory, "guest"));
  const { token } = await host.client.store.invite({ store: STORE });
  await Promise.all([host.peaks(), guest.peaks()]);
  const before = { ms: performance.now(), bytes: readNetworkBytes() };
  for await (const _step of guest.client.node.join({ token }));
  const ms = performance.now() - before.ms;
  const speed = rate(perSecond(count, ms));
  const cpuMs = [host.cpuMs.all, guest.cpuMs.main, guest.cpuMs.all - guest.cpuMs.main];
  const bytes = (readNetworkBytes() - before.bytes) / count - KEY_BYTES - VALUE_BYTES;
  const [sender, receiver] = await Promise.all([host.peaks(), guest.peaks()]);
  const { poisonCount, projectedCount } = await guest.client.store.status({ store: STORE });
  if (poisonCount > 0 || projectedCount < count / batchCount) throw new Error("some writes were not applied");
  const what = `first sync of ${count.toLocaleString("en")}`;
  if (batchCount === 1) report(`${what} writes by 10 authors`, speed, "≥ 35,000/s");
  else report(`${what} entries in batches of ${batchCount}`, speed, "≥ 70,000/s");
  if (otherMs !== undefined) reportBeside(perSecond(count, ms), perSecond(count, otherMs));
  report(
    "  CPU per entry: sender, receiver, its other threads",
    `${cpuMs.map((each) => Math.round((1000 * each) / count)).join(", ")} µs`,
    "-",
  );
  report("  most private memory of the receiver", `${receiver.megabytes} MiB`, "≤ 150 MiB");
  report(
    "  longest pause of sender, receiver",
    `${sender.pauseMs.toFixed(0)}, ${receiver.pauseMs.toFixed(0)} ms`,
    "≤ 50 ms",
  );
  report("  bytes per entry, without key and value", `${bytes.toFixed(0)} B`, "≤ 200 B");
}

/** How long two daemons of the other version take for a copy of the same store. */
async function joinMsBeside(directory: string): Promise<number | undefined> {
  const program = commandBeside();
  if (program === undefined) return undefined;
  cpSync(join(directory, "host"), join(directory, "other-host"), { recursive: true });
  await using host = await WatchedDaemon.start(join(directory, "other-host"), { program });
  await using guest = await WatchedDaemon.start(join(directory, "other-guest"), { program });
  const { token } = await host.client.store.invite({ store: STORE });
  const startMs = performance.now();
  for await (const _step of guest.client.node.join({ token }));
  return performance.now() - startMs;
}
