/**
 * `pnpm verify`: the static checks, and the tests that need nothing but Node.
 * `pnpm verify --all`, which .ci/run calls, adds real sockets, disks and programs, the packages, and searches with fixed seeds.
 */
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { run } from "./run.ts";
import { runStages, type Stage } from "./tiers/run-steps.ts";
import { runTests } from "./tiers/run-tests.ts";
import { searchOf, SEED_COUNTS } from "./tiers/searches.ts";
import { STATIC_CHECKS } from "./tiers/static-checks.ts";
import { groupsOf } from "./tiers/test-groups.ts";

const { values } = parseArgs({ options: { all: { type: "boolean", default: false } } });

// These tests hardly wait, so more workers than cores would only load the packages more often.
const quick: Stage = [
  { name: "tests", run: () => runTests(groupsOf("verify"), [`--maxWorkers=${availableParallelism()}`]) },
];

const { life, ...others } = SEED_COUNTS;
const ofCi: readonly Stage[] = [
  [{ name: "tests", run: () => runTests([...groupsOf("verify"), ...groupsOf("ci")]) }],
  [searchOf("life", { seeds: life!.ci, start: 1, needsAllPairs: true })],
  Object.entries(others).flatMap(([world, { ci: seeds }]) =>
    seeds === 0 ? [] : searchOf(world, { seeds, start: 1, jobs: 1 }),
  ),
  // This builds the command again, so no test may run beside it.
  [{ name: "packages", run: () => run(["node", "scripts/package.ts", "--try"]) }],
];

if (!values.all) console.log("`pnpm verify --all` adds what CI runs, and `pnpm soak` the long searches.\n");
if (!(await runStages([...STATIC_CHECKS, ...(values.all ? ofCi : [quick])]))) process.exitCode = 1;
