/**
 * Collects the appends for followers that the leader does not need for a majority, so that they get them in batches. With
 * three members and one put at a time, this saves nearly a third of all syncs and half of all messages.
 *
 * The followers that are furthest ahead get their appends at once. If one of them slows down, a spare one overtakes it with
 * its next batch. Raft tolerates late messages, so the delay affects only latency.
 */
import { isJoint, type Append, type MemberId, type Raft } from "@lattice/raft";
import { SPARE_BATCH_MS, WANTED_MS } from "./limits.ts";
import type { MonotonicClock } from "./time/monotonic-clock.ts";

export interface SpareAppendsOptions {
  readonly clock: MonotonicClock;
  readonly isSpare: (member: MemberId) => boolean;
  readonly send: (message: Append) => void;
}

interface Follower {
  held: Append[];
  /** Until then, further appends are collected. */
  batchAtMs: number;
  /** Until then, nothing is collected. */
  wantedUntilMs: number;
  cancel: (() => void) | undefined;
}

export class SpareAppends {
  readonly #options: SpareAppendsOptions;
  readonly #followers = new Map<MemberId, Follower>();

  constructor(options: SpareAppendsOptions) {
    this.#options = options;
  }

  /** Keeps the order of the appends for each follower. The first one after a quiet time never waits. */
  send(message: Append): void {
    const { clock, isSpare } = this.#options;
    const follower = this.#followerOf(message.to);
    const nowMs = clock.nowMs();
    follower.held.push(message);
    if (nowMs >= follower.batchAtMs || nowMs < follower.wantedUntilMs || !isSpare(message.to))
      this.#release(follower);
    else
      follower.cancel ??= clock.after(Math.ceil(follower.batchAtMs - nowMs), () => this.#release(follower));
  }

  /** A client waits at this member, and will probably ask again. */
  hurry(member: MemberId): void {
    const follower = this.#followerOf(member);
    follower.wantedUntilMs = this.#options.clock.nowMs() + WANTED_MS;
    if (follower.held.length > 0) this.#release(follower);
  }

  end(): void {
    for (const { cancel } of this.#followers.values()) cancel?.();
    this.#followers.clear();
  }

  #followerOf(member: MemberId): Follower {
    let follower = this.#followers.get(member);
    if (follower === undefined) {
      follower = { held: [], batchAtMs: -Infinity, wantedUntilMs: -Infinity, cancel: undefined };
      this.#followers.set(member, follower);
    }
    return follower;
  }

  #release(follower: Follower): void {
    const { clock, send } = this.#options;
    follower.cancel?.();
    follower.cancel = undefined;
    follower.batchAtMs = clock.nowMs() + SPARE_BATCH_MS;
    for (const message of follower.held.splice(0)) send(message);
  }
}

/** Whether the leader and the voters ahead of this member are a majority. Of two that are level, the lower id is ahead. */
export function isSpare(
  { log: { membership }, peers }: Pick<Raft, "log" | "peers">,
  member: MemberId,
): boolean {
  const own = peers.get(member)?.match;
  if (own === undefined || isJoint(membership)) return false;
  let aheadCount = 0;
  for (const id of membership.voters) {
    const match = peers.get(id)?.match ?? Infinity;
    if (match > own || (match === own && id < member)) aheadCount += 1;
  }
  return aheadCount > membership.voters.length / 2;
}
