/** Measures writes, and two nodes with a long history: their first sync, reconciliation and maintenance. */
import { join } from "node:path";
import { benchDurablePut } from "./durable-put.ts";
import { measureFirstSync, STORE } from "./first-sync.ts";
import { measureReconciliation } from "./reconcile.ts";
import { withScratch } from "../scratch.ts";
import { measureMaintenance } from "./maintenance.ts";
import { WatchedDaemon } from "./watched-daemon.ts";

const COUNT = Number(process.env["BENCH_SCALE_COUNT"] ?? 1_000_000);

export async function benchScale(): Promise<void> {
  await benchDurablePut();
  await withScratch((directory) => measureFirstSync(directory, { count: COUNT, batchCount: 100 }));
  await withScratch(async (directory) => {
    await measureFirstSync(directory, { count: COUNT, batchCount: 1 });
    await measureReconciliation(directory);
    await using daemon = await WatchedDaemon.start(join(directory, "guest"));
    await measureMaintenance(daemon, STORE);
  });
}
