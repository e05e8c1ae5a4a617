/** Simulated time that runs by itself: whenever nothing else can run, it goes to the next event. */
import { setImmediate as nextTurn, setTimeout as delay } from "node:timers/promises";
import { EventQueue, settled, type Scheduler } from "../../../packages/proof/sim/src/scheduler.ts";
import { DEADLINE_MS } from "../until.ts";

/** Timers of nodes never end, so time would run on behind a test that waits in vain. */
const STUCK_MS = 20 * 60_000;
/** Requests to the file system, which also load modules, and to the thread that merges rows. */
const REAL_WORK = /^(FSReq|CloseReq|MessagePort)/;
const IDLE_PORT_COUNT = process.getActiveResourcesInfo().filter((kind) => kind === "MessagePort").length;

export class SimulatedTime implements Scheduler {
  readonly #queue = new EventQueue();
  readonly #held = new Set<Promise<unknown>>();
  #stuckAtMs = STUCK_MS;
  /** The real time at which that moment has passed. */
  #stuckSinceMs: number | undefined;
  #isStopped = false;
  /** Real storage also continues its work in later turns of the event loop, which no list shows. */
  hasRealDisks = false;

  constructor() {
    // An error here is an unhandled rejection, which fails the run.
    void this.#run();
  }

  get nowMs(): number {
    return this.#queue.nowMs;
  }

  after(ms: number, label: string, run: () => void): () => void {
    return this.#queue.after(ms, label, run);
  }

  pass(ms: number): Promise<void> {
    this.#stuckAtMs = Math.max(this.#stuckAtMs, this.nowMs + ms + STUCK_MS);
    this.#stuckSinceMs = undefined;
    return new Promise((resolve) => void this.after(ms, "pause", resolve));
  }

  /** Time stands still until the work has ended, so that must not wait for a timer. */
  hold<T>(work: Promise<T>): Promise<T> {
    this.#held.add(work);
    return work.finally(() => this.#held.delete(work));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    await settled();
    while (!this.#isStopped) {
      if (this.hasRealDisks) await nextTurn();
      if (this.#held.size > 0) await Promise.allSettled(this.#held);
      else if (isRealWorkPending() || (await this.#queue.step()) === undefined) await delay(1);
      if (this.nowMs > this.#stuckAtMs) await this.#slowDown();
    }
  }

  /** Apps have real timers, and a fast machine simulates many minutes during one of them. So only real time can show a hang. */
  async #slowDown(): Promise<void> {
    this.#stuckSinceMs ??= performance.now();
    if (performance.now() - this.#stuckSinceMs > DEADLINE_MS)
      throw new Error("the test waits for something that never happens");
    await delay(1);
  }
}

/** Time stands still meanwhile, so that a slow machine causes no timeout. */
function isRealWorkPending(): boolean {
  return process.getActiveResourcesInfo().filter((kind) => REAL_WORK.test(kind)).length > IDLE_PORT_COUNT;
}
