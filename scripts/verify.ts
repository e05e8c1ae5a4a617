/**
 * `pnpm verify` checks everything before a change is shared, the fastest checks first. It prints one line per step and the output of
 * the first step that fails. The last line counts the tests. It changes no file under version control.
 *
 *   --quick      only the checks and the tests that stay in one process: this is `pnpm check`
 *   --all        also the tests of whole systems: killed daemons, browsers, networks, etcd and older releases
 *   --long       repeat random tests more often, and simulate for longer
 *   --complete   fail if a test is skipped, such as for a missing program, unless may-skip.ts names it
 */
import { spawnSync } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { wronglySkipped } from "./may-skip.ts";
import { REFERENCE_FILES } from "./reference/files.ts";
import { root, run, type Outcome } from "./run.ts";
import { countTests, NO_TESTS, tellCounts, type TestCounts } from "./test-counts.ts";
import { PACKAGE_PARENTS } from "./workspace.ts";

const scratch = mkdtempSync(join(tmpdir(), "lattice-verify-"));
let counts: TestCounts = NO_TESTS;

const flag = { type: "boolean", default: false } as const;
const { values } = parseArgs({ options: { quick: flag, all: flag, long: flag, complete: flag } });
/** Selects among the projects in vitest.config.ts. */
const selection = values.all ? [] : ["--project=!system"];
/** These tests hardly wait, so more workers than cores would only load and compile the packages more often. */
const quickSelection = ["--project=in-process", `--maxWorkers=${availableParallelism()}`];
if (values.long) process.env["LATTICE_LONG_TESTS"] = "1";
if (values.quick) process.env["LATTICE_FUZZ_RUNS"] ??= "5";
// The generator of code starts several times.
process.env["NODE_COMPILE_CACHE"] ??= join(root, "node_modules/.cache/node");
// The compiler and the linter are written in Go. They take more memory with this, and a quarter less time.
process.env["GOGC"] ??= "400";
/** For meshes, and for a team's life, each with a third for rows. Churn gets half of that, and Raft and clusters a third each. */
const searchSeconds = values.long ? 30 : 6;

interface Step {
  readonly name: string;
  run(): Promise<Outcome>;
}

const tests: Step = { name: "tests", run: verifyTests };

/** Those in one group run side by side. `lint` and `build` read the files that `types` leaves behind. */
const checks: readonly (readonly Step[])[] = [
  [
    { name: "format", run: () => run(["oxfmt", "--check", "."]) },
    { name: "plain English", run: () => run(["node", "scripts/plain-english.ts"]) },
    { name: "layers", run: () => run(["node", "scripts/layers.ts"]) },
  ],
  [
    { name: "types", run: () => run(["tsc", "-b", "tsconfig.json"]) },
    { name: "generated code", run: verifyGenerated },
  ],
  [
    { name: "lint", run: () => run(["oxlint", "--type-aware", "--deny-warnings"]) },
    { name: "unused code", run: () => run(["knip", "--no-progress"]) },
    // The tests that stay in one process need no bundles.
    values.quick ? tests : { name: "build", run: buildBundles },
  ],
];

const simulations: readonly (readonly Step[])[] = [
  [{ name: "simulation", run: () => verifySimulation(["mesh"], (2 * searchSeconds) / 3) }],
  [{ name: "simulation of rows", run: () => verifySimulation(["rows"], searchSeconds / 3) }],
  [{ name: "simulation of churn", run: () => verifySimulation(["churn"], searchSeconds / 2) }],
  [{ name: "simulation of a team", run: () => verifySimulation(["life"], (2 * searchSeconds) / 3) }],
  [
    {
      name: "simulation of a team with rows",
      run: () => verifySimulation(["life", "--rows"], searchSeconds / 3),
    },
  ],
  [
    { name: "simulation of the kernel", run: () => verifySimulation(["kernel"], searchSeconds) },
  ],
  [
    { name: "simulation of Raft", run: () => verifySimulation(["raft"], searchSeconds / 3) },
    { name: "simulation of clusters", run: () => verifySimulation(["cluster"], searchSeconds / 3) },
  ],
  [
    {
      name: "simulation of a keeper",
      run: () => verifySimulation(["life", "--encrypted"], searchSeconds / 6),
    },
  ],
];

const steps = values.quick ? checks : [...checks, [tests], ...simulations];

/** Each commit simulates other seeds. */
function verifySimulation(kind: readonly string[], seconds: number): Promise<Outcome> {
  const commit = spawnSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" }).stdout?.trim();
  const args = [...kind, "--no-record", "--seconds", String(Math.ceil(seconds)), "--start", commit || "1"];
  return run(["node", "packages/sim/dist/cli/main.js", ...args]);
}

/** Builds the packages that need more than the compiler, which has run already. */
function buildBundles(): Promise<Outcome> {
  const filters = globSync(join(root, PACKAGE_PARENTS, "*/package.json"))
    .map((file) => JSON.parse(readFileSync(file, "utf8")) as { name: string; scripts?: { build?: string } })
    .filter(({ scripts }) => scripts?.build !== undefined && scripts.build !== "tsc -b")
    .map(({ name }) => `--filter=${name}`);
  return run(["pnpm", ...filters, "run", "build"]);
}

/** Checks that each committed generated file matches the generator's output. */
async function verifyGenerated(): Promise<Outcome> {
  const fresh = join(scratch, "generated");
  const outcome = await run(["node", "scripts/generate.ts", "--into", fresh]);
  if (!outcome.ok) return outcome;
  const pattern = `${PACKAGE_PARENTS}/*/src/gen/**/*.ts`;
  const files = new Set([
    ...globSync(pattern, { cwd: root }),
    ...globSync(pattern, { cwd: fresh }),
    ...Object.values(REFERENCE_FILES),
  ]);
  const stale = [...files]
    .filter((file) => readIfAny(join(root, file)) !== readIfAny(join(fresh, file)))
    .sort();
  const lines = stale.map((file) => `${file}: not what \`pnpm generate\` gives\n`);
  return { ok: stale.length === 0, output: lines.join("") };
}

function readIfAny(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}

async function verifyTests(): Promise<Outcome> {
  const report = join(scratch, "tests.json");
  const outcome = await run([
    "vitest",
    "run",
    ...(values.quick ? quickSelection : selection),
    "--reporter=default",
    "--reporter=json",
    `--outputFile.json=${report}`,
  ]);
  const text = readIfAny(report);
  counts = countTests(text, outcome.ok);
  const skipped = values.complete && outcome.ok ? wronglySkipped(text!, root) : [];
  if (skipped.length === 0) return outcome;
  counts = { ...counts, failed: skipped.length, skipped: counts.skipped - skipped.length };
  const advice = "These tests were skipped. Install what they need in .ci/install:";
  return { ok: false, output: [advice, ...skipped].join("\n") };
}

async function verify(): Promise<boolean> {
  for (const together of steps) {
    const started = together.map((step) => ({ name: step.name, outcome: timed(step) }));
    for (const { name, outcome } of started) {
      process.stdout.write(name.padEnd(24));
      const { ok, output, seconds } = await outcome;
      console.log(`${ok ? "ok" : "FAILED"}  ${seconds} s`);
      if (!ok) {
        process.stdout.write(`\n${output}\n`);
        if (counts === NO_TESTS) console.log("The tests were not reached.");
        // The other steps may still write into the scratch directory.
        await Promise.allSettled(started.map((step) => step.outcome));
        return false;
      }
    }
  }
  return true;
}

async function timed(step: Step): Promise<Outcome & { readonly seconds: string }> {
  const start = performance.now();
  const outcome = await step.run();
  return { ...outcome, seconds: ((performance.now() - start) / 1000).toFixed(1) };
}

try {
  if (!(await verify())) process.exitCode = 1;
} catch (error) {
  console.log(`\n${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
  if (values.quick)
    console.log("`pnpm verify` adds the tests with sockets, disks and the command, and the simulations.");
  else if (!values.all)
    console.log("`pnpm verify --all` adds the tests of whole systems, which CI runs too.");
  console.log(tellCounts(counts));
}
