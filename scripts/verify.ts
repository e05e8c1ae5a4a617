/** `pnpm verify`, which `npm test` and CI run. */
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { run } from "./run.ts";
import { runStages, type Stage, type Step } from "./tiers/run-steps.ts";
import { runTests } from "./tiers/run-tests.ts";
import { runSearch, WORLDS } from "./tiers/searches.ts";
import { STATIC_CHECKS } from "./tiers/static-checks.ts";
import { filesOf, projectsOf } from "./tiers/test-groups.ts";

const HELP = `Usage: pnpm verify [FILE ...] [options]

Runs the static checks and the quick tests. A FILE replaces the quick tests.

  --all           add all tests except soak's, searches with fixed seeds, and a trial of the packages
  --changed REF   add the test files, also soak's, that are new or edited since that commit`;

if (process.argv.includes("--help")) {
  console.log(HELP);
  process.exit(0);
}
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { all: { type: "boolean" }, changed: { type: "string" } },
});

// These tests hardly wait, so more workers than cores would only load the packages more often.
const quick = [...projectsOf("verify"), `--maxWorkers=${availableParallelism()}`];
const stagesOfCi: readonly Stage[] = [
  [{ name: "previous release", run: () => run(["node", "test/released/prepare.ts"]) }],
  [tests("other tests", projectsOf("ci"))],
  [
    // This builds the command again, so no test may run beside it.
    { name: "trial of the packages", run: () => run(["node", "scripts/package.ts", "--try"]) },
    ...Object.entries(WORLDS)
      .filter(([, { ciSeeds }]) => ciSeeds > 0)
      // The longest search starts first, so that the cores finish together.
      .toSorted(([, a], [, b]) => b.ciSeeds - a.ciSeeds)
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
  [positionals.length > 0 ? tests("tests", positionals) : tests("quick tests", quick)],
  ...(values.all ? stagesOfCi : []),
  changed.length > 0 ? [tests("changed tests", [...changed, "--no-file-parallelism"])] : [],
]);
if (!isOk) process.exitCode = 1;

function tests(name: string, args: readonly string[]): Step {
  return { name, run: () => runTests(args) };
}

/** The new and edited test files, without those that this run has anyway. */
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
