/** Counts what is spent of a team's daily allowances. That is in its record, so that it outlasts the closing of the team. */
import type { Clock } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { Registry } from "../accounts/registry.ts";

export class Allowances {
  readonly #id: string;
  readonly #registry: Registry;
  readonly #clock: Clock;

  constructor(id: string, { registry, clock }: { registry: Registry; clock: Clock }) {
    this.#id = id;
    this.#registry = registry;
    this.#clock = clock;
  }

  spent(name: string): number {
    return this.#today[name] ?? 0;
  }

  spend(name: string, amount: number): void {
    const excess = { day: this.#day, byDevice: { ...this.#today, [name]: this.spent(name) + amount } };
    this.#registry.put({ ...this.#registry.get(this.#id)!, excess });
  }

  get #today(): Readonly<Record<string, number>> {
    const { excess } = this.#registry.get(this.#id)!;
    return excess?.day === this.#day ? excess.byDevice : {};
  }

  get #day(): number {
    return Math.floor(this.#clock.now() / DAY_MS);
  }
}
