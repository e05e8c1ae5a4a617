/** Measures what nodes cost while nobody uses them: wake-ups, and the disk space of an empty store. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { WatchedDaemon } from "./watched-daemon.ts";

const STORE_COUNT = 10;
/** After a start, V8 collects garbage and shrinks its heap, with many short wake-ups of its threads. */
const SETTLE_MS = 45_000;
/** A multiple of all intervals of a node. */
const MEASURE_MS = 60_000;

export function benchIdle(): Promise<void> {
  return withScratch(async (directory) => {
    const start = (name: string): Promise<WatchedDaemon> =>
      WatchedDaemon.start(join(directory, name), { hasWatcher: false });
    {
      await using alone = await start("alone");
      await using host = await start("host");
      await using first = await start("first");
      await using second = await start("second");
      await alone.client.store.create({ name: "empty" });
      await share(host, [first, second]);
      await setTimeout(SETTLE_MS);
      await Promise.all([
        measureWakeUps("wake-ups of an idle node", alone),
        measureWakeUps(`  with 2 peers and ${STORE_COUNT} stores`, host),
      ]);
    }
    report("an empty store on disk", `${diskBytes(join(directory, "alone", "stores")) / 1024} KiB`, "-");
  });
}

async function share({ client }: WatchedDaemon, guests: readonly WatchedDaemon[]): Promise<void> {
  await client.store.create({ name: "root" });
  for (const guest of guests) {
    const { token } = await client.store.invite({ store: "root" });
    for await (const _step of guest.client.node.join({ token }));
  }
  for (let count = 1; count < STORE_COUNT; count++)
    await client.store.create({ name: `child ${count}`, parent: "root" });
}

async function measureWakeUps(what: string, { pid }: WatchedDaemon): Promise<void> {
  const before = wakeUps(pid);
  await setTimeout(MEASURE_MS);
  const [all, main] = wakeUps(pid).map((count, at) =>
    (((count - before[at]!) * 1000) / MEASURE_MS).toFixed(1),
  );
  report(what, `${all}/s (main thread ${main})`, "-");
}

/** Counts how often the threads of a process have gone to sleep. */
function wakeUps(pid: number): [all: number, main: number] {
  const of = (thread: string | number): number =>
    Number(
      /^voluntary_ctxt_switches:\s+(\d+)/m.exec(
        readFileSync(`/proc/${pid}/task/${thread}/status`, "utf8"),
      )![1],
    );
  return [readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + of(thread), 0), of(pid)];
}

function diskBytes(directory: string): number {
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return names.reduce((sum, name) => sum + statSync(join(directory, name)).blocks * 512, 0);
}
