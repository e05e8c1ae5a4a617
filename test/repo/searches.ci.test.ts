import { expect, it } from "vitest";
import { seedOf, seedsFrom } from "../../packages/proof/sim/src/seed.ts";
import { coveringCells } from "../../packages/proof/sim/src/table/choose-cells.ts";
import { simulateYear } from "../../packages/proof/sim/src/year/simulate-year.ts";
import { makeYearPlan } from "../../packages/proof/sim/src/year/year-plan.ts";
import { WORLDS } from "../../scripts/tiers/searches.ts";

it("CI runs all cells that the table needs for each two values to meet, and no others", () => {
  expect(WORLDS["table"]!.ciSeeds).toBe(coveringCells().length);
});

// A planned theft does not happen in a year without keepers, or in one that ends early at a known fault.
it("a thief steals a device and forges a row in one of the years that CI simulates", async () => {
  const plans = Array.from(seedsFrom(seedOf(1n), WORLDS["year"]!.ciSeeds), (seed) => makeYearPlan(seed));
  const withTheft = plans.filter(({ actions }) => actions.some(({ kind }) => kind === "steal"));
  const [shortest] = withTheft.toSorted((a, b) => a.actions.length - b.actions.length);

  const { violation, counts } = await simulateYear(shortest!);

  expect(violation).toBeUndefined();
  expect([...counts.keys()]).toEqual(
    expect.arrayContaining(["thefts", "forged rows", "recoveries after a crisis"]),
  );
}, 120_000);
