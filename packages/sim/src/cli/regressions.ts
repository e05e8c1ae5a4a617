/** Plans that once broke a rule. They are kept as plans because a seed's plan changes with the generator. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { SeededPlan } from "./simulation.ts";

export interface Regression {
  readonly check: string;
  readonly about: string;
  /**
   * Set while the fault is not fixed. The plan must then still break its rule, and searches only count other seeds that
   * break it. So the rule must have a name that no other fault has.
   */
  readonly isOpen?: boolean;
  readonly plan: SeededPlan;
}

/** The saved plans of one simulation. */
export class Regressions {
  readonly path: string;
  readonly #file: URL;

  constructor(simulation: string) {
    this.path = `packages/sim/regressions/${simulation}.json`;
    this.#file = new URL(`../../regressions/${simulation}.json`, import.meta.url);
  }

  all(): Regression[] {
    return existsSync(this.#file) ? (JSON.parse(readFileSync(this.#file, "utf8")) as Regression[]) : [];
  }

  /** The rules that known faults break. */
  openChecks(): string[] {
    return this.all().flatMap(({ check, isOpen }) => (isOpen === true ? check : []));
  }

  add(regression: Regression): void {
    // One line per plan, because people do not read them.
    const lines = [...this.all(), regression].map((each) => JSON.stringify(each));
    writeFileSync(this.#file, `[\n${lines.join(",\n")}\n]\n`);
  }
}
