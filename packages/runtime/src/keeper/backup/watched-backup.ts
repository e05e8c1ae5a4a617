/**
 * A backup whose disk may hang. Service.
 *
 *   opening ──► working ──► stalled: the process is killed, and all calls fail at once
 *      ▲                       │
 *      └───── after a pause ───┘
 */
import { addAbortListener } from "node:events";
import { resolve } from "node:path";
import type { BackupFolder } from "@lattice/keeper";
import { LatticeError, type Log } from "@lattice/model";
import type { KeeperKeys } from "../keeper-keys.ts";
import { BackupProcess } from "./backup-process.ts";
import { OwedChanges, type Change } from "./owed-changes.ts";

/** The pause doubles until the next generation is made. */
const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 300_000;

interface WatchedBackupOptions {
  readonly directory: string;
  readonly backupDirectory: string | undefined;
  readonly keys: KeeperKeys;
  readonly log: Log | undefined;
}

export class WatchedBackup implements BackupFolder {
  readonly #options: WatchedBackupOptions;
  readonly #owed: OwedChanges;
  /** These damaged teams may lack files that only the backup has, so no copy may replace that. */
  readonly #unfilled = new Set<string>();
  #process!: BackupProcess;
  /** Undefined while it is working. */
  #stall: LatticeError | undefined;
  /** The last problem in the log. */
  #logged: string | undefined;
  #pauseMs = PAUSE_MS_MIN;
  /** Set once the keeper has started. */
  #onBack: (() => void) | undefined;
  #isStopping = false;

  private constructor(options: WatchedBackupOptions) {
    this.#options = options;
    this.#owed = new OwedChanges(options.directory);
    this.#stall = this.#errorOf("does not answer");
  }

  /** Undefined without a directory. Throws if that is unusable, but does not wait for one that is slow to say so. */
  static async open(options: WatchedBackupOptions): Promise<WatchedBackup | undefined> {
    if (options.backupDirectory === undefined) return undefined;
    const backup = new WatchedBackup(options);
    const opening = backup.#open();
    const isOpen = await backup.#process.finishesSoon(opening).catch(async (error: unknown) => {
      await backup.close();
      throw error;
    });
    if (!isOpen) backup.#noteStall("does not answer");
    backup.#watch(opening);
    return backup;
  }

  get isStalled(): boolean {
    return this.#stall !== undefined;
  }

  /** The keeper has started. `onBack` is called at the end of each stall. */
  keep({ onBack }: { onBack: () => void }): void {
    this.#onBack = onBack;
  }

  /** The keeper begins to stop. */
  hurry(): void {
    this.#isStopping = true;
    this.#process.hurry();
  }

  async close(): Promise<void> {
    this.hurry();
    // The lock also ends with the process.
    await this.#process.call("release", this.#onBack !== undefined).catch(() => undefined);
    this.#process.kill(new LatticeError("closed", "the keeper has stopped: try again"));
    await this.#owed.save();
  }

  async has(id: string): Promise<boolean> {
    return await this.#working.call("has", id);
  }

  async copy(id: string, how: { readonly sharesNothing: boolean }): Promise<void> {
    const working = this.#working;
    if (this.#unfilled.delete(id))
      throw new LatticeError("corrupt", "it was repaired without the backup, and is repaired again");
    await working.call("copy", id, how);
  }

  async copyTerms(): Promise<void> {
    await this.#working.call("copyTerms");
  }

  async noteComplete(sinceMs: number): Promise<void> {
    await this.#working.call("noteComplete", sinceMs);
  }

  /** A stall must not keep the team's own files from being repaired. */
  async check(id: string, signal: AbortSignal): Promise<string[]> {
    if (this.isStalled || signal.aborted) return [];
    const stopped = Promise.withResolvers<never>();
    using _ = addAbortListener(signal, () => stopped.reject(signal.reason));
    return await Promise.race([this.#process.call("check", id), stopped.promise]);
  }

  async teams(): Promise<string[]> {
    return await this.#working.call("teams");
  }

  async refill(id: string): Promise<void> {
    this.#unfilled.add(id);
    await this.#working.call("refill", id);
    this.#unfilled.delete(id);
  }

  async fetch(name: string, to: string): Promise<void> {
    await this.#working.call("fetch", name, resolve(to));
  }

  remove(id: string): Promise<void> {
    return this.#change(["remove", id]);
  }

  spread(name: string): Promise<void> {
    return this.#change(["spread", name]);
  }

  async generationMs(): Promise<number> {
    return await this.#working.call("generationMs");
  }

  async addGeneration(nowMs: number): Promise<string> {
    const generation = await this.#working.call("addGeneration", nowMs);
    this.#pauseMs = PAUSE_MS_MIN;
    return generation;
  }

  get #working(): BackupProcess {
    if (this.#stall !== undefined) throw this.#stall;
    return this.#process;
  }

  async #change(change: Change): Promise<void> {
    this.#owed.add(change);
    try {
      if (!this.isStalled) await this.#process.finishesSoon(this.#deliver(change));
    } catch (error) {
      if (!this.isStalled) throw error;
    } finally {
      await this.#owed.save();
    }
  }

  async #deliver(change: Change): Promise<void> {
    await this.#process.call(...change);
    this.#owed.delete(change);
    await this.#owed.save();
  }

  #open(): Promise<void> {
    const { directory, backupDirectory, keys } = this.#options;
    this.#process = new BackupProcess((why) => this.#noteStall(why));
    void this.#process.exited.then(() => this.#openLater());
    return this.#process.call("open", directory, backupDirectory!, keys).then(() => this.#resume());
  }

  #resume(): void {
    const { log } = this.#options;
    if (this.#isStopping) return;
    if (this.#logged !== undefined) log?.("info", "the backup answers again");
    this.#stall = this.#logged = undefined;
    for (const change of this.#owed.all())
      this.#deliver(change).catch((error: unknown) => {
        if (!this.isStalled)
          log?.("warn", "cannot write to the backup", { text: LatticeError.from(error).message });
      });
    this.#onBack?.();
  }

  #openLater(): void {
    const open = (): void => {
      try {
        if (!this.#isStopping) this.#watch(this.#open());
      } catch (error) {
        this.#noteStall(`has no process (${LatticeError.from(error).message})`);
        this.#openLater();
      }
    };
    setTimeout(open, this.#pauseMs).unref();
    this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS_MAX);
  }

  #watch(opening: Promise<void>): void {
    opening.catch((error: unknown) =>
      this.#process.fail(`is unusable (${LatticeError.from(error).message})`),
    );
  }

  #noteStall(why: string): LatticeError {
    this.#stall = this.#errorOf(why);
    if (this.#logged !== why)
      this.#options.log?.("warn", "the keeper goes on without its backup", { text: this.#stall.message });
    this.#logged = why;
    return this.#stall;
  }

  #errorOf(why: string): LatticeError {
    return new LatticeError(
      "timeout",
      `the backup in ${this.#options.backupDirectory} ${why}: check its disk or mount`,
    );
  }
}
