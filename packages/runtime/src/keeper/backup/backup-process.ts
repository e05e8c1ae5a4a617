/** The child process that works on a backup, from its start to its end. It is killed when it has work and makes no progress. */
import { fork, type ChildProcess } from "node:child_process";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { LatticeError } from "@lattice/model";
import { copyLmdbStorage } from "@lattice/storage";
import { failureOf, type BackupCalls, type CallName, type Report } from "./backup-calls.ts";

/** Silence is counted in ticks, so that a pause of the keeper itself does not count. */
const TICK_MS = 250;
const SLOW_MS = 2_000;
const HUNG_MS = 10_000;
/** What the program may take more to load. */
const LOAD_MS = 60_000;

const isSource = import.meta.url.endsWith(".ts");

export class BackupProcess {
  readonly #child: ChildProcess;
  readonly #onFault: (why: string) => LatticeError;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #impatient = new Set<() => void>();
  readonly #timer: NodeJS.Timeout;
  #callCount = 0;
  #silentMs = -LOAD_MS;
  #silentMsMax = HUNG_MS;
  #end: LatticeError | undefined;

  /** A process that is killed stays until its disk lets it go. */
  readonly exited: Promise<unknown>;

  /** `onFault` is called once if the process hangs or ends, and returns the error for all calls. */
  constructor(onFault: (why: string) => LatticeError) {
    // The flags of a program that embeds a keeper, such as its loaders, are not meant for this process.
    const { NODE_OPTIONS: _options, ...env } = process.env;
    this.#onFault = onFault;
    this.#child = fork(programPath(), {
      execArgv: isSource ? ["--conditions=@lattice/source"] : [],
      env,
      serialization: "advanced",
      stdio: ["ignore", "ignore", "ignore", "ipc"],
    }).on("message", (report: Report) => this.#take(report));
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
    this.exited = new Promise((resolve) => this.#child.on("exit", resolve).on("error", resolve));
    void this.exited.then(() => this.fail("has lost its process"));
  }

  call<Name extends CallName>(
    name: Name,
    ...args: Parameters<BackupCalls[Name]>
  ): ReturnType<BackupCalls[Name]> {
    const id = this.#callCount++;
    const result = Promise.withResolvers<unknown>();
    if (this.#end === undefined) this.#pending.set(id, result);
    else result.reject(this.#end);
    // If this fails, the end of the process rejects the call.
    if (this.#child.connected) this.#child.send({ id, name, args }, () => undefined);
    return result.promise as ReturnType<BackupCalls[Name]>;
  }

  /** Resolves with false as soon as the disk is slow. The work then goes on. */
  async finishesSoon(work: Promise<unknown>): Promise<boolean> {
    const slow = Promise.withResolvers<boolean>();
    const onSlow = (): void => slow.resolve(false);
    this.#impatient.add(onSlow);
    return await Promise.race([work.then(() => true), slow.promise]).finally(() =>
      this.#impatient.delete(onSlow),
    );
  }

  /** From now on, a slow disk counts as one that hangs. */
  hurry(): void {
    this.#silentMsMax = SLOW_MS;
  }

  fail(why: string): void {
    if (this.#end === undefined) this.kill(this.#onFault(why));
  }

  /** This is as safe as a crash, and no step of an abandoned call can follow. */
  kill(error: LatticeError): void {
    this.#end ??= error;
    clearInterval(this.#timer);
    this.#child.kill("SIGKILL");
    this.#child.unref();
    this.#child.channel?.unref();
    for (const { reject } of this.#pending.values()) reject(error);
    this.#pending.clear();
  }

  #tick(): void {
    if (this.#pending.size === 0) return;
    this.#silentMs += TICK_MS;
    if (this.#silentMs >= SLOW_MS) for (const onSlow of this.#impatient) onSlow();
    if (this.#silentMs >= this.#silentMsMax) this.fail("does not answer");
  }

  #take(report: Report): void {
    this.#silentMs = 0;
    if (report.kind === "hold" && this.#end === undefined) void this.#hold(report);
    if (report.kind !== "result") return;
    const result = this.#pending.get(report.id);
    this.#pending.delete(report.id);
    if (report.failure === undefined) result?.resolve(report.value);
    else result?.reject(new LatticeError(...report.failure));
  }

  async #hold({ from, to }: { from: string; to: string }): Promise<void> {
    const copying = copyLmdbStorage(from, to, (...args) => this.call("copyFiles", ...args));
    // If the process has ended, the call that needs this copy has failed too.
    await this.call("endHold", to, await copying.then(() => undefined, failureOf)).catch(() => undefined);
  }
}

/** A program's own bundler may have moved this code out of its package. */
function programPath(): string {
  const name = `keeper-backup.${isSource ? "ts" : "js"}`;
  const near = [".", ".."]
    .map((folder) => join(import.meta.dirname, folder, name))
    .find((path) => existsSync(path));
  return near ?? join(dirname(createRequire(import.meta.url).resolve("@lattice/runtime")), name);
}
