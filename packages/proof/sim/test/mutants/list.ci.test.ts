/** Only soak searches with the mutants. These checks are quick, so that a change cannot outdate a mutant unnoticed. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { SIMULATIONS } from "../../src/cli/simulations.ts";
import { MUTANTS } from "./mutants.ts";

it("each world has at least two mutants, except the large form of the mesh", () => {
  const counts = Map.groupBy(MUTANTS, ({ world }) => world);
  const worlds = Object.keys(SIMULATIONS).filter((world) => world !== "large");
  expect([...counts.keys()]).toEqual(worlds);
  // The crisis that ends a year has rules of its own, and so two mutants of its own.
  expect(worlds.filter((world) => counts.get(world)!.length < (world === "year" ? 4 : 2))).toEqual([]);
});

it.each(MUTANTS)("$file has the text of a mutant of $world once", ({ file, find }) => {
  const source = readFileSync(new URL(`../../../../../${file}`, import.meta.url), "utf8");
  expect(source.split(find).length - 1, `update the mutant that replaces: ${find}`).toBe(1);
});
