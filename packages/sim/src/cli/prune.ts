/** `pnpm sim prune`: simulates checkpoints, switches and erasures on the kernel's stores. */
import type { LifeFigures } from "../life/simulate-life.ts";
import { makePrunePlan, type PrunePlan } from "../prune/prune-plan.ts";
import { simulatePrune } from "../prune/simulate-prune.ts";
import { Regressions } from "./regressions.ts";
import type { Simulation, Totals } from "./simulation.ts";

export const pruneSimulation: Simulation<PrunePlan, LifeFigures> = {
  command: "pnpm sim prune",
  worker: "prune-worker",
  regressions: new Regressions("prune-regressions.json"),
  progressEvery: 1000,
  shrinkTriesMax: 300,
  vital: "switches",
  planOf: makePrunePlan,
  simulate: simulatePrune,
  newTotals: () => new PruneTotals(),
};

class PruneTotals implements Totals<LifeFigures> {
  readonly #counts = new Map<string, number>();
  seedCount = 0;

  add({ counts }: LifeFigures): void {
    this.seedCount += 1;
    for (const [what, count] of counts) this.#counts.set(what, this.count(what) + count);
  }

  count(what: string): number {
    return this.#counts.get(what) ?? 0;
  }

  lines(seconds: number): string[] {
    const texts = [...this.#counts.keys()].sort().map((what) => `${this.count(what)} ${what}`);
    return [`${this.seedCount} seeds in ${seconds.toFixed(0)} s: ${texts.join(", ")}`];
  }
}
