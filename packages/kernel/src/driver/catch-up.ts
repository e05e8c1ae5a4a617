/**
 * Brings the state of one store up to date with its log: one run at a time, with retries in the background.
 * Calls wait here while the state is being rebuilt. Driver.
 */
import { LatticeError, steadyNow, type Clock } from "@lattice/model";
import type { CallOptions } from "@lattice/store";
import {
  MERGE_QUIET_MS,
  OPENING_MS,
  REBUILD_RETRY_MS,
  REBUILD_WAIT_MS,
  UNSAVED_COUNT_MAX,
} from "../base/limits.ts";
import { Pacer } from "../base/pacer.ts";
import type { Projected } from "../state/projection.ts";
import type { Replica } from "../core/replica.ts";
import { StepBudget } from "../base/step-budget.ts";
import { blockError } from "../gate/block-error.ts";
import type { CodeCheck } from "./code-check.ts";
import type { DiskHealth } from "./disk-health.ts";

export interface CatchUpOptions {
  readonly replica: Replica;
  readonly flushState: () => Promise<void>;
  readonly clock: Clock;
  /** Runs one step of the store. Throws if the store is closed or has failed. */
  readonly guard: <T>(body: () => T) => T;
  /** Called when the state has all of the log, with the sum of what changed. */
  readonly onEnd: (projected: Projected) => Promise<void>;
  readonly codeCheck: CodeCheck;
  readonly disk: DiskHealth;
  readonly hasFailed: () => boolean;
  readonly fail: (error: LatticeError) => void;
}

export class CatchUp {
  readonly #options: CatchUpOptions;
  #running: Promise<void> | undefined;
  #pause: PromiseWithResolvers<void> | undefined;
  /** Waits for the log to stay at this length. */
  #quiet: { readonly wseq: number; readonly cancel: () => void } | undefined;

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
    if (projection.code.isChecking) await this.#checkCodeUntil(untilMs);
    if (this.#isRebuilding) this.runInBackground();
    else await this.run();
  }

  async #checkCodeUntil(untilMs: number): Promise<void> {
    const { clock, codeCheck } = this.#options;
    const late = Promise.withResolvers<void>();
    const cancel = clock.after(Math.max(0, untilMs - steadyNow(clock)), late.resolve);
    // If the check fails, the run in the background repeats it and gets the error.
    await Promise.race([codeCheck.run().catch(() => undefined), late.promise]);
    cancel();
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

  /** Like `runInBackground`, but deferred writes wait until no others have followed them for a while. */
  runWhenDue(): void {
    const { replica, clock } = this.#options;
    if (this.#isRebuilding) return this.runInBackground();
    const { wseq } = replica.log.head;
    if (this.#quiet?.wseq === wseq) return;
    this.#stopWaiting();
    this.#quiet = { wseq, cancel: clock.after(MERGE_QUIET_MS, () => this.endDeferral()) };
  }

  /** Starts the replay for the deferred writes, if there are any. Reads from now on wait for it. */
  endDeferral(): void {
    const { projection } = this.#options.replica;
    this.#stopWaiting();
    if (!projection.replays.isDeferring) return;
    projection.replays.endDeferral();
    this.runInBackground();
  }

  #stopWaiting(): void {
    this.#quiet?.cancel();
    this.#quiet = undefined;
  }

  /** Runs wait until `work` has ended in any way. */
  pauseFor(work: Promise<unknown>): void {
    const pause = (this.#pause ??= Promise.withResolvers());
    void Promise.allSettled([work]).then(() => pause.resolve());
  }

  /** Ends a pause, and resolves when no run is in progress. */
  async idle(): Promise<void> {
    this.#pause?.resolve();
    this.#stopWaiting();
    // The caller that started the run gets its error.
    await this.#running?.catch(() => undefined);
  }

  /** Resolves when the state is complete, however long that takes. */
  rebuilt(signal?: AbortSignal): Promise<void> {
    return this.#runWhile(() => this.mustCatchUp(), signal);
  }

  /** Whether the state has yet to take in some of the log. For callers that need all of it, so it ends a deferral. */
  mustCatchUp(): boolean {
    this.endDeferral();
    return this.#isRebuilding;
  }

  async #runWhile(isNeeded: () => boolean, signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    const aborted = Promise.withResolvers<never>();
    const abort = (): void => aborted.reject(LatticeError.from(signal?.reason));
    signal?.addEventListener("abort", abort, { once: true });
    try {
      while (isNeeded()) await Promise.race([this.run(), aborted.promise]);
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

  /** Like `whenReadable`, for a command. Its write cites all of the log, so it must see all of it, and no old state. */
  whenCurrent({ signal }: { readonly signal?: AbortSignal | undefined }): Promise<void> | undefined {
    this.endDeferral();
    return this.whenReadable(signal === undefined ? {} : { signal });
  }

  /** A rebuild ends by itself, so calls wait for it. Throws any other block. */
  #mustWait({ stale }: CallOptions): boolean {
    const { gate, projection } = this.#options.replica;
    const block = gate.check(stale === true && !projection.isUnreadable ? "stale-read" : "read");
    if (block === undefined || block.kind === "rebuilding") return block !== undefined;
    throw blockError(block);
  }

  async #run({ signal }: { signal?: AbortSignal }): Promise<void> {
    const { replica, clock, guard, onEnd } = this.#options;
    const pacer = new Pacer(clock);
    let systemChanged = false;
    if (this.#pause !== undefined) await this.#pause.promise;
    this.#pause = undefined;
    if (replica.projection.code.isChecking) await this.#options.codeCheck.run();
    // The write or the cut that has begun a replay has already taken a step in this turn.
    if (replica.projection.replays.isUnfinished) await pacer.pause();
    for (;;) {
      signal?.throwIfAborted();
      const { more, projected } = guard(() => replica.catchUp());
      systemChanged ||= projected.systemChanged;
      // Listeners read the whole state again. The events of a long log would not fit into memory.
      if (!more) {
        const { wseq } = replica.log.head;
        await onEnd({ ...projected, events: [], systemChanged, addedChildren: undefined, restarted: true });
        // A late write may have arrived meanwhile.
        if (!this.#isRebuilding || replica.log.head.wseq <= wseq) break;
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
    const { projection, gate } = this.#options.replica;
    const check = (): void => {
      // A replay is a part of normal use, so it must fail no call. But on a full disk it may never end.
      if (projection.replays.isUnfinished && gate.find("disk-full") === undefined)
        cancel = this.#options.clock.after(REBUILD_WAIT_MS, check);
      else tooLong.abort(blockError(projection.progress()));
    };
    let cancel = this.#options.clock.after(REBUILD_WAIT_MS, check);
    const until = signal === undefined ? tooLong.signal : AbortSignal.any([signal, tooLong.signal]);
    try {
      while (this.#isRebuilding) await this.#runWhile(() => this.#isRebuilding, until);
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
