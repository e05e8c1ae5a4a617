/** Measures two daemons that share many small stores, each with the address space of a Raspberry Pi 4. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { WatchedDaemon } from "./watched-daemon.ts";

const STORE_COUNT = Number(process.env["BENCH_STORE_COUNT"] ?? 1000);
/** The limit of open files is the lowest that Linux has by default. */
const LIMITS = [`--as=${512 * 2 ** 30}`, "--nofile=4096"];
const SETTLE_MS = 10_000;
/** A multiple of the intervals at which a node looks at all its stores. */
const MEASURE_MS = 30_000;

export function benchStores(): Promise<void> {
  return withScratch(async (directory) => {
    const start = (name: string): Promise<WatchedDaemon> =>
      WatchedDaemon.start(join(directory, name), { hasWatcher: false, wrapper: ["prlimit", ...LIMITS] });
    const names = Array.from({ length: STORE_COUNT }, (_, at) => `team ${at}`);
    {
      await using host = await start("host");
      await using guest = await start("guest");
      await timed(`create ${STORE_COUNT} root stores`, async () => {
        for (const name of names) await host.client.store.create({ name });
      });
      await measureIdle({ "  then idle": host });
      await timed("another node joins each", async () => {
        for (const store of names) {
          const { token } = await host.client.store.invite({ store });
          for await (const _step of guest.client.node.join({ token }));
        }
      });
      await measureIdle({ "  then idle, the first node": host, "  the second node": guest });
    }
    const sinceMs = performance.now();
    await using host = await start("host");
    report("restart the first node", secondsSince(sinceMs), "-");
    await measureIdle({ "  then idle, without its peer": host });
    await using guest = await start("guest");
    await timed("sync each store after both restarted", async () => {
      for (const store of names) await guest.client.store.sync({ store });
    });
    await measureIdle({ "  then idle, the first node": host, "  the second node": guest });
    await timed("store list", () => host.client.store.list({}));
  });
}

async function timed(what: string, work: () => Promise<unknown>): Promise<void> {
  const sinceMs = performance.now();
  await work();
  report(what, secondsSince(sinceMs), "-");
}

function secondsSince(sinceMs: number): string {
  return `${((performance.now() - sinceMs) / 1000).toFixed(1)} s`;
}

async function measureIdle(daemons: Readonly<Record<string, WatchedDaemon>>): Promise<void> {
  await setTimeout(SETTLE_MS);
  const measuring = Object.entries(daemons).map(async ([what, daemon]) => {
    const before = daemon.cpuMs.all;
    await setTimeout(MEASURE_MS);
    const percent = (100 * (daemon.cpuMs.all - before)) / MEASURE_MS;
    report(what, `${percent.toFixed(1)}% of a core, ${resourcesOf(daemon.pid)}`, "500 MB");
  });
  await Promise.all(measuring);
}

function resourcesOf(pid: number): string {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const bytes = (field: string): number => 1024 * Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)![1]);
  return [
    `${Math.round(bytes("VmRSS") / 1e6)} MB (peak ${Math.round(bytes("VmHWM") / 1e6)})`,
    `${Math.round(bytes("VmSize") / 2 ** 30)} GiB mapped`,
    `${readFileSync(`/proc/${pid}/maps`, "utf8").split("\n").length} maps`,
    `${readdirSync(`/proc/${pid}/fd`).length} files`,
  ].join(", ");
}
