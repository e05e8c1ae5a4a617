import { describe, expect, it } from "vitest";
import { Regressions } from "../src/cli/regressions.ts";
import { SIMULATIONS } from "../src/cli/simulations.ts";

describe("saved plans", () => {
  for (const [name, simulation] of Object.entries(SIMULATIONS))
    for (const [at, { about, check, isOpen = false, plan }] of new Regressions(name).all().entries())
      it(`${name} --saved ${at + 1} ${isOpen ? "still fails" : "passes"}: ${about}`, async () => {
        const { violation } = await simulation.simulate(plan, { keepsTimeline: false });
        if (isOpen) expect(violation?.check, "if the fault is fixed, remove isOpen").toBe(check);
        else expect(violation).toBeUndefined();
      });
});
