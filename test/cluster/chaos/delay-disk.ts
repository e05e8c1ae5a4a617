/** Delays the disk of a running process, by letting strace hold up its system calls. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";

export const canDelayDisks: boolean = spawnSync("strace", ["-qq", "-e", "trace=none", "true"]).status === 0;

export const SYNCS = "fdatasync,fsync";
/** The Raft log syncs within its writes, so `SYNCS` alone hold up only the state and new files. */
export const WRITES_AND_SYNCS = `pwrite64,pwritev,${SYNCS}`;
/** Longer than any run. */
export const FOREVER_MS = 86_400_000;

export interface DiskDelay {
  readonly calls: string;
  readonly ms: number;
}

/** Resolves when the delay is in force, with a function that ends it. Calls that wait then continue at once. */
export async function delayDisk(pid: number, { calls, ms }: DiskDelay): Promise<() => Promise<void>> {
  const rules = ["-e", `trace=${calls}`, "-e", `inject=${calls}:delay_enter=${ms}ms`];
  const strace = spawn("strace", ["-f", "-o", "/dev/null", "-p", `${pid}`, ...rules], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  const closed = once(strace, "close");
  const [said] = await Promise.race([once(strace.stderr, "data"), closed]);
  strace.stderr.resume();
  // A process that has just ended needs no delay.
  if (!/attached|No such process/.test(String(said)))
    throw new Error(`strace cannot delay process ${pid}: ${said}`);
  return async () => {
    strace.kill("SIGKILL");
    await closed;
  };
}
