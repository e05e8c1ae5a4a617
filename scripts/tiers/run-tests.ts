/** Runs groups of test files with vitest. */
import { existsSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { root, run } from "../run.ts";
import { wronglySkipped } from "./may-skip.ts";
import type { StepOutcome } from "./run-steps.ts";
import { countTests, failuresIn } from "./test-counts.ts";

const SLOWEST_COUNT = 10;

interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly startTime: number;
    readonly endTime: number;
  }[];
}

/** `groups` are those of test-groups.ts. */
export async function runTests(
  groups: readonly string[],
  flags: readonly string[] = [],
  variables: NodeJS.ProcessEnv = {},
): Promise<StepOutcome> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "lattice-tests-"));
  const file = join(scratch.path, "report.json");
  const reporters = ["--reporter=dot", "--reporter=json", `--outputFile.json=${file}`];
  const projects = groups.map((name) => `--project=${name}`);
  const outcome = await run(["vitest", "run", ...projects, ...reporters, ...flags], variables);
  const report = existsSync(file) ? readFileSync(file, "utf8") : undefined;
  const counts = countTests(report, outcome.ok);
  if (report === undefined) return { ...outcome, counts };
  const summary = slowestFiles(JSON.parse(report) as Report);
  const skipped = outcome.ok ? wronglySkipped(report, root) : [];
  if (skipped.length === 0) return { ...outcome, counts, summary, failures: failuresIn(report, root) };
  return {
    ok: false,
    output: [
      "These tests were skipped. Install the programs that they need; .ci/install lists all:",
      ...skipped,
    ].join("\n"),
    counts: { ...counts, failed: skipped.length, skipped: counts.skipped - skipped.length },
    summary,
  };
}

function slowestFiles({ testResults }: Report): string[] {
  return testResults
    .map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1000 }))
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_COUNT)
    .map(({ name, seconds }) => `${seconds.toFixed(0).padStart(4)} s  ${relative(root, name)}`);
}
