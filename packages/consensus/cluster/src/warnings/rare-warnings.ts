/** Limits the rate of warnings. The next line about a subject says how many were left out. */
import type { MonotonicClock } from "@lattice/raft-node";
import type { Log } from "../member/options.ts";
import { WARNING_GAP_MS } from "./limits.ts";

export interface RareWarningsOptions {
  readonly log: Log;
  readonly clock: Pick<MonotonicClock, "nowMs">;
  /** Default: `WARNING_GAP_MS`. */
  readonly gapMs?: number;
}

export class RareWarnings {
  readonly #log: Log;
  readonly #clock: RareWarningsOptions["clock"];
  readonly #gapMs: number;
  readonly #subjects = new Map<string, { readonly atMs: number; omitted: number }>();

  constructor({ log, clock, gapMs = WARNING_GAP_MS }: RareWarningsOptions) {
    this.#log = log;
    this.#clock = clock;
    this.#gapMs = gapMs;
  }

  /** `subject` must come from a fixed set. */
  warn(subject: string, text: () => string): void {
    const atMs = this.#clock.nowMs();
    const last = this.#subjects.get(subject);
    if (last !== undefined && atMs - last.atMs < this.#gapMs) {
      last.omitted += 1;
      return;
    }
    this.#subjects.set(subject, { atMs, omitted: 0 });
    const omitted = last?.omitted ?? 0;
    this.#log("warn", text() + (omitted > 0 ? ` (and ${omitted} more since the last such line)` : ""));
  }
}
