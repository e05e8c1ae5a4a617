/** Plans that once broke a rule. They are kept as plans because a seed's plan changes with the generator. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";

export interface Regression<P> {
  readonly check: string;
  readonly about: string;
  readonly plan: P;
}

/** The saved plans of one simulation, in a file in the root of this package. */
export class Regressions<P> {
  readonly name: string;
  readonly #file: URL;

  constructor(
    name: `${"" | "churn-" | "raft-" | "cluster-" | "life-" | "prune-" | "people-" | "keys-" | "rows-"}regressions.json`,
  ) {
    this.name = `packages/sim/${name}`;
    this.#file = new URL(`../../${name}`, import.meta.url);
  }

  all(): Regression<P>[] {
    return existsSync(this.#file) ? (JSON.parse(readFileSync(this.#file, "utf8")) as Regression<P>[]) : [];
  }

  add(regression: Regression<P>): void {
    // One line per plan, because people do not read them.
    const lines = [...this.all(), regression].map((each) => JSON.stringify(each));
    writeFileSync(this.#file, `[\n${lines.join(",\n")}\n]\n`);
  }
}
