import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { transform } from "esbuild";
import { describe, expect, it } from "vitest";
import { bundleSearch, ROOT } from "../mutants/bundle.ts";
import { mutate } from "../mutants/mutant.ts";
import { churnMutants } from "../mutants/churn.ts";
import { clusterMutants } from "../mutants/cluster.ts";
import { lifeMutants } from "../mutants/life.ts";
import { mutants as meshMutants } from "../mutants/mutants.ts";
import { keeperMutants } from "../mutants/keepers.ts";
import { kernelMutants } from "../mutants/kernel.ts";
import { raftMutants } from "../mutants/raft.ts";
import { rowsMutants } from "../mutants/rows.ts";
import { sceneMutants } from "../mutants/scenes.ts";

const mutants = [
  ...meshMutants,
  ...churnMutants,
  ...rowsMutants,
  ...lifeMutants,
  ...kernelMutants,
  ...sceneMutants,
  ...keeperMutants,
  ...raftMutants,
  ...clusterMutants,
];

describe("the mutants", () => {
  it.each(mutants)("$name is up to date, changes something and compiles", async (mutant) => {
    const source = readFileSync(join(ROOT, mutant.file), "utf8");
    const mutated = mutate(source, mutant);
    expect(mutated).not.toBe(source);
    await transform(mutated, { loader: "ts" });
  });

  it("have unique names", () => {
    expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
  });

  it("are rejected if the text that they replace is missing or occurs twice", () => {
    const mutant = { ...mutants[0]!, find: "once", replace: "" };
    expect(() => mutate("never", mutant)).toThrow("occurs 0 times");
    expect(() => mutate("once and once", mutant)).toThrow("occurs 2 times");
    expect(mutate("only once", mutant)).toBe("only ");
  });

  it("change only the bundle that runs", async () => {
    const [mutant] = mutants;
    const [sound, mutated] = await Promise.all([bundleSearch("seeds"), bundleSearch("seeds", mutant)]);
    expect(mutated).not.toBe(sound);
    expect(Math.abs(mutated.length - sound.length)).toBeLessThan(1000);
  });

  it("of keepers are tried with tests that load without vitest", async () => {
    const { name, test } = keeperMutants[0]!;
    const { stdout } = await promisify(execFile)(process.execPath, [
      "--conditions=@lattice/source",
      join(ROOT, "packages/proof/sim/mutants/entries/keepers.ts"),
      name,
    ]);
    expect(JSON.parse(stdout)).toMatchObject({ check: expect.stringContaining(test) });
  });
});
