/** Runs test files with vitest. */
import { existsSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root, run, type RunOptions } from "../run.ts";
import { wronglySkipped } from "./may-skip.ts";
import type { StepOutcome } from "./run-steps.ts";
import { countTests, failuresIn } from "./test-counts.ts";

const SLOWEST_COUNT = 10;
const REPORTERS = ["dot", "json", "./scripts/tiers/file-reporter.ts"].map((name) => `--reporter=${name}`);
const FILE_LINE = /^file (\w+) in ([\d.]+) s: (\S+)(.*)/;

export interface TestsOutcome extends StepOutcome {
  /** The files with a test that has failed, or that must not be skipped. */
  readonly failed: readonly string[];
}

/** `args` are those of `vitest run`. Names each failing file at once. */
export async function runTests(args: readonly string[], options: RunOptions = {}): Promise<TestsOutcome> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "lattice-tests-"));
  const reportFile = join(scratch.path, "report.json");
  const failed: string[] = [];
  const secondsByFile = new Map<string, number>();
  const onLine = (line: string): void => {
    const [, state, seconds, file = "", error] = FILE_LINE.exec(line) ?? [];
    if (state === "passed") secondsByFile.set(file, Number(seconds));
    if (state !== "failed") return;
    failed.push(file);
    console.log(`FAILED ${file}${error}`);
  };
  const vitest = ["vitest", "run", ...REPORTERS, `--outputFile.json=${reportFile}`, ...args];
  const { ok, output } = await run(vitest, { ...options, onLine });
  const report = existsSync(reportFile) ? readFileSync(reportFile, "utf8") : undefined;
  const outcome = {
    ok,
    output: output.replaceAll(/\nfile \w+ in .*\n/g, ""),
    counts: countTests(report, ok),
    summary: slowestFiles(secondsByFile),
    failures: report === undefined ? [] : failuresIn(report, root),
    failed,
  };
  // A failed hook skips the tests of its file.
  const skipped = (report === undefined ? [] : wronglySkipped(report, root)).filter(
    (test) => !failed.includes(fileOf(test)),
  );
  if (skipped.length === 0) return outcome;
  return {
    ...outcome,
    ok: false,
    output: [
      ...(ok ? [] : [outcome.output]),
      "These tests were skipped, which only those of scripts/tiers/may-skip.ts may do.",
      "If one lacks a program, install that; .ci/install lists all:",
      ...skipped,
    ].join("\n"),
    failures: [...outcome.failures, ...skipped.map((test) => `${test}: skipped`)],
    counts: {
      ...outcome.counts,
      failed: outcome.counts.failed + skipped.length,
      skipped: outcome.counts.skipped - skipped.length,
    },
    failed: [...failed, ...new Set(skipped.map(fileOf))],
  };
}

function fileOf(test: string): string {
  return test.split(": ")[0]!;
}

function slowestFiles(secondsByFile: ReadonlyMap<string, number>): string[] {
  return [...secondsByFile]
    .sort(([, a], [, b]) => b - a)
    .slice(0, SLOWEST_COUNT)
    .map(([file, seconds]) => `${seconds.toFixed(0).padStart(4)} s  ${file}`);
}
