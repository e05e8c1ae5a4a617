/**
 * Compares this node's clock with the clocks of the other members of a root store.
 *
 * No clock is known to be right, so the median decides. Two members that agree outweigh one that lies or is
 * wrong.
 */
import { bytesKey, durationText, FUTURE_MS_MAX, steadyNow, type Clock, type PubKey } from "@lattice/model";
import { CLOCK_FRESH_MS, CLOCK_WRONG_MS } from "../../limits.ts";

interface Sample {
  readonly peer: PubKey;
  readonly aheadMs: number;
  /** When the peer reported its time, by this node's clock. */
  readonly atMs: number;
  /** The same moment by a clock that nobody can set. */
  readonly atSteadyMs: number;
}

export interface ClockDifference {
  /** How far this node's clock is ahead of the others; negative if it is behind. */
  readonly aheadMs: number;
  /** The members whose clocks agree on this. */
  readonly peers: readonly PubKey[];
}

interface Median {
  readonly aheadMs: number;
  /** This node's clock was set after the others told their time, so the difference is extrapolated, not measured. */
  readonly wasSet: boolean;
  /** The median is valid while this node's clock is between `fromMs` and `untilMs`. */
  readonly fromMs: number;
  readonly untilMs: number;
}

export class ClockCheck {
  readonly #clock: Clock;
  readonly #heard = new Map<string, Sample>();
  /** Cached, because every write needs it. */
  #median: Median = { aheadMs: 0, wasSet: false, fromMs: Infinity, untilMs: 0 };
  #isUnanswered = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records how far a peer's clock is ahead of this node's. */
  note(peer: PubKey, aheadMs: number): void {
    const heard = { peer, aheadMs, atMs: this.#clock.now(), atSteadyMs: steadyNow(this.#clock) };
    this.#heard.set(bytesKey(peer), heard);
    this.#isUnanswered = false;
    this.#median = this.#findMedian();
  }

  /** How far a peer's clock is ahead of this node's; undefined if it has not told its time recently. */
  aheadMsOf(peer: PubKey): number | undefined {
    return this.#fresh().find((heard) => bytesKey(heard.peer) === bytesKey(peer))?.aheadMs;
  }

  /** Records that no peer answered when asked for the time. `isRight` is then false until one does. */
  noteUnanswered(): void {
    this.#isUnanswered = true;
  }

  /** The time according to most members; this node's own time if no member has told its time. */
  now(): number {
    return this.#clock.now() + this.#current().aheadMs;
  }

  /**
   * Whether this node's clock is right. True if no member disagrees; undefined if the clock was set and the
   * members must be asked.
   */
  get isRight(): boolean | undefined {
    if (this.#current().wasSet) return this.#isUnanswered ? false : undefined;
    return this.difference() === undefined;
  }

  /**
   * Returns undefined if this node's clock agrees with the others. Also returns undefined if it was set and
   * they have not told their time since, because waking from sleep looks the same.
   */
  difference(): ClockDifference | undefined {
    const { aheadMs: othersAheadMs, wasSet } = this.#current();
    const aheadMs = -othersAheadMs;
    if (wasSet || Math.abs(aheadMs) < CLOCK_WRONG_MS) return undefined;
    const agreeing = this.#fresh().filter((heard) => Math.abs(heard.aheadMs + aheadMs) < CLOCK_WRONG_MS);
    return { aheadMs, peers: agreeing.map(({ peer }) => peer) };
  }

  #current(): Median {
    const nowMs = this.#clock.now();
    const { fromMs, untilMs } = this.#median;
    if (nowMs < fromMs || nowMs > untilMs) this.#median = this.#findMedian();
    return this.#median;
  }

  #findMedian(): Median {
    const nowMs = this.#clock.now();
    const fresh = this.#fresh();
    if (fresh.length === 0) return this.#extrapolate(nowMs);
    return {
      aheadMs: medianOf(fresh.map(({ aheadMs }) => aheadMs)),
      wasSet: false,
      fromMs: fresh.reduce((latest, { atMs }) => Math.max(latest, atMs - CLOCK_FRESH_MS), -Infinity),
      untilMs: fresh.reduce((first, { atMs }) => Math.min(first, atMs + CLOCK_FRESH_MS), Infinity),
    };
  }

  /** Computes the difference from what peers told shortly before this node's clock was set. */
  #extrapolate(nowMs: number): Median {
    const steadyMs = steadyNow(this.#clock);
    const recent = [...this.#heard.values()].filter(
      ({ atSteadyMs }) => steadyMs - atSteadyMs <= CLOCK_FRESH_MS,
    );
    const aheadMs = recent.map((heard) => heard.atMs + heard.aheadMs + steadyMs - heard.atSteadyMs - nowMs);
    const oldestMs = recent.reduce((oldest, { atSteadyMs }) => Math.min(oldest, atSteadyMs), steadyMs);
    return {
      aheadMs: medianOf(aheadMs),
      wasSet: recent.length > 0,
      fromMs: nowMs,
      untilMs: nowMs + CLOCK_FRESH_MS - (steadyMs - oldestMs),
    };
  }

  /** Returns what peers told recently, but not what they told before this node's clock was set. */
  #fresh(): Sample[] {
    const nowMs = this.#clock.now();
    return [...this.#heard.values()].filter(({ atMs }) => Math.abs(nowMs - atMs) <= CLOCK_FRESH_MS);
  }
}

function medianOf(votes: readonly number[]): number {
  // An even number of clocks has no middle one, so this node's own clock gets a vote too.
  const all = votes.length % 2 === 0 ? [...votes, 0] : votes;
  return all.toSorted((a, b) => a - b)[(all.length - 1) / 2]!;
}

/** Describes a difference to people in one line. */
export function clockText({ aheadMs, peers }: ClockDifference, nameOf: (peer: PubKey) => string): string {
  const where = `${durationText(aheadMs)} ${aheadMs > 0 ? "ahead of" : "behind"}`;
  const [first, ...more] = peers;
  // If only two clocks differ, nobody knows which one is wrong.
  const whose =
    first !== undefined && more.length === 0
      ? `${nameOf(first)}'s: correct the one that is wrong`
      : `those of ${peers.length} other members: correct it`;
  return `this computer's clock is ${where} ${whose}${consequence(aheadMs)}`;
}

function consequence(aheadMs: number): string {
  if (Math.abs(aheadMs) <= FUTURE_MS_MAX) return "";
  if (aheadMs > 0) return "; until then, others do not see new writes of this node";
  return "; until then, this node does not show new writes of others";
}
