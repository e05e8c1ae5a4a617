/** Limits the rate of warnings. The next line about a subject says how many were left out. */
import type { MonotonicClock } from "@lattice/raft-node";
import type { Log } from "../member/options.ts";
import { WARNING_GAP_MS } from "./limits.ts";

export class RareWarnings {
  readonly #log: Log;
  readonly #clock: MonotonicClock;
  readonly #subjects = new Map<string, { readonly atMs: number; omitted: number }>();

  constructor({ log, clock }: { readonly log: Log; readonly clock: MonotonicClock }) {
    this.#log = log;
    this.#clock = clock;
  }

  /** `subject` must come from a fixed set. */
  warn(subject: string, text: () => string): void {
    const atMs = this.#clock.nowMs();
    const last = this.#subjects.get(subject);
    if (last !== undefined && atMs - last.atMs < WARNING_GAP_MS) {
      last.omitted += 1;
      return;
    }
    this.#subjects.set(subject, { atMs, omitted: 0 });
    const omitted = last?.omitted ?? 0;
    this.#log("warn", text() + (omitted > 0 ? ` (and ${omitted} more since the last such line)` : ""));
  }
}
