/**
 * Linearizable reads (ReadIndex): a read sees every write that was answered before it began. All reads of a
 * turn share one request to the leader, and wait until the state machine has applied the index in its answer.
 */
import { LatticeError, TransientMap } from "@lattice/model";
import { NOBODY, type LogIndex, type MemberId, type Raft, type ReadResult } from "@lattice/raft";
import { failure } from "./errors.ts";
import { WAITING_READS_MAX } from "./limits.ts";

export interface ReadBarriersOptions {
  readonly nowMs: () => number;
  readonly timeoutMs: number;
  /** After the leader is lost, reads wait half this long for a new one. */
  readonly graceMs: number;
  readonly wake: () => void;
}

interface Barrier {
  readonly sinceMs: number;
  /** From this time on, the read waits only for the leader's answer, not for the state machine. */
  readonly lenientFromMs: number;
  readonly resolve: () => void;
  readonly reject: (error: LatticeError) => void;
  isSettled: boolean;
}

export class ReadBarriers {
  readonly #options: ReadBarriersOptions;
  #queue: Barrier[] = [];
  /** Waiting for the leader, by request number. */
  readonly #asked = new TransientMap<number, readonly Barrier[]>();
  /** Waiting until an index is applied. */
  #known: { readonly index: LogIndex; readonly barriers: readonly Barrier[] }[] = [];
  #waitingCount = 0;
  #leader: MemberId = NOBODY;
  #leaderLostAtMs = -Infinity;
  #isPaused = false;
  #closed: LatticeError | undefined;

  constructor(options: ReadBarriersOptions) {
    this.#options = options;
  }

  add(signal: AbortSignal | undefined, applyWaitMs = Infinity): Promise<void> {
    if (this.#closed !== undefined) return Promise.reject(this.#closed);
    if (this.#waitingCount >= WAITING_READS_MAX) return Promise.reject(failure("too-many-requests"));
    return new Promise((resolve, reject) => {
      const onAbort = () => this.#reject(barrier, new LatticeError("cancelled", "the read was cancelled"));
      const settle = () => {
        barrier.isSettled = true;
        this.#waitingCount -= 1;
        signal?.removeEventListener("abort", onAbort);
      };
      const sinceMs = this.#options.nowMs();
      const barrier: Barrier = {
        sinceMs,
        lenientFromMs: sinceMs + applyWaitMs,
        isSettled: false,
        resolve: () => {
          settle();
          resolve();
        },
        reject: (error) => {
          settle();
          reject(error);
        },
      };
      this.#waitingCount += 1;
      this.#queue.push(barrier);
      if (signal?.aborted === true) onAbort();
      else signal?.addEventListener("abort", onAbort, { once: true });
      this.#options.wake();
    });
  }

  flush(raft: Raft): void {
    this.#noteLeader(raft.leader);
    if (this.#queue.length === 0 || this.#isPaused) return;
    if (raft.leader === NOBODY) {
      this.#refuse(failure("no-leader"));
      return;
    }
    const barriers = this.#queue.filter(({ isSettled }) => !isSettled);
    this.#queue = [];
    if (barriers.length > 0) this.#asked.set(raft.readIndex().number, barriers);
  }

  answered(results: readonly ReadResult[], applied: LogIndex): void {
    for (const { read, index } of results) {
      const barriers = this.#asked.take(read.number);
      if (barriers === undefined) continue;
      if (index !== undefined) this.#known.push({ index, barriers });
      else {
        // There was no answer. The next tick or a change of leader retries.
        this.#queue.push(...barriers);
        this.#isPaused = true;
      }
    }
    this.applied(applied);
  }

  applied(index: LogIndex): void {
    if (this.#known.length === 0) return;
    const ready = this.#known.filter((each) => each.index <= index);
    if (ready.length === 0) return;
    this.#known = this.#known.filter((each) => each.index > index);
    for (const { barriers } of ready) {
      for (const barrier of barriers) if (!barrier.isSettled) barrier.resolve();
    }
  }

  tick(): void {
    this.#isPaused = false;
    if (this.#queue.length > 0) this.#options.wake();
    const nowMs = this.#options.nowMs();
    for (const { barriers } of this.#known) {
      for (const barrier of barriers)
        if (barrier.lenientFromMs <= nowMs && !barrier.isSettled) barrier.resolve();
    }
    for (const barrier of this.#all()) {
      if (barrier.sinceMs <= nowMs - this.#options.timeoutMs) this.#reject(barrier, failure("timeout"));
    }
    // A member whose disk has stalled applies nothing.
    this.#known = this.#known.filter(({ barriers }) => barriers.some(({ isSettled }) => !isSettled));
  }

  /** Queues reads again whose requests were lost with the Raft instance. */
  forgetAsked(): void {
    for (const barriers of this.#asked.takeAll()) this.#queue.push(...barriers);
  }

  close(why: LatticeError): void {
    this.#closed = why;
    for (const barrier of this.#all()) this.#reject(barrier, why);
    this.#queue = [];
    this.#asked.takeAll();
    this.#known = [];
  }

  reopen(): void {
    this.#closed = undefined;
  }

  *#all(): Iterable<Barrier> {
    yield* this.#queue;
    for (const barriers of this.#asked.values()) yield* barriers;
    for (const { barriers } of this.#known) yield* barriers;
  }

  #noteLeader(leader: MemberId): void {
    if (leader === this.#leader) return;
    if (leader === NOBODY) this.#leaderLostAtMs = this.#options.nowMs();
    this.#leader = leader;
    this.#isPaused = false;
  }

  #refuse(error: LatticeError): void {
    if (this.#options.nowMs() < this.#leaderLostAtMs + this.#options.graceMs / 2) return;
    for (const barrier of this.#queue) this.#reject(barrier, error);
    this.#queue = [];
  }

  #reject(barrier: Barrier, error: LatticeError): void {
    if (!barrier.isSettled) barrier.reject(error);
  }
}
