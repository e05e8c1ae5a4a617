import { describe, expect, it } from "vitest";
import { makeEncryptedPlan, makeLifePlan, type LifePlan } from "../src/life/life-plan.ts";
import { simulateLife } from "../src/life/simulate-life.ts";
import { seedOf, seedsFrom } from "../src/seed.ts";

const COMMANDS = [
  ...[
    "put",
    "putFile",
    "restore",
    "doctor",
    "read",
    "createChild",
    "keepChildren",
    "dropFiles",
    "deleteCopy",
    "force",
    "leave",
  ],
  ...[
    "archive",
    "destroy",
    "revoke",
    "readmit",
    "export",
    "import",
    "copy",
    "join",
    "wait",
    "status",
    "verify",
    "prune",
    "erase",
    "archiveFor",
  ],
  ...["joinAsDevice", "removeDevice", "removeStolen", "recover", "withPhrase", "setRole", "handOver"],
  "waitForPerson",
];

/** The kinds of commands in a plan that lead to the other calls. */
const PART_OF: Readonly<Record<string, string>> = {
  doctor: "verify",
  force: "deleteCopy",
  join: "loseDisk",
  joinAsDevice: "addDevice",
  removeStolen: "steal",
  withPhrase: "recover",
};

/** Together, these run every command. If the plans change, the test goes on with other seeds. */
const LIKELY_SEEDS =
  process.env["LATTICE_LONG_TESTS"] === undefined ? [3n, 6n, 7n, 10n, 13n, 17n, 21n, 49n].map(seedOf) : [];

describe("the life of a team", () => {
  it("gets every command done, and breaks no rule", async () => {
    const missing = new Set(COMMANDS);
    for (const seed of new Set([...LIKELY_SEEDS, ...seedsFrom(seedOf(1n), 200)])) {
      const plan = makeLifePlan(seed);
      const wanted = new Set([...missing].map((name) => PART_OF[name] ?? name));
      if (!plan.actions.some(({ kind }) => wanted.has(kind))) continue;
      const { violation, counts } = await simulateLife(plan);
      expect([seed, violation]).toEqual([seed, undefined]);
      for (const name of missing) if (counts.has(`done ${name}`)) missing.delete(name);
      if (missing.size === 0) break;
    }
    expect([...missing]).toEqual([]);
  });

  it("depends only on its plan, which can be converted to JSON and back", async () => {
    const plan = makeLifePlan(seedOf(4n));
    const { traceHash } = await simulateLife(plan);
    expect((await simulateLife(JSON.parse(JSON.stringify(plan)) as LifePlan)).traceHash).toBe(traceHash);
  });

  it("breaks no rule if it is encrypted, whatever happens to its keeper", async () => {
    const missing = new Set(["separate", "restartKeeper", "changeToken", "corruptKeeper", "rollBackKeeper"]);
    for (const seed of seedsFrom(seedOf(1n), 200)) {
      const plan = makeEncryptedPlan(seed);
      if (plan.actions.filter(({ kind }) => missing.has(kind)).length < missing.size) continue;
      expect([seed, (await simulateLife(plan)).violation]).toEqual([seed, undefined]);
      for (const { kind } of plan.actions) missing.delete(kind);
      if (missing.size === 0) break;
    }
    expect([...missing]).toEqual([]);
  });
});
