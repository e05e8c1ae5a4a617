/** A file of 1 GiB between two daemons of the built command, beside the same bytes over the bare transport. */
import { execFile, spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, createReadStream, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { sizeText } from "@lattice/model";
import { LATTICE } from "../../test/harness/daemons/daemon.ts";
import { report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { WatchedDaemon } from "./watched-daemon.ts";

const MEBIBYTES = Number(process.env["BENCH_FILE_MIB"] ?? 1024);
const BYTES = MEBIBYTES << 20;
const BARE = join(import.meta.dirname, "bare-transport.ts");
const PRINT_USAGE = "process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))";
const MEMORY_TARGET = "≤ 200 MB";

const run = promisify(execFile);

interface Cost {
  readonly ms: number;
  /** Of all processes that take part. It varies less on a busy machine. */
  readonly cpuMs: number;
}

export function benchFiles(): Promise<void> {
  return withScratch(async (directory) => {
    const path = (name: string): string => join(directory, name);
    for (let count = 0; count < MEBIBYTES; count++) appendFileSync(path("in"), randomBytes(1 << 20));
    await using sender = await WatchedDaemon.start(path("sender"), { hasWatcher: false });
    await using keeper = await WatchedDaemon.start(path("keeper"), { hasWatcher: false });
    await using reader = await WatchedDaemon.start(path("reader"), { hasWatcher: false });
    const nodes = [sender, keeper, reader];
    await sender.run("store", "create", "s", "--root");
    for (const node of [keeper, reader])
      await node.run("team", "join", (await sender.client.store.invite({ store: "s" })).token);
    await keeper.run("node", "set-name", "keeper");
    const put = await lattice(nodes, [path("sender"), "put", "file", `@${path("in")}`]);
    const bare = await bareTransport();
    const kept = await lattice(nodes, [path("sender"), "store", "wait", "keeper", "--wait-timeout", "1h"]);
    const get = await lattice(nodes, [path("reader"), "get", "file", "--output", path("out")]);
    if ((await hashOf(path("in"))) !== (await hashOf(path("out")))) throw new Error("the copy differs");
    report(`put of ${sizeText(BYTES)}`, costText(put), "none");
    report("the bare transport", costText(bare), "none");
    report("from node to node, verified and on disk", costText(kept), "none");
    report("  compared with the bare transport", ratioText(kept, bare), "≥ 0.5 ×");
    report("get on another node, into a file", costText(get), "none");
    report("  compared with the bare transport", ratioText(get, bare), "none");
    const peaks = nodes.map(({ pid }) => megabytes(peakKibibytes(pid))).join(", ");
    report("peak memory of the sender, the keeper, the reader", peaks, MEMORY_TARGET);
    report(
      "peak memory of put, get",
      `${megabytes(put.kibibytes)}, ${megabytes(get.kibibytes)}`,
      MEMORY_TARGET,
    );
  });
}

/** The first word is the data directory. */
async function lattice(
  nodes: readonly WatchedDaemon[],
  words: string[],
): Promise<Cost & { kibibytes: number }> {
  const nodesMs = (): number => nodes.reduce((sum, { cpuMs }) => sum + cpuMs.all, 0);
  const startMs = performance.now();
  const beforeMs = nodesMs();
  const usage = `--import=data:text/javascript,${encodeURIComponent(PRINT_USAGE)}`;
  const { stderr } = await run(process.execPath, [usage, LATTICE, "--data", ...words]);
  const { maxRSS, userCPUTime, systemCPUTime } = JSON.parse(stderr) as NodeJS.ResourceUsage;
  const cpuMs = nodesMs() - beforeMs + (userCPUTime + systemCPUTime) / 1000;
  return { ms: performance.now() - startMs, cpuMs, kibibytes: maxRSS };
}

async function bareTransport(): Promise<Cost> {
  const listener = spawn(process.execPath, [BARE], { stdio: ["pipe", "pipe", "inherit"] });
  const nextLine = async (): Promise<string> => String(await once(listener.stdout, "data")).trim();
  try {
    const { stdout } = await run(process.execPath, [BARE, ...(await nextLine()).split(" "), String(BYTES)]);
    const [ms, cpuMs] = stdout.split(" ").map(Number);
    listener.stdin.end();
    return { ms: ms!, cpuMs: cpuMs! + Number(await nextLine()) };
  } finally {
    listener.kill();
  }
}

async function hashOf(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const part of createReadStream(path, { highWaterMark: 1 << 20 })) hash.update(part as Buffer);
  return hash.digest("hex");
}

/** All resident memory, including the program itself. */
function peakKibibytes(pid: number): number {
  return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1]);
}

function costText({ ms, cpuMs }: Cost): string {
  return `${(BYTES / 1000 / ms).toFixed(0)} MB/s, ${(cpuMs / 1000).toFixed(1)} s CPU`;
}

function ratioText(cost: Cost, bare: Cost): string {
  return `${(bare.ms / cost.ms).toFixed(2)} ×, by CPU ${(bare.cpuMs / cost.cpuMs).toFixed(2)} ×`;
}

function megabytes(kibibytes: number): string {
  return `${Math.round((kibibytes * 1024) / 1e6)} MB`;
}
