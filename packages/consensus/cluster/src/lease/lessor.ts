/**
 * Decides when leases expire. Only the leader's lessor does this, by its own clock. An expiry is a request in
 * the log with the term of the decision, so a former leader cannot revoke anything.
 *
 * Renewals are not in the log, so a new leader gives a lease its full TTL, unless the log has a checkpoint of it. To
 * keep a lease that nobody renews from living forever, it gets a checkpoint soon after its grant, soon after a change of
 * the leader, and half a TTL after a renewal. Every lease lasts at least one election timeout under a new leader.
 *
 * A slow disk must not cost a lease. So a lease does not expire while a renewal waits, and a renewal that waits too long
 * for the log is answered with the time that every leader grants.
 *
 * Times are milliseconds of a monotonic clock.
 */
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { Term } from "@lattice/raft";
import { EXPIRING_LEASES_MAX, LEASE_CHECKPOINT_MS } from "../limits.ts";
import { Checkpointer, type LeaseCheckpoint } from "./checkpointer.ts";
import { ExpiryQueue } from "./expiry-queue.ts";

export interface LeaseRow {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** The time left at the last checkpoint. 0 if there was none since the last renewal. */
  readonly remainingSeconds: number;
}

export interface LessorPorts {
  readonly nowMs: () => number;
  /** Calls back once. The returned function cancels it. */
  readonly after: (ms: number, callback: () => void) => () => void;
  readonly leases: () => Iterable<LeaseRow>;
  /** See `Countdowns.leftMs`. */
  readonly leftMs: (id: bigint) => number | undefined;
  /**
   * Proposes to revoke a lease. `revoked` is called when that was applied; if this rejects, the lessor tries
   * again.
   */
  readonly revoke: (id: bigint, term: Term) => Promise<unknown>;
  readonly checkpoint: (checkpoints: readonly LeaseCheckpoint[], term: Term) => Promise<unknown>;
}

interface LiveLease {
  readonly ttlMs: number;
  expiresAtMs: number;
  isRevoking: boolean;
  /** Renewals that have arrived and have no answer yet. */
  holdCount: number;
  /** Since when renewals have waited for the log to withdraw a checkpoint. */
  withdrawingSinceMs: number | undefined;
}

const RETRY_MS = 500;
/** The part of its TTL that a renewal waits for the log. Clients renew after a third, so they have another one left. */
const WITHDRAWAL_PART = 1 / 3;
/** System timers cannot be longer than 24 days. */
const TIMER_MS_MAX = DAY_MS;

export class Lessor {
  readonly #ports: LessorPorts;
  readonly #leases = new Map<bigint, LiveLease>();
  readonly #queue = new ExpiryQueue<bigint>();
  readonly #ended = new Set<() => void>();
  /** The term in which this member leads. Undefined if it does not lead. */
  #term: Term | undefined;
  #graceMs = 0;
  #revoking = 0;
  #cancelTimer: () => void = () => {};
  #timerAtMs = Infinity;
  #checkpointer: Checkpointer | undefined;

  constructor(ports: LessorPorts) {
    this.#ports = ports;
  }

  /** Whether this lessor decides, since its member leads. */
  get isPrimary(): boolean {
    return this.#term !== undefined;
  }

  /** Starts to decide as the leader of `term`, after all earlier entries are applied. Clients get `graceMs` to find it. */
  promote(term: Term, graceMs: number): void {
    this.demote();
    this.#term = term;
    this.#graceMs = graceMs;
    const { nowMs, after, checkpoint } = this.#ports;
    this.#checkpointer = new Checkpointer({
      ...{ nowMs, after },
      remainingMs: (id) => this.#savableMs(id),
      propose: (checkpoints) => checkpoint(checkpoints, term),
    });
    for (const row of this.#ports.leases()) this.#add(row, this.#inheritedMs(row, graceMs));
    this.#arm();
  }

  demote(): void {
    this.#term = undefined;
    this.#leases.clear();
    this.#queue.clear();
    this.#cancelTimer();
    this.#timerAtMs = Infinity;
    this.#checkpointer?.close();
    this.#wakeAll();
  }

  granted(row: LeaseRow): void {
    if (!this.isPrimary) return;
    this.#add(row, row.ttlSeconds * 1000);
    this.#arm();
  }

  revoked(id: bigint): void {
    this.#checkpointer?.remove(id);
    if (this.#leases.delete(id)) this.#wakeAll();
  }

  checkpointed(checkpoint: LeaseCheckpoint): void {
    this.#checkpointer?.applied(checkpoint);
  }

  /** Keeps a lease from expiring until the returned function is called, and for its TTL after that. */
  hold(id: bigint): () => void {
    const lease = this.#leases.get(id);
    if (lease === undefined || !this.#isAlive(lease)) return () => {};
    lease.holdCount += 1;
    return () => {
      lease.holdCount -= 1;
      if (this.#leases.get(id) === lease) this.#extend(id, lease, this.#ports.nowMs());
    };
  }

  /**
   * Renews a lease for its full TTL, counted from `fromMs`: the time before leadership was confirmed.
   * Resolves with the seconds that the next leader would grant as well. Resolves with `gone` if
   * the lease does not exist or has been revoked, and with `moved` if this member does not lead.
   */
  async renew(id: bigint, fromMs: number): Promise<number | "gone" | "moved"> {
    for (;;) {
      if (!this.isPrimary) return "moved";
      const lease = this.#leases.get(id);
      if (lease === undefined) return "gone";
      if (this.#isAlive(lease)) {
        this.#extend(id, lease, fromMs);
        return this.#checkpointer!.isSaved(id) ? this.#withdraw(id, lease) : lease.ttlMs / 1000;
      }
      await new Promise<void>((resolve) => this.#ended.add(resolve));
    }
  }

  /**
   * Milliseconds until the lease expires, negative if it is overdue. Undefined if the lease is unknown here.
   */
  remainingMs(id: bigint): number | undefined {
    const lease = this.#leases.get(id);
    return lease && lease.expiresAtMs - this.#ports.nowMs();
  }

  #isAlive({ isRevoking, holdCount, expiresAtMs }: LiveLease): boolean {
    return !isRevoking && (holdCount > 0 || expiresAtMs > this.#ports.nowMs());
  }

  #extend(id: bigint, lease: LiveLease, fromMs: number): void {
    const expiresAtMs = fromMs + lease.ttlMs;
    // The queue still has the old time. `#expire` corrects that.
    if (expiresAtMs > lease.expiresAtMs) lease.expiresAtMs = expiresAtMs;
    this.#planCheckpoint(id, lease.ttlMs / 2);
  }

  /** Resolves with the seconds that every later leader grants: the TTL, or only the grace if the log is too slow. */
  #withdraw(id: bigint, lease: LiveLease): Promise<number> {
    const { nowMs, after } = this.#ports;
    const graceSeconds = Math.floor(Math.min(this.#graceMs, lease.ttlMs) / 1000);
    lease.withdrawingSinceMs ??= nowMs();
    const untilMs = lease.withdrawingSinceMs + Math.max(this.#graceMs, lease.ttlMs * WITHDRAWAL_PART);
    const waitMs = Math.min(Math.max(0, untilMs - nowMs()), TIMER_MS_MAX);
    return new Promise((resolve, reject) => {
      // 0 would tell the client that the lease is gone.
      const cancel = graceSeconds > 0 ? after(waitMs, () => resolve(graceSeconds)) : undefined;
      const withdrawn = (): void => {
        lease.withdrawingSinceMs = undefined;
        resolve(lease.ttlMs / 1000);
      };
      void this.#checkpointer!.withdraw(id).then(withdrawn, reject).finally(cancel);
    });
  }

  #inheritedMs({ id, ttlSeconds, remainingSeconds }: LeaseRow, graceMs: number): number {
    const leftMs = remainingSeconds > 0 ? this.#ports.leftMs(id) : undefined;
    return leftMs === undefined
      ? (remainingSeconds || ttlSeconds) * 1000 + graceMs
      : Math.max(leftMs, graceMs);
  }

  #add({ id, ttlSeconds, remainingSeconds }: LeaseRow, leftMs: number): void {
    const lease: LiveLease = {
      ttlMs: ttlSeconds * 1000,
      expiresAtMs: this.#ports.nowMs() + leftMs,
      isRevoking: false,
      holdCount: 0,
      withdrawingSinceMs: undefined,
    };
    this.#leases.set(id, lease);
    this.#queue.add(id, lease.expiresAtMs);
    this.#checkpointer!.add(id, { isSaved: remainingSeconds > 0 });
    this.#planCheckpoint(id, 0);
  }

  #planCheckpoint(id: bigint, inMs: number): void {
    this.#checkpointer!.saveIn(id, Math.min(inMs, LEASE_CHECKPOINT_MS));
  }

  #savableMs(id: bigint): number | undefined {
    const lease = this.#leases.get(id);
    if (lease === undefined || lease.isRevoking || lease.holdCount > 0) return undefined;
    return Math.min(lease.ttlMs, lease.expiresAtMs - this.#ports.nowMs());
  }

  #arm(): void {
    const atMs = this.#queue.firstAtMs;
    if (atMs >= this.#timerAtMs) return;
    this.#cancelTimer();
    if (atMs === Infinity) return;
    this.#timerAtMs = atMs;
    const waitMs = Math.min(Math.max(0, Math.ceil(atMs - this.#ports.nowMs())), TIMER_MS_MAX);
    this.#cancelTimer = this.#ports.after(waitMs, () => {
      this.#timerAtMs = Infinity;
      this.#expire();
    });
  }

  #expire(): void {
    const nowMs = this.#ports.nowMs();
    while (this.#queue.firstAtMs <= nowMs && this.#revoking < EXPIRING_LEASES_MAX) {
      const id = this.#queue.takeFirst();
      const lease = this.#leases.get(id);
      if (lease === undefined || lease.isRevoking) continue;
      if (lease.expiresAtMs > nowMs) this.#queue.add(id, lease.expiresAtMs);
      else if (lease.holdCount > 0) this.#queue.add(id, nowMs + lease.ttlMs);
      else void this.#revoke(id, lease);
    }
    // At the limit, the next revocation that finishes continues.
    if (this.#revoking < EXPIRING_LEASES_MAX) this.#arm();
  }

  async #revoke(id: bigint, lease: LiveLease): Promise<void> {
    lease.isRevoking = true;
    this.#revoking++;
    try {
      await this.#ports.revoke(id, this.#term!);
    } catch {
      if (this.#leases.get(id) === lease) {
        lease.isRevoking = false;
        this.#queue.add(id, this.#ports.nowMs() + RETRY_MS);
      }
    } finally {
      this.#revoking--;
      if (this.isPrimary) this.#expire();
    }
  }

  #wakeAll(): void {
    const waiting = [...this.#ended];
    this.#ended.clear();
    for (const wake of waiting) wake();
  }
}
