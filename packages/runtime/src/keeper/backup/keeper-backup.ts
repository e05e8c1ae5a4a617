/**
 * The script of the child process that alone touches a keeper's backup. `BackupProcess` starts it, and sends it calls,
 * which mostly go to a `DirectoryBackup`.
 *
 * The backup's disk may hang. Inside the keeper, such calls would use up the pool of threads for files, and a thread
 * cannot be killed. So this process reports progress while it works, and the keeper kills it when the reports stop.
 */
import { createHook } from "node:async_hooks";
import { DirectoryBackup, diskError } from "@lattice/keeper";
import { isOutOfRoom, LatticeError } from "@lattice/model";
import { copyLmdbFiles } from "@lattice/storage";
import {
  failureOf,
  type BackupCalls,
  type Call,
  type CallName,
  type Failure,
  type Report,
} from "./backup-calls.ts";
import { assertIsBackup, claimBackup, type ClaimedBackup } from "./claim-backup.ts";
import { backupIdIn } from "./remembered-backup.ts";

/** The least time between a report and the next report of progress. */
const PROGRESS_MS = 200;
/**
 * Matches the types of Node's asynchronous resources that show work: a call on a file, or the `setImmediate` between
 * two steps of checking a database for damage.
 */
const WORK_RESOURCE = /^FSREQ|^Immediate$/;

/** For each copy of a database that waits for the keeper, by its target path: the function that ends that wait. */
const endHoldByTarget = new Map<string, (failure: Failure | undefined) => void>();
/** The call `open` sets this. */
let opened: (ClaimedBackup & { readonly directory: string; readonly backup: DirectoryBackup }) | undefined;
let lastReportMs = 0;

/** The calls that are not methods of `DirectoryBackup`. */
const ownCalls: Omit<BackupCalls, keyof DirectoryBackup> = {
  async open(claim) {
    const { from, to } = claim;
    if (opened !== undefined && backupIdIn(to) === opened.id)
      return { id: opened.id, completeMs: opened.completeMs, warnings: [] };

    release(true);
    const { lock, ...found } = await claimBackup(claim);
    try {
      opened = { ...found, lock, directory: to, backup: new DirectoryBackup(from, to, copyThroughKeeper) };
      return found;
    } catch (error) {
      lock.release();
      throw error;
    }
  },
  /**
   * Releasing the lock removes the key files that `open` has created, unless `keep` was called. `isKept` is false only
   * if the keeper has failed to start.
   */
  async release(isKept) {
    release(isKept);
  },
  copyFiles: copyLmdbFiles,
  endHold: async (to, failure) => endHoldByTarget.get(to)?.(failure),
};

// A timer would go on reporting while a call on the disk hangs. This hook sees each new asynchronous call, and only
// work that advances keeps starting those.
createHook({
  init(_, type) {
    if (WORK_RESOURCE.test(type) && performance.now() - lastReportMs >= PROGRESS_MS)
      report({ kind: "progress" });
  },
}).enable();

process.on("message", (call: Call) => void answer(call));
// If the keeper is gone, this process kills itself. A normal exit would wait for the calls that hang.
process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
// A terminal and systemd signal all processes at once, but the keeper needs this one until it has stopped.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => undefined);

// This first report tells the keeper that the code has loaded.
report({ kind: "progress" });

async function answer({ id, name, args }: Call): Promise<void> {
  try {
    const value: unknown = await (name in ownCalls ? apply(ownCalls, name, args) : callBackup(name, args));
    report({ kind: "result", id, value });
  } catch (error) {
    report({ kind: "result", id, failure: failureOf(explained(error)) });
  }
}

async function callBackup(name: CallName, args: unknown[]): Promise<unknown> {
  if (opened === undefined) throw new LatticeError("unavailable", "the backup is not open: try again");
  const { backup, directory, id } = opened;
  // A check only reads, and must not keep the keeper from repairing its own files.
  if (name === "check") return await apply(backup, name, args);

  assertIsBackup(directory, id);
  const value = await apply(backup, name, args);
  // The disk may have gone during the call.
  assertIsBackup(directory, id);
  return value;
}

function apply(target: object, name: CallName, args: unknown[]): Promise<unknown> {
  return Reflect.apply((target as BackupCalls)[name], target, args) as Promise<unknown>;
}

/** An error for a full disk does not say which one, but its cause does. */
function explained(error: unknown): LatticeError {
  const { code, cause } = LatticeError.from(error);
  return diskError(
    code === "disk-full" && isOutOfRoom(cause) ? cause : error,
    opened?.directory ?? "the backup",
  );
}

function release(isKept: boolean): void {
  if (isKept) opened?.lock.keep();
  opened?.lock.release();
  opened = undefined;
}

/**
 * Copies a database that the keeper may have open. The keeper *holds* it, so that its pages stay as they are, calls
 * `copyFiles` here, and then calls `endHold`.
 */
async function copyThroughKeeper(from: string, to: string): Promise<void> {
  report({ kind: "hold", from, to });
  const ended = Promise.withResolvers<Failure | undefined>();
  endHoldByTarget.set(to, ended.resolve);

  const failure = await ended.promise;
  endHoldByTarget.delete(to);
  if (failure !== undefined) throw new LatticeError(...failure);
}

function report(message: Report): void {
  lastReportMs = performance.now();
  // An error means that the keeper is gone, which ends this process.
  process.send!(message, () => undefined);
}
