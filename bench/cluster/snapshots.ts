/** Measures the processor time for saving a snapshot, of member and command together, and for restoring it. */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Contestant } from "./contestant.ts";
import { fill } from "./fill.ts";
import { measureProcessors, type SecondsByJob } from "./processor-time.ts";

const VALUE = randomBytes(5_000);
const MEMBER = "restored=http://127.0.0.1:2380";

type Command = readonly [string, ...string[]];

interface Tools {
  readonly save: (address: string, file: string) => Command;
  readonly restore: (file: string, directory: string) => Command;
}

const ETCD: Tools = {
  save: (address, file) => ["etcdctl", "--endpoints", address, "snapshot", "save", file],
  restore: (file, directory) => ["etcdutl", "snapshot", "restore", file, "--data-dir", directory],
};

export function fillForSnapshots(contestant: Contestant, bytes: number): Promise<void> {
  return fill(contestant, { prefix: "saved/", keyCount: bytes / VALUE.length, value: VALUE });
}

/** etcd has only one format, which it uses for both. */
export async function measureSnapshots(contestant: Contestant): Promise<SecondsByJob> {
  const { entry, directory, cluster } = contestant;
  const { address, pid } = await cluster.leader();
  const own = entry === undefined ? ETCD : toolsOf(entry);
  const file = join(directory, "snapshot");
  const restored = join(directory, "restored");
  const figures = new Map<string, number>();
  for (const [format, save] of [
    ["etcd's format", ETCD.save],
    ["own format", own.save],
  ] as const) {
    const saving = await run(save(address, file), [pid]);
    figures.set(`save, ${format}`, saving.serverSeconds + saving.childSeconds);
    figures.set(`  member, ${format}`, saving.serverSeconds);
    figures.set(`restore, ${format}`, (await run(own.restore(file, restored), [])).childSeconds);
    for (const path of [file, restored]) rmSync(path, { recursive: true });
  }
  return figures;
}

function toolsOf(entry: string): Tools {
  const snapshot = [process.execPath, entry, "cluster", "snapshot"] as const;
  const member = ["--name", "restored", "--initial", MEMBER];
  return {
    save: (address, file) => [...snapshot, "save", file, "--endpoints", address],
    restore: (file, directory) => [...snapshot, "restore", file, "--data", directory, ...member],
  };
}

async function run([program, ...args]: Command, pids: readonly number[]) {
  return (await measureProcessors(pids, () => promisify(execFile)(program, args))).use;
}
