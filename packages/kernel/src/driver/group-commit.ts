/**
 * Makes the writes of one store durable in groups, and takes back those that fail. Driver.
 *
 * A write changes the log and the state in memory at once, and its caller then waits here. One flush runs at a time, and
 * all writes that arrive meanwhile share the next, with one signature and one sync. So the slower the disk, the larger
 * the groups, without a timer.
 *
 *   sign the last intention → flush the log → answer the writers → tell streams and sessions → flush the state
 *
 * Invariants
 *  1. No intention is reported to its writer, a stream or a peer before it is on disk.
 *  2. If the disk is full, the failed writes are taken back completely. Acknowledged writes stay.
 */
import { assert, LatticeError } from "@lattice/model";
import type { Storage } from "@lattice/storage";
import type { Announcer } from "./announcer.ts";
import type { DiskHealth } from "./disk-health.ts";
import type { Outcome, Replica } from "../core/replica.ts";

export interface GroupCommitOptions {
  readonly replica: Replica;
  readonly log: Storage;
  readonly state: Storage;
  readonly announcer: Announcer;
  readonly disk: DiskHealth;
  /** Called after writes were taken back that streams may have shown. */
  readonly onTakenBack: () => void;
  /** Called after a flush or a rollback if the state is being rebuilt, or defers late writes. */
  readonly onBehind: () => void;
  /** Closes the store because of an error that is not one of the disk. */
  readonly fail: (error: LatticeError) => void;
}

interface Waiter {
  resolve(): void;
  reject(error: unknown): void;
}

export class GroupCommit {
  readonly #options: GroupCommitOptions;
  #waiters: Waiter[] = [];
  #outcomes: Outcome[] = [];
  #released: number[] = [];
  /** Callers whose writes were rolled back. */
  #refused: Waiter[] = [];
  /** The storages' rollback counts when the replica last reloaded. */
  readonly #rollbacksSeen: { log: number; state: number };
  #flushing: Promise<void> | undefined;
  #gathering: Promise<void> | undefined;
  #durableWseq: number;
  #stateFlushCount = 0;

  constructor(options: GroupCommitOptions) {
    this.#options = options;
    this.#durableWseq = options.replica.log.head.wseq;
    this.#rollbacksSeen = { log: options.log.rollbackCount, state: options.state.rollbackCount };
  }

  /** The log is on disk up to here. */
  get durableWseq(): number {
    return this.#durableWseq;
  }

  /** The number of calls that wait for the next flush. */
  get waitingCount(): number {
    return this.#waiters.length;
  }

  /** Whether the whole log is on disk, projected and offered. Known intentions then change nothing. */
  get isSettled(): boolean {
    const { log, projection, offered } = this.#options.replica;
    return this.#durableWseq === log.head.wseq && !projection.isBehind && offered.hidden === undefined;
  }

  /** Tells others of this outcome once it is on disk. */
  note(outcome: Outcome): void {
    this.#outcomes.push(outcome);
  }

  /** Delays the next flush, so that all writes until then share it. Resolves when the delay ends. */
  gather(until: Promise<void>): Promise<void> {
    this.#gathering ??= until.then(() => (this.#gathering = undefined));
    return this.#gathering;
  }

  /** Resolves when no flush is in progress. */
  async idle(): Promise<void> {
    await this.#flushing;
  }

  /** Resolves when everything written so far is on disk. Concurrent calls share one flush. */
  commit(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiters.push({ resolve, reject });
      this.#flushing ??= this.#flushLoop();
    });
  }

  /** Flushes the state while writes to the log go on, as in a rebuild. For `writesOut`, see `Storage.writeOut`. */
  async flushStateAlone({ writesOut = false } = {}): Promise<void> {
    const { state } = this.#options;
    this.#stateFlushCount += 1;
    try {
      await (writesOut && state.writeOut ? state.writeOut() : state.flush());
    } finally {
      this.#stateFlushCount -= 1;
    }
  }

  async #flushLoop(): Promise<void> {
    // Writes of the same turn share a flush and a signature.
    await Promise.resolve();
    while (this.#waiters.length > 0) {
      if (this.#gathering !== undefined) await this.#gathering;
      const waiters = this.#waiters.splice(0);
      const outcomes = this.#outcomes.splice(0);
      try {
        this.#options.replica.seal();
        const { log, offered } = this.#options.replica;
        const { unoffered } = offered;
        const { wseq } = log.head;
        assert(wseq >= this.#durableWseq, "a write that is on disk is never taken back");
        await this.#options.log.flush();
        this.#durableWseq = wseq;
        const released = offered.settle(unoffered);
        if (released !== undefined) this.#released.push(released.fromSeq);
      } catch (error) {
        this.#refused.push(...waiters);
        await this.#takeBack(error);
        continue;
      }
      for (const waiter of waiters) waiter.resolve();
      try {
        for (const fromSeq of this.#released.splice(0)) this.#options.announcer.released(fromSeq);
        this.#options.announcer.flushed(outcomes, this.#durableWseq);
        await this.#flushState();
        this.#reportIfBehind();
      } catch (error) {
        this.#options.fail(LatticeError.from(error));
      }
    }
    // There is no await since the last check for waiters, so later callers start a new loop.
    this.#flushing = undefined;
  }

  /** The state can be rebuilt, so if the disk is full here, it is only projected again. */
  async #flushState(): Promise<void> {
    try {
      await this.#options.state.flush();
      this.#options.disk.noteSuccess();
    } catch (error) {
      this.#options.disk.noteFailure(error);
      this.forgetTakenBack();
    }
  }

  async #takeBack(error: unknown): Promise<void> {
    const forget = (): void => {
      try {
        this.#options.disk.noteFailure(error);
        this.forgetTakenBack();
        // Signs writes that were made since, because they share the next flush.
        this.#options.replica.seal();
      } catch (cause) {
        this.#refused.push(...this.#waiters.splice(0));
        this.#options.fail(LatticeError.from(cause));
      }
    };
    forget();
    // The storage reports the failure to the next flush too. This flush keeps new writers from getting it.
    await this.#options.log.flush().catch(forget);
    for (const waiter of this.#refused.splice(0)) waiter.reject(error);
  }

  /**
   * Reloads the replica if a storage was rolled back. A failed flush rolls back before its error arrives
   * here, and writes can happen in between, so this must run before each of them. If the log was rolled back,
   * so is the state.
   */
  forgetTakenBack(): void {
    const { log, state } = this.#options;
    const seen = this.#rollbacksSeen;
    const isLogBack = log.rollbackCount !== seen.log;
    if (!isLogBack && state.rollbackCount === seen.state) return;
    if (isLogBack) {
      this.#refused.push(...this.#waiters.splice(0));
      this.#outcomes = [];
      // A flush cannot be interrupted. The replica then finds that the state is ahead of the log, and corrects it.
      if (this.#stateFlushCount === 0) state.rollback();
    }
    seen.log = log.rollbackCount;
    seen.state = state.rollbackCount;
    this.#options.replica.reload();
    this.#options.replica.project();
    if (isLogBack) this.#options.onTakenBack();
    this.#options.announcer.takenBack();
    this.#reportIfBehind();
  }

  #reportIfBehind(): void {
    const { isRebuilding, replays } = this.#options.replica.projection;
    if (isRebuilding || replays.isDeferring) this.#options.onBehind();
  }
}
