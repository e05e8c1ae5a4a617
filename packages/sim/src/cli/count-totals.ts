/** Adds up what the seeds have counted, and prints it in the order of the alphabet. */
import type { LifeFigures } from "../life/simulate-life.ts";
import type { Totals } from "./simulation.ts";

export class CountTotals implements Totals<LifeFigures> {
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
