/**
 * A simple rate limit. The relay counts bytes with it, the hole puncher holes, and the search on the local network
 * its work.
 */
import { steadyNow, type Clock } from "@lattice/model";

interface AllowanceOptions {
  readonly clock: Clock;
  readonly max: number;
  readonly periodMs: number;
}

/** Limits what each of a bounded set of users spends in a period, which starts with its first use. */
export class Allowance {
  readonly #options: AllowanceOptions;
  readonly #periods = new Map<string, { readonly sinceMs: number; spent: number }>();

  constructor(options: AllowanceOptions) {
    this.#options = options;
  }

  spent(user: string): number {
    const { clock, periodMs, max } = this.#options;
    const period = this.#periods.get(user);
    return period === undefined || Math.abs(steadyNow(clock) - period.sinceMs) >= periodMs
      ? 0
      : Math.min(period.spent, max);
  }

  /** Returns false, and leaves nothing for this period, if the amount is too much. */
  spend(user: string, amount = 1): boolean {
    if (this.spent(user) === 0)
      this.#periods.set(user, { sinceMs: steadyNow(this.#options.clock), spent: 0 });
    const period = this.#periods.get(user)!;
    period.spent += amount;
    return period.spent <= this.#options.max;
  }
}
