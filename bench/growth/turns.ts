/** Measures what signatures cost a first sync: writes that three authors have made in turns, beside those of one author. */
import { join } from "node:path";
import { openRuntime } from "@lattice/runtime";
import { report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { writeInTurns } from "../mesh/authors.ts";
import { STORE } from "../mesh/first-sync.ts";
import { WatchedDaemon } from "../mesh/watched-daemon.ts";

const WRITE_COUNT = 30_000;

export async function benchTurns(): Promise<void> {
  const alone = await withScratch((directory) => microsecondsPerWrite(directory, 1));
  const inTurns = await withScratch((directory) => microsecondsPerWrite(directory, 3));
  report("receiver's CPU per write: one author, three in turns", `${alone}, ${inTurns} µs`, "-");
  report("  in turns, relative to one author", `${(inTurns / alone).toFixed(1)} ×`, "≤ 1.5 ×");
}

async function microsecondsPerWrite(directory: string, authorCount: number): Promise<number> {
  {
    await using runtime = await openRuntime({
      dataDirectory: join(directory, "host"),
      listen: [{ host: "127.0.0.1" }],
      serve: false,
    });
    const { store } = await runtime.node.createStore({ name: STORE, type: "", parent: undefined });
    await writeInTurns(store!, { authorCount, count: WRITE_COUNT });
  }
  await using host = await WatchedDaemon.start(join(directory, "host"));
  await using guest = await WatchedDaemon.start(join(directory, "guest"));
  const { token } = await host.client.store.invite({ store: STORE });
  const beforeMs = guest.cpuMs.all;
  for await (const _step of guest.client.node.join({ token }));
  const ms = guest.cpuMs.all - beforeMs;
  const { projectedCount } = await guest.client.store.status({ store: STORE });
  if (projectedCount < WRITE_COUNT) throw new Error("some writes were not applied");
  return Math.round((1000 * ms) / WRITE_COUNT);
}
