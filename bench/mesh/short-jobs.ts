/** Measures what the syncs before a program's first read and at its close cost, with a keeper in each state and without one. */
import { execFile } from "node:child_process";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { openMap } from "@lattice/runtime";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";

const ROUNDS = 3;
const host = "127.0.0.1";

export function benchShortJobs(): Promise<void> {
  return withScratch(async (directory) => {
    const alone = join(directory, "alone");
    const kept = join(directory, "kept");
    await (await openMap(alone, { listen: [{ host }] })).close();
    await measure("no peer", alone);

    const dataDirectory = join(directory, "keeper");
    const keeper = await openKeeper({ dataDirectory, listen: [{ host, port: 0 }], browsers: false });
    const port = Number(/\/tcp\/(\d+)/.exec(keeper.addresses.join())![1]);
    const token = keeperToken({ dataDirectory, account: "bench" });
    await (await openMap(kept, { listen: [{ host }], keeper: token })).close();
    await measure("a reachable keeper", kept);

    await keeper.close();
    await measure("a keeper that is down", kept);

    // A job that ends may reset its connection.
    const silent = createServer((socket) => socket.on("error", () => undefined).resume()).listen(port, host);
    await measure("a silent keeper", kept);
    silent.close();
  });
}

async function measure(peer: string, folder: string): Promise<void> {
  const program = join(import.meta.dirname, "short-job.ts");
  const runs: Record<string, { ms: number; cpuMs: number }>[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const { stdout } = await promisify(execFile)(process.execPath, [program, folder]);
    runs.push(JSON.parse(stdout) as (typeof runs)[number]);
  }
  for (const step of Object.keys(runs[0]!)) {
    const of = (field: "ms" | "cpuMs"): string => median(runs.map((run) => run[step]![field])).toFixed(0);
    report(`${peer}: ${step}`, `${of("ms")} ms, CPU ${of("cpuMs")} ms`, "none");
  }
}
