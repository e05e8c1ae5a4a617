import { describe, expect, it } from "vitest";
import { Regressions } from "../src/cli/regressions.ts";
import { SIMULATIONS } from "../src/cli/simulations.ts";
import { KNOWN_FAULT } from "../src/trace.ts";

describe("saved plans", () => {
  for (const [name, simulation] of Object.entries(SIMULATIONS))
    for (const [at, { about, check, isOpen = false, plan }] of new Regressions(name).all().entries())
      it(`${name} --saved ${at + 1} ${isOpen ? "still fails" : "passes"}: ${about}`, async () => {
        const { violation, counts } = await simulation.simulate(plan, { keepsTimeline: false });
        expect(violation).toBeUndefined();
        if (isOpen)
          expect([...counts.keys()], "if the fault is fixed, remove isOpen").toContain(KNOWN_FAULT + check);
      });
});
