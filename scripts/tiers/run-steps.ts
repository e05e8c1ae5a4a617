/** Runs the steps of a tier. A failure stops nothing, so one run shows all that is wrong. */
import { availableParallelism } from "node:os";
import type { Outcome } from "../run.ts";
import { addCounts, NO_TESTS, tellCounts, type TestCounts } from "./test-counts.ts";

const FAILURES_SHOWN = 10;

export interface Step {
  readonly name: string;
  run(): Promise<StepOutcome>;
}

export interface StepOutcome extends Outcome {
  /** Printed even if the step passes. */
  readonly summary?: readonly string[];
  readonly counts?: TestCounts;
  /** Printed at the end, for those who see only the last lines of a run. */
  readonly failures?: readonly string[];
}

/** The steps of a stage run side by side, one on each core. A stage starts when the one before has ended. */
export type Stage = readonly Step[];

/** Prints a line for each step, and last the count of tests. Returns whether all passed. */
export async function runStages(stages: readonly Stage[]): Promise<boolean> {
  const startMs = performance.now();
  const failed: string[] = [];
  const details: string[] = [];
  let total = NO_TESTS;
  for (const stage of stages) {
    const waiting = stage.values();
    const work = async (): Promise<void> => {
      for (const step of waiting) {
        const { ok, failures = [], counts = { ...NO_TESTS, failed: ok ? 0 : 1 } } = await runStep(step);
        total = addCounts(total, counts);
        if (!ok) failed.push(step.name);
        details.push(...failures);
      }
    };
    await Promise.all(Array.from({ length: availableParallelism() }, work));
  }
  if (details.length > 0) console.log(`\n${details.slice(0, FAILURES_SHOWN).join("\n")}`);
  const verdict = failed.length === 0 ? "all steps passed" : `FAILED: ${failed.join(", ")}`;
  console.log(
    `\n${verdict} (${((performance.now() - startMs) / 60_000).toFixed(1)} minutes)\n${tellCounts(total)}`,
  );
  return failed.length === 0;
}

async function runStep(step: Step): Promise<StepOutcome> {
  const startMs = performance.now();
  const outcome = await step
    .run()
    .catch((error: Error): StepOutcome => ({ ok: false, output: String(error.stack) }));
  printOutcome(step.name, outcome, (performance.now() - startMs) / 1000);
  return outcome;
}

export function printOutcome(name: string, { ok, output, summary = [] }: StepOutcome, seconds: number): void {
  console.log(`${name.padEnd(23)} ${ok ? "ok" : "FAILED"}  ${seconds.toFixed(0)} s`);
  for (const line of summary) console.log(`    ${line}`);
  if (!ok) console.log(`\n${output}\n`);
}
