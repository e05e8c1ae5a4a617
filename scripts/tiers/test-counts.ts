import { relative } from "node:path";

const ERROR_CHARS_MAX = 300;
/** A token in a command would leave no room for the reason that follows it. */
const LONG_WORD = /(\w{20})\w{20,}/g;

export interface TestCounts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export const NO_TESTS: TestCounts = { passed: 0, failed: 0, skipped: 0 };

interface Report {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message?: string;
    readonly assertionResults: readonly {
      readonly status: string;
      readonly fullName: string;
      readonly failureMessages?: readonly string[] | null;
    }[];
  }[];
}

/**
 * A file that could not be loaded counts as one failure. So does a run that failed without a failed test, for
 * example because its report is missing. So a failed run never shows "0 failed".
 */
export function countTests(text: string | undefined, runPassed: boolean): TestCounts {
  if (text === undefined) return { ...NO_TESTS, failed: runPassed ? 0 : 1 };
  const report = JSON.parse(text) as Report;
  const unloaded = report.testResults.filter(
    ({ status, assertionResults }) =>
      status === "failed" && !assertionResults.some((result) => result.status === "failed"),
  ).length;
  const failed = report.numFailedTests + unloaded;
  return {
    passed: report.numPassedTests,
    failed: failed === 0 && !runPassed ? 1 : failed,
    skipped: report.numPendingTests + report.numTodoTests,
  };
}

/** A line for each failed test, and for each file that could not be loaded, with the start of its error. */
export function failuresIn(text: string, root: string): string[] {
  const brief = (error = ""): string =>
    error
      .split("\n", 2)
      .join(" ")
      .replaceAll(/\s+/g, " ")
      .replaceAll(LONG_WORD, "$1…")
      .slice(0, ERROR_CHARS_MAX);
  return (JSON.parse(text) as Report).testResults.flatMap(({ name, status, message, assertionResults }) => {
    const file = relative(root, name);
    const tests = assertionResults.filter((test) => test.status === "failed");
    if (tests.length === 0) return status === "failed" ? [`${file}: ${brief(message)}`] : [];
    return tests.map(
      ({ fullName, failureMessages }) => `${file} > ${fullName}: ${brief(failureMessages?.[0])}`,
    );
  });
}

export function tellCounts({ passed, failed, skipped }: TestCounts): string {
  const line = `${passed} passed, ${failed} failed`;
  return skipped === 0 ? line : `${line}, ${skipped} skipped`;
}

export function addCounts(a: TestCounts, b: TestCounts): TestCounts {
  return { passed: a.passed + b.passed, failed: a.failed + b.failed, skipped: a.skipped + b.skipped };
}
