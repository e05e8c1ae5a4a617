/** The program that alone touches a keeper's backup. A thread would share the keeper's pool for files, and could not be killed. */
import { createHook } from "node:async_hooks";
import { DirectoryBackup } from "@lattice/keeper";
import { LatticeError } from "@lattice/model";
import { copyLmdbFiles, type ClaimedDirectory } from "@lattice/storage";
import { lockKeeperDirectory } from "../keeper-files.ts";
import { backUpKeys } from "../keeper-keys.ts";
import { failureOf, type BackupCalls, type Call, type Failure, type Report } from "./backup-calls.ts";

const PROGRESS_MS = 200;

const holds = new Map<string, (failure: Failure | undefined) => void>();
let lock: ClaimedDirectory | undefined;
let backup: DirectoryBackup | undefined;
let reportedMs = 0;

const own: Omit<BackupCalls, keyof DirectoryBackup> = {
  async open(from, to, keys) {
    lock = lockKeeperDirectory(to);
    await backUpKeys(to, keys);
    backup = new DirectoryBackup(from, to, copyHeld);
  },
  async release(isKept) {
    if (isKept) lock?.keep();
    lock?.release();
  },
  copyFiles: copyLmdbFiles,
  endHold: async (to, failure) => holds.get(to)?.(failure),
};

// Work that goes on keeps starting calls on files, or steps of a check.
createHook({
  init(_, type) {
    if (/^FSREQ|^Immediate$/.test(type) && performance.now() - reportedMs >= PROGRESS_MS)
      report({ kind: "progress" });
  },
}).enable();
process.on("message", (call: Call) => void answer(call));
// A normal exit would wait for the calls that hang.
process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
// A terminal and systemd signal all processes at once, but the keeper needs this one until it has stopped.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => undefined);
report({ kind: "progress" });

async function answer({ id, name, args }: Call): Promise<void> {
  const target = (name in own ? own : backup) as BackupCalls;
  try {
    report({ kind: "result", id, value: await Reflect.apply(target[name], target, args) });
  } catch (error) {
    report({ kind: "result", id, failure: failureOf(error) });
  }
}

async function copyHeld(from: string, to: string): Promise<void> {
  report({ kind: "hold", from, to });
  const failure = await new Promise<Failure | undefined>((resolve) => void holds.set(to, resolve));
  holds.delete(to);
  if (failure !== undefined) throw new LatticeError(...failure);
}

function report(message: Report): void {
  reportedMs = performance.now();
  // An error means that the keeper is gone, which ends this process.
  process.send!(message, () => undefined);
}
