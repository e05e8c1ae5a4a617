/**
 * The common part of all implementations of the port: transactions that can be rolled back, and shared
 * flushes that report lost transactions.
 *
 * Invariants:
 * 1. The undo log has every change since the last durable state, in order.
 * 2. If a transaction is rolled back, its writer gets an error from a flush. The callers of the failed
 *    flush are rejected. If there was a transaction after the last of these calls, the callers of the next
 *    flush are rejected too.
 */
import { assert, LatticeError } from "@lattice/model";
import { GroupCommit } from "./group-commit.ts";
import { UndoLog, type Change } from "./undo-log.ts";

export interface TransactorOptions<C extends Change> {
  /** Makes these changes durable, which are all that are not yet. If it throws, all of them are rolled back. */
  readonly makeDurable: (changes: readonly C[]) => Promise<void>;
  /** Decides when a flush begins; see `GroupCommit`. */
  readonly schedule: (begin: () => void) => void;
  /** Keeps changes after a failed flush, so that it can be repeated. With this option, closing does not flush. */
  readonly keepsRefused?: boolean;
}

type State = "open" | "closing" | "closed";

export class Transactor<C extends Change> {
  readonly #options: TransactorOptions<C>;
  readonly #undo = new UndoLog<C>();
  readonly #commits: GroupCommit;
  #inTransaction = false;
  #isCommitting = false;
  /** Whether a transaction began after the last commit did. */
  #hasUnflushed = false;
  #state: State = "open";
  #rollbackCount = 0;
  /** The end of the undo log at the last call to `flush`. */
  #asked = 0;
  /** The error for transactions that were rolled back before their writers called `flush` (invariant 2). */
  #unreported: LatticeError | undefined;
  #damage: LatticeError | undefined;
  /** See `CheckpointedStorage.holdCheckpoints`. */
  hold: Promise<void> | undefined;

  constructor(options: TransactorOptions<C>) {
    this.#options = options;
    this.#commits = new GroupCommit({ commit: () => this.#commit(), schedule: options.schedule });
  }

  /** Also throws while the storage is closing. */
  assertOpen(): void {
    if (this.#state !== "open") throw closedError();
    this.assertReadable();
  }

  assertReadable(): void {
    if (this.#state === "closed") throw closedError();
    if (this.#damage) throw this.#damage;
  }

  /** Refuses reads and transactions from now on. */
  fail(damage: LatticeError): void {
    this.#damage = damage;
  }

  assertWritable(): void {
    assert(this.#inTransaction, "a table is written to in a transaction only");
  }

  record(change: C): void {
    this.#undo.record(change);
  }

  transaction<R>(body: () => R): R {
    this.assertOpen();
    assert(!this.#inTransaction, "there is no transaction in a transaction");
    const start = this.#undo.end;
    this.#inTransaction = this.#hasUnflushed = true;
    try {
      const result = body();
      refusePromise(result);
      // The body may have caught the error of a read.
      this.assertReadable();
      return result;
    } catch (error) {
      this.#undo.rollBack(start);
      throw error;
    } finally {
      this.#inTransaction = false;
    }
  }

  /** For implementations that can restore their durable state themselves. */
  forgetChanges(): void {
    this.#undo.forget();
  }

  flush(): Promise<void> {
    if (this.#state !== "open") return Promise.reject(closedError());
    return this.#flush();
  }

  /** Refuses new transactions. Reads still work until `release`. */
  async close(): Promise<void> {
    this.#state = "closing";
    await (this.#options.keepsRefused ? this.#commits.idle() : this.#flush());
  }

  /** Refuses everything from now on. A flush in progress rejects. */
  release(): void {
    this.#state = "closed";
  }

  /** Restores the last durable state. Flushes do not report this, because the caller knows it. */
  rollback(): void {
    this.assertOpen();
    assert(!this.#isCommitting, "what is being made durable is not rolled back");
    this.#rollBackAll();
  }

  get isCommitting(): boolean {
    return this.#isCommitting;
  }

  /** Whether all transactions are flushed. */
  get isFlushed(): boolean {
    return !this.#hasUnflushed && !this.#isCommitting;
  }

  get rollbackCount(): number {
    return this.#rollbackCount;
  }

  /** All changes that are not durable, oldest first. */
  changes(): readonly C[] {
    return this.#undo.changes();
  }

  /** The positions at which the undo log begins and ends. The changes in between are not durable. */
  get durablePosition(): number {
    return this.#undo.start;
  }

  get position(): number {
    return this.#undo.end;
  }

  /**
   * Simulates a crash: restores the last durable state, or keeps changes up to a later `position` between two
   * transactions, and closes.
   */
  crash(position?: number): void {
    if (position !== undefined) this.#undo.forget(position);
    this.#rollBackAll();
    this.release();
  }

  #rollBackAll(): void {
    assert(!this.#inTransaction, "a transaction is not interrupted");
    this.#undo.rollBack();
    this.#rollbackCount += 1;
    this.#asked = this.#undo.end;
  }

  #flush(): Promise<void> {
    this.#asked = this.#undo.end;
    return this.#commits.request();
  }

  async #commit(): Promise<void> {
    for (let hold; (hold = this.hold);) {
      await hold;
      if (hold === this.hold) this.hold = undefined;
    }
    if (this.#state === "closed") throw closedError();
    const asked = this.#asked;
    const sealed = this.#undo.end;
    this.#isCommitting = true;
    this.#hasUnflushed = false;
    try {
      if (this.#unreported) throw this.#unreported;
      await this.#options.makeDurable(this.#undo.changes());
    } catch (error) {
      throw this.#failed(LatticeError.from(error), asked);
    } finally {
      this.#isCommitting = false;
    }
    if (this.hasEnded) throw closedError();
    this.#undo.forget(sealed);
  }

  #failed(error: LatticeError, asked: number): LatticeError {
    if (this.hasEnded) return closedError();
    if (this.#options.keepsRefused) return error;
    this.#unreported = this.#undo.end > asked ? error : undefined;
    this.#rollBackAll();
    return error;
  }

  get hasEnded(): boolean {
    return this.#state === "closed";
  }
}

function closedError(): LatticeError {
  return new LatticeError("closed", "the storage is closed");
}

function refusePromise(result: unknown): void {
  if (!(result instanceof Promise)) return;
  // Its later writes are refused. Without this, their errors would end the process.
  result.catch(() => undefined);
  assert(false, "the body of a transaction does not return a promise");
}
