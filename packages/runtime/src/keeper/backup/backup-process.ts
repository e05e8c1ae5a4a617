/**
 * The keeper's side of the child process that does all work on its backup: starts that process, sends it calls, and
 * watches it.
 *
 * A call on a hung disk or network mount blocks its thread and cannot be cancelled, but a process can be killed. The
 * child reports progress while it works. If it has calls and stays silent, its disk first counts as *slow*, and then as
 * *hung*, which ends it. Each instance runs one process, and `WatchedBackup` makes a new instance after a fault.
 */
import { fork, type ChildProcess } from "node:child_process";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { LatticeError } from "@lattice/model";
import { copyLmdbStorage } from "@lattice/storage";
import { failureOf, type BackupCalls, type CallName, type Report } from "./backup-calls.ts";

/** Silence is counted in ticks instead of time, so that a pause of the keeper itself does not count. */
const TICK_MS = 250;
/** After this much silence, callers of `finishesSoon` stop waiting. */
const SLOW_MS = 2_000;
/** After this much silence, the child is killed. */
const HUNG_MS = 10_000;
/** The additional silence that is allowed before the child's first report, while it loads its code. */
const LOAD_MS = 60_000;

/** Whether this code runs from its TypeScript sources, as in tests. The child then does too. */
const isSource = import.meta.url.endsWith(".ts");

export class BackupProcess {
  readonly #child: ChildProcess;
  readonly #onFault: (why: string) => LatticeError;
  readonly #pendingById = new Map<number, PromiseWithResolvers<unknown>>();
  /** These are called when the disk is slow; see `finishesSoon`. */
  readonly #slowListeners = new Set<() => void>();
  readonly #timer: NodeJS.Timeout;
  #nextCallId = 0;
  /** How long the child has had calls without sending a report. It starts below zero, to allow for `LOAD_MS`. */
  #silentMs = -LOAD_MS;
  #silentMsMax = HUNG_MS;
  /** Set once the child was killed or has ended. All later calls reject with it. */
  #endError: LatticeError | undefined;

  /** Resolves when the child is gone. That can be long after it was killed, because a hung disk can hold a process. */
  readonly exited: Promise<unknown>;

  /**
   * `onFault` is called once if the child hangs or ends by itself. It gets the end of a sentence about the backup, such
   * as "does not answer", and returns the error for all calls.
   */
  constructor(onFault: (why: string) => LatticeError) {
    // The flags of a program that embeds a keeper, such as its loaders, are not meant for this process.
    const { NODE_OPTIONS: _options, ...env } = process.env;
    this.#onFault = onFault;
    this.#child = fork(programPath(), {
      // The condition makes imports of our packages lead to their sources. The empty list keeps the child from
      // inheriting this process's flags, as it would by default.
      execArgv: isSource ? ["--conditions=@lattice/source"] : [],
      env,
      // Calls include bytes and `undefined`, which JSON would not keep.
      serialization: "advanced",
      // The child has no output of its own, and reports errors over the channel. Only the trace of a crash is lost.
      stdio: ["ignore", "ignore", "ignore", "ipc"],
    });
    this.#child.on("message", (report: Report) => this.#receive(report));

    this.#timer = setInterval(() => this.#tick(), TICK_MS);
    // A process that could not be started reports only an error, and no exit.
    this.exited = new Promise((resolve) => this.#child.on("exit", resolve).on("error", resolve));
    // This does nothing if the child was killed on purpose.
    void this.exited.then(() => this.#fail("has lost its process"));
  }

  /** Whether the child was killed, or has ended by itself. */
  get hasEnded(): boolean {
    return this.#endError !== undefined;
  }

  call<Name extends CallName>(
    name: Name,
    ...args: Parameters<BackupCalls[Name]>
  ): ReturnType<BackupCalls[Name]> {
    const id = this.#nextCallId;
    this.#nextCallId += 1;
    const result = Promise.withResolvers<unknown>();
    if (this.#endError === undefined) this.#pendingById.set(id, result);
    else result.reject(this.#endError);

    // A killed child may still count as connected, but runs no further call. If sending fails, the end of the process
    // rejects the call. Without a callback, Node would emit an error.
    if (this.#child.connected) this.#child.send({ id, name, args }, () => undefined);
    return result.promise as ReturnType<BackupCalls[Name]>;
  }

  /**
   * Resolves with true when `work` has succeeded, or with false as soon as the disk is slow. The work then goes on.
   * Rejects if the work fails before that.
   */
  async finishesSoon(work: Promise<unknown>): Promise<boolean> {
    const slow = Promise.withResolvers<boolean>();
    const onSlow = (): void => slow.resolve(false);
    this.#slowListeners.add(onSlow);
    return await Promise.race([work.then(() => true), slow.promise]).finally(() =>
      this.#slowListeners.delete(onSlow),
    );
  }

  /** From now on, a slow disk counts as hung. A keeper that stops calls this, so that it need not wait long. */
  hurry(): void {
    this.#silentMsMax = SLOW_MS;
  }

  /** Reports a fault to `onFault`, and kills the child. Does nothing if the child has ended already. */
  #fail(why: string): void {
    if (this.#endError === undefined) this.kill(this.#onFault(why));
  }

  /**
   * Kills the child, and rejects its calls. The backup survives that as it survives a crash, and no further step of an
   * abandoned call can follow.
   */
  kill(error: LatticeError): void {
    this.#endError ??= error;
    clearInterval(this.#timer);
    this.#child.kill("SIGKILL");
    // A killed child can stay stuck in a call on the disk. It must not keep the keeper from exiting.
    this.#child.unref();
    this.#child.channel?.unref();

    for (const { reject } of this.#pendingById.values()) reject(error);
    this.#pendingById.clear();
  }

  #tick(): void {
    // A child without calls has nothing to report.
    if (this.#pendingById.size === 0) return;
    this.#silentMs += TICK_MS;
    if (this.#silentMs >= SLOW_MS) for (const onSlow of this.#slowListeners) onSlow();
    if (this.#silentMs >= this.#silentMsMax) this.#fail("does not answer");
  }

  #receive(report: Report): void {
    this.#silentMs = 0;
    switch (report.kind) {
      case "progress":
        break;
      case "hold":
        // The child asks the keeper to *hold* a database: to keep it unchanged for a copy. That request can still
        // arrive after the child was killed.
        if (this.#endError === undefined) void this.#holdAndCopy(report);
        break;
      case "result":
        this.#settle(report);
    }
  }

  #settle({ id, value, failure }: Extract<Report, { kind: "result" }>): void {
    // The call is no longer there if `kill` has rejected it.
    const result = this.#pendingById.get(id);
    this.#pendingById.delete(id);
    if (failure === undefined) result?.resolve(value);
    else result?.reject(new LatticeError(...failure));
  }

  /**
   * Only the process that has a database open can keep its pages unchanged during a copy. So the keeper does that part,
   * and the child, which has asked for the copy, writes the files. Never rejects: a failure goes to the child, whose
   * own call then fails.
   */
  async #holdAndCopy({ from, to }: { from: string; to: string }): Promise<void> {
    const copying = copyLmdbStorage(from, to, (...args) => this.call("copyFiles", ...args));
    const failure = await copying.then(() => undefined, failureOf);
    // If the child has ended, the call that needs this copy has failed too.
    await this.call("endHold", to, failure).catch(() => undefined);
  }
}

/**
 * Finds the child's script. It is beside this file in the sources, and may be one folder up in a bundle. A program's
 * own bundler may have moved this code out of its package, so that package is the last resort.
 */
function programPath(): string {
  const name = `keeper-backup.${isSource ? "ts" : "js"}`;
  const near = [".", ".."]
    .map((folder) => join(import.meta.dirname, folder, name))
    .find((path) => existsSync(path));
  return near ?? join(dirname(createRequire(import.meta.url).resolve("@lattice/runtime")), name);
}
