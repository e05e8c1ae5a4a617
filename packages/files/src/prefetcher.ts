/**
 * Fetches files in the background: all of them in the mode `always`, and otherwise those that a member has asked this node
 * to keep and those that it has lost. It stops before the disk is full; see `RESERVE_SHARE`.
 */
import { LatticeError, reasonOf, type FileRef, type Reason } from "@lattice/model";
import { batchesOf } from "./disk/batches.ts";
import type { Blobs } from "./disk/blobs.ts";
import { keyOf } from "./disk/chunk-list.ts";
import type { Stock } from "./copies/stock.ts";
import type { Fetcher } from "./fetcher.ts";
import { RETRY_MS_MAX, RETRY_MS_MIN } from "./limits.ts";
import type { Notes } from "./notes.ts";
import type { StoreHost } from "./store-host.ts";
import type { Tasks } from "./tasks.ts";
import type { Timer } from "./timers.ts";

interface PrefetcherOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly stock: Stock;
  readonly fetcher: Fetcher;
  readonly tasks: Tasks;
  readonly closing: AbortSignal;
}

export class Prefetcher {
  /** Why this node cannot store what it fetches; undefined if it can. */
  problem: Reason | undefined;
  readonly #options: PrefetcherOptions;
  readonly #asked = new Set<string>();
  /** Files whose fetch has failed. They wait for the timer or for a new member, so that writes do not repeat the attempt. */
  readonly #failed = new Set<string>();
  /** Files that had no room on the disk. The member that asked for them has not been told yet. */
  readonly #declined = new Set<string>();
  readonly #timer: Timer;
  #retryMs = RETRY_MS_MIN;
  #isRunning = false;
  #isDue = false;

  constructor(options: PrefetcherOptions) {
    this.#options = options;
    this.#timer = options.tasks.timer("fetch files", () => this.retry());
  }

  /** The file must be among the references. Returns false if there is no room for it. */
  async keep(file: FileRef): Promise<boolean> {
    const key = keyOf(file);
    if (this.#asked.has(key)) return true;
    if (this.#declined.delete(key) || !(await this.#options.blobs.hasRoomFor(file))) return false;
    this.#asked.add(key);
    this.#failed.delete(key);
    this.wake();
    return true;
  }

  forget(key: string): void {
    this.#asked.delete(key);
  }

  retry(): void {
    this.#failed.clear();
    this.wake();
  }

  wake(): void {
    this.#isDue = true;
    if (!this.#isRunning) this.#options.tasks.start("fetch files", () => this.#run());
  }

  async #run(): Promise<void> {
    const { host, closing } = this.#options;
    this.#isRunning = true;
    try {
      while (this.#isDue && !closing.aborted) {
        this.#isDue = false;
        await this.#fetchWanted();
      }
    } finally {
      this.#isRunning = false;
    }
    if (this.#failed.size === 0) {
      this.#retryMs = RETRY_MS_MIN;
      this.problem = undefined;
    } else if (!closing.aborted && host.connected().length > 0) this.#timer.start(this.#retryMs);
  }

  async #fetchWanted(): Promise<void> {
    const { host, notes, stock } = this.#options;
    if (host.isWithdrawn() || (host.fetchMode() !== "always" && this.#asked.size + notes.held.size === 0))
      return;
    // If a list cannot be read, the fetch of that file reports it, and the others go on.
    const { references, complete } = await stock
      .list()
      .catch(() => ({ references: host.references(), complete: new Set<string>() }));
    for (const key of this.#asked) if (complete.has(key)) this.#asked.delete(key);
    const wanted = references
      .entries()
      .filter(([key]) => !complete.has(key) && !this.#failed.has(key) && this.#isWanted(key))
      .map(([, reference]) => reference);
    let hasFailed = false;
    for (const batch of batchesOf(wanted))
      if ((await Promise.all(batch.map(({ file }) => this.#fetch(file)))).includes(false)) hasFailed = true;
    if (hasFailed) this.#retryMs = Math.min(RETRY_MS_MAX, 2 * this.#retryMs);
  }

  /** Returns false if it fails. */
  async #fetch(file: FileRef): Promise<boolean> {
    const { host, blobs, fetcher, closing } = this.#options;
    const key = keyOf(file);
    try {
      if (!(await blobs.isComplete(file)) && host.references().has(key) && this.#isWanted(key))
        await fetcher.fetch(file, { signal: closing, isPassive: true, keepsReserve: true });
      this.#asked.delete(key);
      return true;
    } catch (error) {
      const { code } = LatticeError.from(error);
      if (code === "disk-full" || code === "failed-precondition") this.problem = reasonOf(error);
      if (code === "disk-full" && this.#asked.delete(key)) this.#declined.add(key);
      this.#failed.add(key);
      return false;
    }
  }

  #isWanted(key: string): boolean {
    const { host, notes } = this.#options;
    return this.#asked.has(key) || notes.held.has(key) || host.fetchMode() === "always";
  }
}
