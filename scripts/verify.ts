/**
 *     pnpm verify                 the static checks, and the tests that need nothing but Node
 *     pnpm verify --all           adds CI's list of tests, searches with fixed seeds, and the starter's packages
 *     pnpm verify --changed REF   adds the test files that are new or edited since that commit
 *     pnpm verify FILE …          the static checks, and only these tests
 *
 * `--record` saves the seconds of each test file, for the budget.
 */
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { run } from "./run.ts";
import { checkBudget, recordSeconds } from "./tiers/budget.ts";
import { runStages, type Stage, type Step } from "./tiers/run-steps.ts";
import { runTests } from "./tiers/run-tests.ts";
import { runSearch, WORLDS } from "./tiers/searches.ts";
import { STATIC_CHECKS } from "./tiers/static-checks.ts";
import { filesOf, projectsOf } from "./tiers/test-groups.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { all: { type: "boolean" }, record: { type: "boolean" }, changed: { type: "string" } },
});

// These tests hardly wait, so more workers than cores would only load the packages more often.
const quick = [...projectsOf("verify"), `--maxWorkers=${availableParallelism()}`];
const ofCi: readonly Stage[] = [
  [tests("tests of CI's list", projectsOf("ci"))],
  [
    // This builds the command again, so no test may run beside it.
    { name: "packages", run: () => run(["node", "scripts/package.ts", "--try"]) },
    ...Object.entries(WORLDS)
      .filter(([, { ciSeeds }]) => ciSeeds > 0)
      .map(([world, { ciSeeds }]) => ({
        name: `simulation: ${world}`,
        run: () => runSearch(world, [`--seeds=${ciSeeds}`, "--jobs=1"]),
      })),
  ],
];
const changed = values.changed === undefined ? [] : await changedTests(values.changed);

if (!values.all) console.log("CI and soak run further tests; CONTRIBUTING.md describes them.\n");
const isOk = await runStages([
  ...STATIC_CHECKS,
  [tests("tests", positionals.length > 0 ? positionals : quick)],
  ...(values.all ? ofCi : []),
  changed.length > 0 ? [tests("changed tests", [...changed, "--no-file-parallelism"])] : [],
  // It comes last, to see what this run has recorded.
  [{ name: "budget", run: async () => checkBudget(filesOf("ci")) }],
]);
if (!isOk) process.exitCode = 1;

function tests(name: string, args: readonly string[]): Step {
  return {
    name,
    run: async () => {
      const outcome = await runTests(args);
      if (values.record) recordSeconds(outcome.secondsByFile);
      return outcome;
    },
  };
}

/** Leaves out those that run anyway. */
async function changedTests(commit: string): Promise<string[]> {
  const edited = await run(["git", "diff", "--name-only", "--merge-base", commit, "--"]);
  if (!edited.ok) {
    console.error(`error: invalid --changed "${commit}": name a branch or a commit`);
    process.exit(2);
  }
  const added = await run(["git", "ls-files", "--others", "--exclude-standard"]);
  const files = new Set(`${edited.output}${added.output}`.split("\n"));
  return [...filesOf("soak"), ...(values.all ? [] : filesOf("ci"))].filter((file) => files.has(file));
}
