/** Starts a keeper's process, and reads its figures. */
import { readFileSync } from "node:fs";
import type { KeeperDaemon } from "../../test/harness/daemons/keeper-daemon.ts";

export interface Running {
  readonly process: KeeperDaemon;
  readonly metrics: string;
}

export async function start(daemon: KeeperDaemon): Promise<Running> {
  const { metrics } = JSON.parse(await daemon.start("--metrics", "0", "--json")) as { metrics: string };
  return { process: daemon, metrics };
}

export async function metricOf({ metrics }: Running, name: string): Promise<number> {
  const text = await (await fetch(metrics, { headers: { connection: "close" } })).text();
  return Number(new RegExp(`^${name} (\\S+)`, "m").exec(text)![1]);
}

export function megabytesOf({ process: { pid } }: Running, name: "RssAnon" | "VmRSS" | "VmHWM"): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Math.round((Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)![1]) * 1024) / 1e6);
}
