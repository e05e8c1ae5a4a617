/** At least one kill in each scenario. `pnpm crash` does many more. */
import { expect, it } from "vitest";
import { effort, SEED } from "../harness/effort.ts";
import { runScenario } from "./run-scenario.ts";
import { fullDisk } from "./scenarios/full-disk.ts";
import { scenarios } from "./scenarios/all.ts";

const KILLS = effort(1, 4);

it.each(scenarios.filter((scenario) => scenario !== fullDisk))(
  "$name: nothing acknowledged is lost, whenever a node is killed",
  async (scenario) => {
    const told: string[] = [];
    const { kills, checks } = await runScenario(scenario, {
      seed: SEED,
      rounds: 1,
      kills: KILLS,
      isBrief: true,
      tell: (line) => told.push(line),
    });
    expect(told.join("\n")).toBe("");
    expect(kills).toBeGreaterThanOrEqual(KILLS);
    expect(checks).toBeGreaterThan(0);
  },
);
