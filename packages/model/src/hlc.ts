/**
 * Hybrid logical clock (weaver.md §1; Kulkarni et al., "Logical Physical Clocks", 2014).
 *
 * Wall clocks disagree, so a reply could be dated before the write that it answers. This clock follows the wall clock,
 * but never returns a timestamp at or below one that it has seen. So sorting by timestamp keeps causes before their
 * effects, and timestamps stay close to real time.
 *
 * A timestamp has 64 bits: 48 for the milliseconds since 1970 and 16 for a counter. If the counter overflows, it carries
 * into the milliseconds.
 */
import type { Clock } from "./ports.ts";

/** A timestamp of a hybrid logical clock. */
export type Hlc = bigint & { readonly "~hlc": true };

export const HLC_ZERO = 0n as Hlc;
export const HLC_MAX = (1n << 64n) - 1n;

export function hlcFromMs(ms: number): Hlc {
  return (BigInt(Math.floor(ms)) << 16n) as Hlc;
}

export function hlcToMs(hlc: bigint): number {
  return Number(hlc >> 16n);
}

export function hlcCounter(hlc: bigint): number {
  return Number(hlc & 0xffffn);
}

/** A clock whose timestamps strictly increase and exceed every timestamp that it has witnessed. */
export class HybridClock {
  readonly #clock: Clock;
  #last: bigint;

  constructor(clock: Clock, last: bigint = HLC_ZERO) {
    this.#clock = clock;
    this.#last = last;
  }

  get last(): Hlc {
    return this.#last as Hlc;
  }

  tick(): Hlc {
    const now = hlcFromMs(this.#clock.now());
    this.#last = now > this.#last ? now : this.#last + 1n;
    return this.#last as Hlc;
  }

  witness(timestamp: bigint): void {
    if (timestamp > this.#last) this.#last = timestamp;
  }

  /** Sets the clock back to `greatest`, after later timestamps were replaced by earlier ones. */
  reset(greatest: bigint): void {
    this.#last = greatest;
  }
}
