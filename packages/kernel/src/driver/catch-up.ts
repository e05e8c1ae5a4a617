/**
 * Brings the state of one store up to date with its log: one run at a time, with retries in the background.
 * Calls wait here while the state is being rebuilt. Driver.
 */
import { LatticeError, steadyNow, type Clock } from "@lattice/model";
import type { CallOptions } from "@lattice/store";
import { OPENING_MS, REBUILD_RETRY_MS, REBUILD_WAIT_MS, UNSAVED_COUNT_MAX } from "../base/limits.ts";
import { Pacer } from "../base/pacer.ts";
import type { Projected } from "../state/projection.ts";
import type { Replica } from "../core/replica.ts";
import { StepBudget } from "../base/step-budget.ts";
import { blockError } from "../gate/block-error.ts";
import type { DiskHealth } from "./disk-health.ts";

export interface CatchUpOptions {
  readonly replica: Replica;
  readonly flushState: () => Promise<void>;
  readonly clock: Clock;
  /** Runs one step of the store. Throws if the store is closed or has failed. */
  readonly guard: <T>(body: () => T) => T;
  /** Called when the state has all of the log, with the sum of what changed. */
  readonly onEnd: (projected: Projected) => Promise<void>;
  readonly disk: DiskHealth;
  readonly hasFailed: () => boolean;
  readonly fail: (error: LatticeError) => void;
}

export class CatchUp {
  readonly #options: CatchUpOptions;
  #running: Promise<void> | undefined;
  #pause: PromiseWithResolvers<void> | undefined;

  constructor(options: CatchUpOptions) {
    this.#options = options;
  }

  /**
   * Resolves when the members are known, so that the store can sync. If the store type's part takes long, as after
   * a crash of the machine, it continues in the background.
   */
  async start(): Promise<void> {
    const { replica, clock, guard } = this.#options;
    const { projection } = replica;
    const pacer = new Pacer(clock);
    const untilMs = steadyNow(clock) + OPENING_MS;
    // When the time is up, only system ops are folded. The genesis needs a full step, so one always comes first.
    const isLate = (): boolean => projection.cursor.systemWseq > 0 && steadyNow(clock) >= untilMs;
    while (projection.isSystemBehind) {
      guard(() => (isLate() ? projection.advance(0, new StepBudget()) : projection.step()));
      if (!projection.isSystemBehind) break;
      await this.#flushState();
      await pacer.pause();
    }
    if (this.#isRebuilding) this.runInBackground();
    else await this.run();
  }

  /** Joins the current run if there is one; then `options` have no effect. */
  run(options: { signal?: AbortSignal } = {}): Promise<void> {
    this.#running ??= this.#run(options).finally(() => (this.#running = undefined));
    return this.#running;
  }

  /** Retries if the disk is full. Any other error closes the store. */
  runInBackground(): void {
    if (this.#running !== undefined) return;
    this.run().catch((cause: unknown) => {
      const { disk, clock, hasFailed, fail } = this.#options;
      const error = LatticeError.from(cause);
      if (error.code === "closed" || hasFailed()) return;
      if (error.code !== "disk-full") return fail(error);
      disk.noteFailure(error);
      clock.after(REBUILD_RETRY_MS, () => this.runInBackground());
    });
  }

  /** Runs wait until `work` has ended in any way. */
  pauseFor(work: Promise<unknown>): void {
    const pause = (this.#pause ??= Promise.withResolvers());
    void Promise.allSettled([work]).then(() => pause.resolve());
  }

  /** Ends a pause, and resolves when no run is in progress. */
  async idle(): Promise<void> {
    this.#pause?.resolve();
    // The caller that started the run gets its error.
    await this.#running?.catch(() => undefined);
  }

  /** Resolves when the state is complete, however long that takes. */
  async rebuilt(signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    const aborted = Promise.withResolvers<never>();
    const abort = (): void => aborted.reject(LatticeError.from(signal?.reason));
    signal?.addEventListener("abort", abort, { once: true });
    try {
      while (this.#isRebuilding) await Promise.race([this.run(), aborted.promise]);
    } finally {
      signal?.removeEventListener("abort", abort);
    }
  }

  /**
   * Returns undefined if the state can be read now. Otherwise resolves when it can. Throws `unavailable` if a rebuild takes
   * too long, and the error of any other block at once.
   */
  whenReadable(call: CallOptions): Promise<void> | undefined {
    return this.#mustWait(call) ? this.#whenRebuilt(call) : undefined;
  }

  /** A rebuild ends by itself, so calls wait for it. Throws any other block. */
  #mustWait({ stale }: CallOptions): boolean {
    const block = this.#options.replica.gate.check(stale === true ? "stale-read" : "read");
    if (block === undefined || block.kind === "rebuilding") return block !== undefined;
    throw blockError(block);
  }

  async #run({ signal }: { signal?: AbortSignal }): Promise<void> {
    const { replica, clock, guard, onEnd } = this.#options;
    const pacer = new Pacer(clock);
    let systemChanged = false;
    if (this.#pause !== undefined) await this.#pause.promise;
    this.#pause = undefined;
    for (;;) {
      signal?.throwIfAborted();
      const { more, projected } = guard(() => replica.catchUp());
      systemChanged ||= projected.systemChanged;
      // Listeners read the whole state again. The events of a long log would not fit into memory.
      if (!more) {
        await onEnd({ ...projected, events: [], systemChanged, restarted: true });
        break;
      }
      await this.#flushState();
      await pacer.pause();
    }
    // More work may have come meanwhile, for example from a rollback. Nobody could start a run for it.
    if (this.#isRebuilding) clock.after(REBUILD_RETRY_MS, () => this.runInBackground());
  }

  /** On a full disk, the end of the state stays in memory, as it does in an open store. So the store can still be read. */
  async #flushState(): Promise<void> {
    const { replica, flushState, guard } = this.#options;
    const isNearEnd = replica.log.head.wseq - replica.projection.cursor.wseq <= UNSAVED_COUNT_MAX;
    try {
      await flushState();
    } catch (error) {
      if (LatticeError.from(error).code !== "disk-full" || !isNearEnd) throw error;
      // After a rollback, `guard` projects the rest of the log, unless the state is being rebuilt.
      if (guard(() => replica.projection.isBehind)) throw error;
    }
  }

  async #whenRebuilt(call: CallOptions): Promise<void> {
    const { signal } = call;
    const tooLong = new AbortController();
    const cancel = this.#options.clock.after(REBUILD_WAIT_MS, () =>
      tooLong.abort(blockError(this.#options.replica.projection.progress())),
    );
    const until = signal === undefined ? tooLong.signal : AbortSignal.any([signal, tooLong.signal]);
    try {
      while (this.#isRebuilding) await this.rebuilt(until);
    } finally {
      cancel();
    }
    // The rebuild may have come to a write that needs newer software.
    this.#options.guard(() => this.#mustWait(call));
  }

  get #isRebuilding(): boolean {
    return this.#options.replica.projection.isRebuilding;
  }
}
