/**
 * Proposes the requests of this member's clients and returns their results. A leader also proposes requests
 * that other members forward.
 *
 * A request is queued until it is proposed, here or by a call to the leader. Then it waits until it is
 * applied here.
 *
 * Rules
 *  1. A request is proposed in one term at a time. In the log, all entries of a term precede those of later terms. So if an
 *     entry of a later term is applied and the request was not, it never will be, and it is safe to propose it again.
 *  2. A request whose outcome is unknown is never proposed again. It fails with an error that says so.
 *  3. The queue is in the order in which the requests were added, also after refusals.
 */
import { LatticeError, TransientMap } from "@lattice/model";
import { NO_TERM, NOBODY, type MemberId, type Raft, type Term } from "@lattice/raft";
import { failure, reasonOf, refused } from "./errors.ts";
import { ENTRY_BYTES_MAX, QUEUED_BYTES_MAX, QUEUED_REQUESTS_MAX } from "./limits.ts";
import { encodeGroup, packEntries, type RequestGroup } from "./request-group.ts";

export interface ProposalsOptions {
  readonly member: MemberId;
  readonly session: number;
  readonly nowMs: () => number;
  /** After this, a request fails. */
  readonly timeoutMs: number;
  /** How long a refused request is retried if the cause is likely to pass. */
  readonly graceMs: number;
  /** Rejects like `PeerNetwork.call` and `forwarded`. */
  readonly forward: (leader: MemberId, term: Term, group: Uint8Array) => Promise<void>;
  /** There is something to propose. */
  readonly wake: () => void;
}

interface Pending<Result> {
  readonly request: Uint8Array;
  /** Counts the added requests. Unlike the number in a batch, it stays the same in a retry. */
  readonly order: number;
  readonly sinceMs: number;
  /** The end of retries; undefined until the first refusal. */
  retryUntilMs: number | undefined;
  /** 0 while the request is queued. */
  term: Term;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: LatticeError) => void;
  isSettled: boolean;
  /** It waits for a long request. Its outcome is certain, so it does not time out. */
  isCommitted?: true;
}

/** Forwarded by another member. */
interface Foreign {
  readonly term: Term;
  readonly group: Uint8Array;
  readonly resolve: () => void;
  readonly reject: (error: LatticeError) => void;
}

interface Batch<Result> {
  readonly first: number;
  readonly pendings: readonly Pending<Result>[];
  readonly group: Uint8Array;
}

export class Proposals<Result> {
  readonly #options: ProposalsOptions;
  #queue: Pending<Result>[] = [];
  #queuedBytes = 0;
  #foreign: Foreign[] = [];
  /** By number. */
  readonly #proposed = new TransientMap<number, Pending<Result>>();
  #nextNumber = 0;
  #nextOrder = 0;
  #termApplied: Term = NO_TERM;
  /** Nothing is proposed until then, or until the leader changes. */
  #pausedUntilMs = -Infinity;
  #leaderLostAtMs = -Infinity;
  #leader: MemberId = NOBODY;
  /** The error of new requests. */
  #closed: LatticeError | undefined;

  constructor(options: ProposalsOptions) {
    this.#options = options;
  }

  get openCount(): number {
    return this.#queue.length + this.#proposed.size;
  }

  add(request: Uint8Array, signal: AbortSignal | undefined): Promise<Result> {
    if (this.#closed !== undefined) return Promise.reject(this.#closed);
    const isFull =
      this.#queue.length >= QUEUED_REQUESTS_MAX || this.#queuedBytes + request.length > QUEUED_BYTES_MAX;
    if (isFull) return Promise.reject(failure("too-many-requests"));
    return new Promise((resolve, reject) => {
      const sinceMs = this.#options.nowMs();
      const pending: Pending<Result> = {
        request,
        order: this.#nextOrder++,
        sinceMs,
        retryUntilMs: undefined,
        term: NO_TERM,
        resolve,
        reject,
        isSettled: false,
      };
      if (signal !== undefined) this.#rejectOnAbort(pending, signal, { resolve, reject });
      this.#enqueue([pending]);
      this.#options.wake();
    });
  }

  /**
   * Takes requests that another member forwards to the leader of `term`. Resolves when they are proposed;
   * rejects if they were not.
   */
  forwarded(term: Term, group: Uint8Array): Promise<void> {
    if (this.#closed !== undefined) return Promise.reject(this.#closed);
    return new Promise((resolve, reject) => {
      this.#foreign.push({ term, group, resolve, reject });
      this.#options.wake();
    });
  }

  /** Proposes or forwards queued requests, if possible. */
  flush(raft: Raft): void {
    this.#noteLeader(raft.leader);
    if (this.#foreign.length === 0 && this.#queue.length === 0) return;
    if (raft.role === "leader") {
      this.#propose(raft);
      return;
    }
    for (const { reject } of this.#foreign.splice(0)) {
      reject(refused({ reason: "not-leader", leader: raft.leader }));
    }
    if (raft.leader === NOBODY) this.#refuseExpired(failure("no-leader"));
    else if (!this.#isPaused) this.#forward(raft);
  }

  /** `results` has the results of all groups, in order. */
  applied(term: Term, groups: readonly RequestGroup[], results: readonly Result[]): void {
    this.noteTerm(term);
    const { member, session } = this.#options;
    let at = 0;
    for (const group of groups) {
      if (group.member === member && group.session === session) this.#settle(group, results, at);
      at += group.requests.length;
    }
  }

  /** Whether the request with the number `at` in an entry with these groups came from this process. */
  awaits(groups: readonly RequestGroup[], at: number): boolean {
    return this.#numberOf(groups, at) !== undefined;
  }

  /** Such a request is committed, but cannot be applied at once. */
  committed(groups: readonly RequestGroup[], at: number): void {
    const pending = this.#proposed.get(this.#numberOf(groups, at) ?? -1);
    if (pending !== undefined) pending.isCommitted = true;
  }

  /** Answers such a request before `applied` is called for its entry. Returns whether it was waiting. */
  answerEarly(groups: readonly RequestGroup[], at: number, result: Result): boolean {
    const number = this.#numberOf(groups, at);
    const pending = number === undefined ? undefined : this.#proposed.take(number);
    if (pending === undefined || pending.isSettled) return false;
    pending.isSettled = true;
    pending.resolve(result);
    return true;
  }

  /** An entry of this term is applied, so none of earlier terms can follow. */
  noteTerm(term: Term): void {
    if (term <= this.#termApplied) return;
    this.#termApplied = term;
    const lost = [...this.#proposed].filter(([, pending]) => pending.term < term);
    this.#requeue(
      lost.map(([number]) => number),
      failure("no-leader"),
    );
  }

  /** A snapshot was installed, so the outcome of proposed requests is unknown. */
  skipped(term: Term): void {
    for (const pending of this.#proposed.takeAll()) this.#reject(pending, failure("leader-lost"));
    this.noteTerm(term);
  }

  tick(raft: Raft | undefined): void {
    const overdueMs = this.#options.nowMs() - this.#options.timeoutMs;
    this.#giveUpQueued(overdueMs);
    if (this.#queue.length > 0) this.#options.wake();
    for (const [number, pending] of this.#proposed) {
      if (!pending.isSettled && (pending.sinceMs > overdueMs || pending.isCommitted === true)) continue;
      this.#proposed.take(number);
      const isLost = raft === undefined || raft.term !== pending.term;
      this.#reject(pending, failure(isLost ? "leader-lost" : "timeout"));
    }
  }

  /** Rejects all requests until `reopen`. Those already proposed may still succeed. */
  close(why: LatticeError): void {
    this.#closed = why;
    for (const { reject } of this.#foreign.splice(0)) reject(why);
    for (const pending of this.#takeQueue()) this.#reject(pending, why);
    const isEnd = reasonOf(why) === "stopped";
    for (const pending of this.#proposed.takeAll()) {
      this.#reject(pending, isEnd ? why : failure("leader-lost"));
    }
  }

  reopen(): void {
    this.#closed = undefined;
  }

  get #isPaused(): boolean {
    return this.#options.nowMs() < this.#pausedUntilMs;
  }

  /** If the signal is aborted, the request rejects, but may still succeed if it was proposed. */
  #rejectOnAbort(
    pending: Pending<Result>,
    signal: AbortSignal,
    { resolve, reject }: { resolve: (result: Result) => void; reject: (error: LatticeError) => void },
  ): void {
    const onAbort = () => this.#reject(pending, new LatticeError("cancelled", "the request was cancelled"));
    const end = () => signal.removeEventListener("abort", onAbort);
    Object.assign(pending, {
      resolve: (result: Result) => {
        end();
        resolve(result);
      },
      reject: (error: LatticeError) => {
        end();
        reject(error);
      },
    });
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
  }

  #noteLeader(leader: MemberId): void {
    if (leader === this.#leader) return;
    if (leader === NOBODY) this.#leaderLostAtMs = this.#options.nowMs();
    this.#leader = leader;
    this.#pausedUntilMs = -Infinity;
  }

  #propose(raft: Raft): void {
    const foreign = this.#takeForeign(raft);
    const batches = this.#isPaused ? [] : this.#takeBatches();
    const groups = [...batches.map(({ group }) => group), ...foreign.map(({ group }) => group)];
    if (groups.length === 0) return;
    const proposed = raft.propose(packEntries(groups, ENTRY_BYTES_MAX));
    if ("reason" in proposed) {
      const error = refused(proposed);
      for (const { reject } of foreign) reject(error);
      for (const batch of batches) this.#wasRefused(batch, error);
      return;
    }
    for (const { resolve } of foreign) resolve();
    for (const { pendings } of batches) for (const pending of pendings) pending.term = raft.term;
  }

  /** Rejects requests that were meant for the leader of another term. */
  #takeForeign(raft: Raft): Foreign[] {
    const all = this.#foreign;
    if (all.length === 0) return all;
    this.#foreign = [];
    const { term, leader } = raft;
    return all.filter((each) => {
      if (each.term !== term) each.reject(refused({ reason: "not-leader", leader }));
      return each.term === term;
    });
  }

  #forward({ leader, term }: Raft): void {
    for (const batch of this.#takeBatches()) {
      for (const pending of batch.pendings) pending.term = term;
      this.#options.forward(leader, term, batch.group).catch((error: unknown) => {
        this.#notForwarded(batch, LatticeError.from(error));
      });
    }
  }

  #notForwarded(batch: Batch<Result>, error: LatticeError): void {
    // It may have been proposed. Then it is applied here, or times out.
    if (error.details["outcome"] !== "not-sent" && reasonOf(error) === undefined) return;
    this.#wasRefused(batch, error);
  }

  /** None of the batch was proposed. */
  #wasRefused({ first, pendings }: Batch<Result>, error: LatticeError): void {
    const numbers = pendings.map((_, at) => first + at);
    if (reasonOf(error) !== "too-many-requests") {
      this.#pausedUntilMs = this.#options.nowMs() + this.#options.graceMs / 8;
      this.#requeue(numbers, failure("no-leader"));
      return;
    }
    for (const number of numbers) {
      const pending = this.#proposed.take(number);
      if (pending !== undefined) this.#reject(pending, error);
    }
  }

  #giveUpQueued(overdueMs: number): void {
    if (!this.#queue.some(({ sinceMs, isSettled }) => isSettled || sinceMs <= overdueMs)) return;
    const queue = this.#takeQueue();
    for (const pending of queue) if (pending.sinceMs <= overdueMs) this.#reject(pending, failure("timeout"));
    this.#enqueue(queue.filter(({ isSettled }) => !isSettled));
  }

  /** Puts requests back in the queue, or rejects them if they were retried for too long. */
  #requeue(numbers: readonly number[], refusal: LatticeError): void {
    const now = this.#options.nowMs();
    const pendings: Pending<Result>[] = [];
    for (const number of numbers) {
      const pending = this.#proposed.take(number);
      if (pending === undefined || pending.isSettled) continue;
      pending.term = NO_TERM;
      pending.retryUntilMs ??= now + this.#options.graceMs;
      if (pending.retryUntilMs > now) pendings.push(pending);
      else this.#reject(pending, refusal);
    }
    if (pendings.length === 0) return;
    const waiting = this.#takeQueue();
    this.#enqueue([...pendings, ...waiting].sort((a, b) => a.order - b.order));
    this.#options.wake();
  }

  #enqueue(pendings: readonly Pending<Result>[]): void {
    for (const pending of pendings) {
      this.#queue.push(pending);
      this.#queuedBytes += pending.request.length;
    }
  }

  #takeQueue(): Pending<Result>[] {
    const queue = this.#queue;
    this.#queue = [];
    this.#queuedBytes = 0;
    return queue;
  }

  /** Numbers the queued requests and groups them for entries. */
  #takeBatches(): Batch<Result>[] {
    const queue = this.#takeQueue();
    const batches: Batch<Result>[] = [];
    let pendings: Pending<Result>[] = [];
    let bytes = 0;
    for (const pending of queue) {
      if (pending.isSettled) continue;
      if (pendings.length > 0 && bytes + pending.request.length > ENTRY_BYTES_MAX) {
        batches.push(this.#batchOf(pendings));
        pendings = [];
        bytes = 0;
      }
      pendings.push(pending);
      bytes += pending.request.length;
    }
    if (pendings.length > 0) batches.push(this.#batchOf(pendings));
    return batches;
  }

  #batchOf(pendings: readonly Pending<Result>[]): Batch<Result> {
    const { member, session } = this.#options;
    const first = this.#nextNumber;
    this.#nextNumber += pendings.length;
    for (const [at, pending] of pendings.entries()) this.#proposed.set(first + at, pending);
    const requests = pendings.map(({ request }) => request);
    return { first, pendings, group: encodeGroup({ member, session, first, requests }) };
  }

  #numberOf(groups: readonly RequestGroup[], at: number): number | undefined {
    let left = at;
    for (const { member, session, first, requests } of groups) {
      const isOwn = member === this.#options.member && session === this.#options.session;
      if (left < requests.length) return isOwn ? first + left : undefined;
      left -= requests.length;
    }
    return undefined;
  }

  #settle(group: RequestGroup, results: readonly Result[], from: number): void {
    for (let at = 0; at < group.requests.length; at++) {
      const pending = this.#proposed.take(group.first + at);
      if (pending === undefined || pending.isSettled) continue;
      pending.isSettled = true;
      pending.resolve(results[from + at]!);
    }
  }

  /** Without a leader, only requests that are being retried stay queued, and for a short time all of them. */
  #refuseExpired(error: LatticeError): void {
    const now = this.#options.nowMs();
    if (now < this.#leaderLostAtMs + this.#options.graceMs / 2) return;
    const queue = this.#takeQueue();
    for (const pending of queue) {
      if ((pending.retryUntilMs ?? now) > now) this.#enqueue([pending]);
      else this.#reject(pending, error);
    }
  }

  #reject(pending: Pending<Result>, error: LatticeError): void {
    if (pending.isSettled) return;
    pending.isSettled = true;
    pending.reject(error);
  }
}
