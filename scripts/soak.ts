/** `pnpm soak [PART …] [--seed N]`: the long searches and the heavy outside programs. Each run draws new seeds. */
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { build } from "./build.ts";
import { run } from "./run.ts";
import { runStages, type Step } from "./tiers/run-steps.ts";
import { runTests } from "./tiers/run-tests.ts";
import { searchOf, SEED_COUNTS } from "./tiers/searches.ts";
import { groupsOf } from "./tiers/test-groups.ts";

/** More effort takes more time, so only the longest tests would hit the usual guard against hangs. */
const TEST_FLAGS = ["--testTimeout=1800000"];

const { values, positionals } = parseArgs({ allowPositionals: true, options: { seed: { type: "string" } } });
const seed = Number(values.seed ?? randomInt(2 ** 31));

const script =
  (name: string, ...args: readonly string[]): Step["run"] =>
  () =>
    run(["pnpm", "--silent", "run", name, ...args]);

/** Only these get more effort and the seed. Mutants face the usual tests, or their results would depend on the seed. */
const tests =
  (...groups: readonly string[]): Step["run"] =>
  () =>
    runTests(groups, TEST_FLAGS, { LATTICE_LONG_TESTS: "1", LATTICE_TEST_SEED: String(seed) });

const PARTS: Readonly<Record<string, Step["run"]>> = {
  tests: tests(...groupsOf("verify"), ...groupsOf("ci")),
  ...Object.fromEntries(groupsOf("soak").map((group) => [group, tests(group)])),
  ...Object.fromEntries(
    Object.entries(SEED_COUNTS).map(([world, { soak: seeds }]) => [
      world,
      () => searchOf(world, { seeds, start: seed, needsAllPairs: true }).run(),
    ]),
  ),
  explore: script("explore", "raft"),
  mutate: script("mutate"),
  packages: script("package", "--all"),
};

const unknown = positionals.find((name) => !(name in PARTS));
if (unknown !== undefined) fail(`no part named "${unknown}"; the parts are ${Object.keys(PARTS).join(", ")}`);
if (!Number.isSafeInteger(seed) || seed < 0) fail(`invalid --seed "${values.seed}": use a whole number`);

console.log(`To repeat this run: ${["pnpm soak", ...positionals, `--seed ${seed}`].join(" ")}\n`);
const steps = (positionals.length > 0 ? positionals : Object.keys(PARTS)).map((name) => ({
  name,
  run: PARTS[name]!,
}));
if (!(await runStages([{ name: "build", run: build }, ...steps].map((step) => [step])))) process.exitCode = 1;

function fail(message: string): never {
  console.error(`error: ${message}`);
  process.exit(2);
}
