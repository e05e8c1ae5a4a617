/**
 * Saves the remaining time of leases in the log, for one term of a leader.
 *
 * Renewals are not in the log, so without a checkpoint each new leader would give a lease its full TTL again, and an
 * abandoned lease might never expire. But a checkpoint from before a renewal would make the next leader end the lease too
 * early. So a renewal first *withdraws* it, with a checkpoint of 0.
 *
 * Invariant: a renewal is confirmed for the full TTL only when the log has no checkpoint that is older than it.
 */
import { LEASE_CHECKPOINT_MS, LEASE_CHECKPOINT_SLOT_MS, LEASE_CHECKPOINTS_MAX } from "../limits.ts";
import { ExpiryQueue } from "./expiry-queue.ts";

export interface LeaseCheckpoint {
  readonly id: bigint;
  /** 0 withdraws the last checkpoint. */
  readonly remainingSeconds: number;
}

export interface CheckpointerPorts {
  readonly nowMs: () => number;
  readonly after: (ms: number, callback: () => void) => () => void;
  /** Undefined if the lease is about to end. */
  readonly remainingMs: (id: bigint) => number | undefined;
  /** Proposals enter the log in the order of the calls. */
  readonly propose: (checkpoints: readonly LeaseCheckpoint[]) => Promise<unknown>;
}

interface Plan {
  readonly id: bigint;
  dueAtMs: number;
  /**
   * The time of its entry in the queue. A renewal does not update the queue, so this may be earlier than the time at
   * which it is due.
   */
  queuedAtMs: number;
  /** Identifies the latest checkpoint that may be in the log; 0 if there is none. */
  serial: number;
  /** Renewals share it, so that they do not flood a slow log. */
  withdrawal?: { readonly serial: number; readonly done: Promise<unknown> } | undefined;
}

export class Checkpointer {
  readonly #ports: CheckpointerPorts;
  readonly #plans = new Map<bigint, Plan>();
  readonly #queue = new ExpiryQueue<Plan>();
  #serial = 0;
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;
  #isSaving = false;

  constructor(ports: CheckpointerPorts) {
    this.#ports = ports;
  }

  add(id: bigint, { isSaved }: { isSaved: boolean }): void {
    this.#plans.set(id, {
      id,
      dueAtMs: Infinity,
      queuedAtMs: Infinity,
      serial: isSaved ? ++this.#serial : 0,
    });
  }

  remove(id: bigint): void {
    this.#plans.delete(id);
  }

  /** Replaces the time of the next checkpoint. */
  saveIn(id: bigint, ms: number): void {
    const plan = this.#plans.get(id);
    if (plan === undefined) return;
    plan.dueAtMs = this.#ports.nowMs() + ms;
    if (plan.dueAtMs < plan.queuedAtMs) this.#enqueue(plan);
    this.#arm();
  }

  /** Whether the log may have a checkpoint of the lease that counts. */
  isSaved(id: bigint): boolean {
    return (this.#plans.get(id)?.serial ?? 0) !== 0;
  }

  /** Resolves when no earlier checkpoint of the lease counts. */
  async withdraw(id: bigint): Promise<void> {
    const plan = this.#plans.get(id);
    if (plan === undefined || plan.serial === 0) return;
    const { serial } = plan;
    if (plan.withdrawal?.serial !== serial)
      plan.withdrawal = { serial, done: this.#ports.propose([{ id, remainingSeconds: 0 }]) };
    const { withdrawal } = plan;
    try {
      await withdrawal.done;
    } finally {
      if (plan.withdrawal === withdrawal) plan.withdrawal = undefined;
    }
    if (plan.serial === serial) plan.serial = 0;
  }

  /** Withdraws a checkpoint that was meant for an earlier lease with the same id. */
  applied({ id, remainingSeconds }: LeaseCheckpoint): void {
    const plan = this.#plans.get(id);
    if (plan?.serial !== 0 || remainingSeconds === 0) return;
    plan.serial = ++this.#serial;
    // If this fails, the next renewal of the lease withdraws it.
    this.withdraw(id).catch(() => undefined);
  }

  close(): void {
    this.#plans.clear();
    this.#queue.clear();
    this.#timer?.cancel();
  }

  #enqueue(plan: Plan): void {
    plan.queuedAtMs = plan.dueAtMs;
    if (plan.dueAtMs < Infinity) this.#queue.add(plan, plan.dueAtMs);
  }

  /** Waits at least one slot, so that leases share a request. */
  #arm(): void {
    const nowMs = this.#ports.nowMs();
    const atMs = Math.max(this.#queue.firstAtMs, nowMs + LEASE_CHECKPOINT_SLOT_MS);
    if (this.#isSaving || atMs >= (this.#timer?.atMs ?? Infinity)) return;
    this.#timer?.cancel();
    this.#timer = { atMs, cancel: this.#ports.after(atMs - nowMs, () => void this.#saveDue()) };
  }

  async #saveDue(): Promise<void> {
    this.#timer = undefined;
    this.#isSaving = true;
    for (let due = this.#takeDue(); due.length > 0; due = this.#takeDue()) {
      try {
        await this.#ports.propose(due);
      } catch {
        for (const { id } of due) this.saveIn(id, LEASE_CHECKPOINT_SLOT_MS);
        break;
      }
    }
    this.#isSaving = false;
    this.#arm();
  }

  #takeDue(): LeaseCheckpoint[] {
    const nowMs = this.#ports.nowMs();
    const due: LeaseCheckpoint[] = [];
    while (this.#queue.firstAtMs <= nowMs && due.length < LEASE_CHECKPOINTS_MAX) {
      const queuedAtMs = this.#queue.firstAtMs;
      const plan = this.#queue.takeFirst();
      if (this.#plans.get(plan.id) !== plan || plan.queuedAtMs !== queuedAtMs) continue;
      if (plan.dueAtMs <= nowMs) {
        const remainingMs = this.#ports.remainingMs(plan.id) ?? 0;
        // A member that restarts has only the saved time.
        plan.dueAtMs = remainingMs > LEASE_CHECKPOINT_MS ? nowMs + LEASE_CHECKPOINT_MS : Infinity;
        if (remainingMs > 0) {
          plan.serial = ++this.#serial;
          due.push({ id: plan.id, remainingSeconds: Math.ceil(remainingMs / 1000) });
        }
      }
      this.#enqueue(plan);
    }
    return due;
  }
}
