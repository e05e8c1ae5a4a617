/** Fetches files in the background: all of them in the mode `always`, and otherwise those that a member has asked this node to keep. */
import { LatticeError } from "@lattice/model";
import type { Blobs } from "./blobs.ts";
import type { Fetcher } from "./fetcher.ts";
import { RETRY_MS_MAX, RETRY_MS_MIN } from "./limits.ts";
import type { Notes } from "./notes.ts";
import type { StoreHost } from "./store-host.ts";
import { Timer } from "./timers.ts";

interface KeeperOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly fetcher: Fetcher;
  readonly closing: AbortSignal;
}

export class Keeper {
  /** Why this node cannot store what it fetches; empty if it can. */
  problem = "";
  readonly #options: KeeperOptions;
  readonly #asked = new Set<string>();
  /** They wait for the timer or for a new member, so that writes do not repeat the attempt. */
  readonly #failed = new Set<string>();
  readonly #timer: Timer;
  #retryMs = RETRY_MS_MIN;
  #isRunning = false;
  #isDue = false;

  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#timer = new Timer(options.host.clock, () => this.retry());
    options.closing.addEventListener("abort", () => this.#timer.stop());
  }

  /** `key` must be among the references. */
  keep(key: string): void {
    if (this.#asked.has(key)) return;
    this.#asked.add(key);
    this.#failed.delete(key);
    this.wake();
  }

  retry(): void {
    this.#failed.clear();
    this.wake();
  }

  wake(): void {
    this.#isDue = true;
    // An error here means that the store has failed, which it reports itself.
    if (!this.#isRunning) this.#run().catch(() => undefined);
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
    if (this.#failed.size === 0) this.#retryMs = RETRY_MS_MIN;
    else if (!closing.aborted && host.connected().length > 0) this.#timer.start(this.#retryMs);
  }

  async #fetchWanted(): Promise<void> {
    const { host, blobs, notes, fetcher, closing } = this.#options;
    if (notes.fetch !== "always" && this.#asked.size === 0) return;
    let hasFailed = false;
    for (const [key, { file }] of host.references()) {
      if (this.#failed.has(key) || (notes.fetch !== "always" && !this.#asked.has(key))) continue;
      if (await blobs.isComplete(file)) continue;
      try {
        if (host.references().has(key)) await fetcher.fetch(file, { signal: closing, isPassive: true });
        this.#asked.delete(key);
        this.problem = "";
      } catch (error) {
        const { code, message } = LatticeError.from(error);
        if (code === "disk-full" || code === "failed-precondition") this.problem = message;
        this.#failed.add(key);
        hasFailed = true;
      }
    }
    if (hasFailed) this.#retryMs = Math.min(RETRY_MS_MAX, 2 * this.#retryMs);
  }
}
