/**
 * Counts down leases at every member, so that a new leader continues where the last one stopped.
 *
 * After a checkpoint, a lease can be renewed only through the log. Until then, it has at most the saved time left,
 * counted from when this member applied the checkpoint. Time without a leader does not count, because nobody can renew
 * a lease then.
 */
import type { LeaseCheckpoint } from "./checkpointer.ts";

export class Countdowns {
  readonly #nowMs: () => number;
  /** When each lease ends, by a clock that runs only while there is a leader. */
  readonly #endsAtMs = new Map<bigint, number>();
  #leaderlessMs = 0;
  #leaderlessSinceMs: number | undefined;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Undefined unless this member has applied a checkpoint that still holds. */
  leftMs(id: bigint): number | undefined {
    const endsAtMs = this.#endsAtMs.get(id);
    return endsAtMs === undefined ? undefined : endsAtMs - this.#ledMs();
  }

  checkpointed({ id, remainingSeconds }: LeaseCheckpoint): void {
    if (remainingSeconds === 0) return this.forget(id);
    const endsAtMs = this.#ledMs() + remainingSeconds * 1000;
    this.#endsAtMs.set(id, Math.min(endsAtMs, this.#endsAtMs.get(id) ?? Infinity));
  }

  forget(id: bigint): void {
    this.#endsAtMs.delete(id);
  }

  /** To be called when a snapshot has replaced the state, because the skipped entries may have had renewals. */
  forgetAll(): void {
    this.#endsAtMs.clear();
  }

  leaderChanged(hasLeader: boolean): void {
    const nowMs = this.#nowMs();
    this.#leaderlessMs += nowMs - (this.#leaderlessSinceMs ?? nowMs);
    this.#leaderlessSinceMs = hasLeader ? undefined : nowMs;
  }

  #ledMs(): number {
    return (this.#leaderlessSinceMs ?? this.#nowMs()) - this.#leaderlessMs;
  }
}
