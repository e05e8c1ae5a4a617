/** `pnpm sim life`: simulates the life of a team through the API. */
import { makeEncryptedPlan, makeLifePlan, type LifePlan } from "../life/life-plan.ts";
import { simulateLife, type LifeFigures } from "../life/simulate-life.ts";
import { readArguments } from "./arguments.ts";
import { Regressions } from "./regressions.ts";
import { runSimulation, type Simulation, type Totals } from "./simulation.ts";

const FLAG = { type: "boolean", default: false } as const;

/** Returns whether no rule was broken. */
export function simLife(args: readonly string[]): Promise<boolean> {
  const given = readArguments(args, { rows: FLAG, encrypted: FLAG });
  const [hasRows, isEncrypted] = [given.own["rows"] === true, given.own["encrypted"] === true];
  const command = lifeSimulation.command + (hasRows ? " --rows" : "") + (isEncrypted ? " --encrypted" : "");
  const planOf = (seed: string): LifePlan => ({
    ...(isEncrypted ? makeEncryptedPlan(seed) : makeLifePlan(seed)),
    ...(hasRows && { hasRows }),
  });
  return runSimulation({ ...lifeSimulation, command, planOf }, given);
}

const lifeSimulation: Simulation<LifePlan, LifeFigures> = {
  command: "pnpm sim life",
  worker: "life-worker",
  regressions: new Regressions("life-regressions.json"),
  progressEvery: 200,
  shrinkTriesMax: 300,
  vital: "writes acknowledged",
  planOf: makeLifePlan,
  simulate: simulateLife,
  newTotals: () => new LifeTotals(),
};

class LifeTotals implements Totals<LifeFigures> {
  readonly #counts = new Map<string, number>();
  #stepCount = 0;
  seedCount = 0;

  add({ stepCount, counts }: LifeFigures): void {
    this.seedCount += 1;
    this.#stepCount += stepCount;
    for (const [what, count] of counts) this.#counts.set(what, this.count(what) + count);
  }

  count(what: string): number {
    return this.#counts.get(what) ?? 0;
  }

  lines(seconds: number): string[] {
    const commands = [...this.#counts.keys()].flatMap((what) => /^done (.+)/.exec(what)?.[1] ?? []).sort();
    const texts = commands.map(
      (name) => `${name} ${this.count(`done ${name}`)}/${this.count(`refused ${name}`)}`,
    );
    return [
      `${this.seedCount} seeds in ${seconds.toFixed(0)} s: ${this.#stepCount} steps, ${this.count("writes acknowledged")} writes acknowledged`,
      `commands done/refused: ${texts.join(", ")}`,
    ];
  }
}
