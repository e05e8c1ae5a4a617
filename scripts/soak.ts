/** `pnpm soak`: the searches and the slow tests, for a given time. Each run goes on from the journal of the earlier ones. */
import { randomInt } from "node:crypto";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { build } from "./build.ts";
import { root, run } from "./run.ts";
import { WHOLE_SEARCH, type Job } from "./soak/job.ts";
import { Journal } from "./soak/journal.ts";
import { runJob } from "./soak/run-job.ts";
import { scheduleJobs } from "./soak/schedule.ts";
import { workOf, type Work } from "./soak/work.ts";
import { printOutcome } from "./tiers/run-steps.ts";

const HELP = `Usage: pnpm soak [PART ...] [options]

Repeats what has failed, then runs the tests that have waited longest, and searches simulated worlds.
A PART limits it to a world (life), a folder or file of tests (bindings, test/web/page), or "package".

  --minutes N   end after N minutes (default: 60)
  --seed N      give this seed to the tests, and begin the searches with it (default: new seeds)
  --failed      only repeat what has failed`;

/** After the last minute, the running job may still take this long. */
const GRACE_MS = 60_000;

interface Options {
  readonly work: Work;
  readonly minutes: number;
  readonly seed: number | undefined;
}

try {
  if (process.argv.includes("--help")) console.log(HELP);
  else process.exitCode = (await soak(readOptions())) ? 0 : 1;
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 2;
}

function readOptions(): Options {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      minutes: { type: "string", default: "60" },
      seed: { type: "string" },
      failed: { type: "boolean" },
    },
  });
  return {
    work: { ...workOf(positionals), ...(values.failed && { tests: [], worlds: [] }) },
    minutes: wholeNumber(values.minutes, { flag: "--minutes", max: 30_000 }),
    seed: values.seed === undefined ? undefined : wholeNumber(values.seed, { flag: "--seed", max: 2 ** 31 }),
  };
}

function wholeNumber(text: string, { flag, max }: { readonly flag: string; readonly max: number }): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw new Error(`invalid ${flag} "${text}": use a whole number from 1 to ${max}`);
}

async function soak({ work, minutes, seed }: Options): Promise<boolean> {
  const built = await build();
  if (!built.ok) throw new Error(`the build has failed:\n${built.output}`);
  const released = await run(["node", "test/released/prepare.ts"]);
  if (!released.ok) throw new Error(`the previous release is missing:\n${released.output}`);
  const described = await run(["git", "describe", "--always", "--dirty"]);
  const commit = described.ok ? described.output.trim() : "unknown";
  const journal = new Journal(join(root, "soak.jsonl"));
  const startMs = performance.now();
  const totalMs = minutes * 60_000;
  const signal = stopSignal(totalMs + GRACE_MS);
  const progress = (): number => (signal.aborted ? 1 : (performance.now() - startMs) / totalMs);
  let searchedCount = 0;
  const nextSeed = (): number => (seed === undefined ? randomInt(1, 2 ** 31) : seed + searchedCount);
  const untried = new Set(work.tests);
  for (const job of scheduleJobs({ work, journal, progress, nextSeed })) {
    const jobStartMs = performance.now();
    const outcome = await runJob(job, { secondsLeft: (1 - progress()) * minutes * 60, signal });
    const { result, failed, seedCount, gaps, failures: errors } = outcome;
    const seconds = Math.round((performance.now() - jobStartMs) / 1000);
    journal.add({ ...job, commit, seconds, result, failed, errors, seedCount, gaps });
    if (job.cases.length === 0) searchedCount += seedCount ?? 0;
    if (result === "stopped") console.log(`STOPPED after ${seconds} s, without a result: ${commandOf(job)}`);
    else {
      printOutcome(job.name, outcome, seconds);
      for (const test of job.cases) untried.delete(test);
    }
  }
  if (untried.size > 0)
    console.log(`\n${untried.size} of ${work.tests.length} test files and trials wait for a later run.`);
  return report(journal, work);
}

function stopSignal(afterMs: number): AbortSignal {
  const stop = new AbortController();
  setTimeout(() => stop.abort(), afterMs).unref();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => stop.abort());
  return stop.signal;
}

/** Returns whether no failure is left. */
function report(journal: Journal, work: Work): boolean {
  for (const world of work.worlds) {
    const gaps = journal.gapsOf(world);
    if (gaps.length > 0) console.log(`note: no search of ${world} has met ${gaps.join(", ")}`);
  }
  const failures = journal.failures().filter(work.includes);
  if (failures.length === 0) console.log("\nNothing has failed.");
  else
    console.log(["\nFAILED; `pnpm soak --failed` repeats these:", ...failures.map(commandOf)].join("\n  "));
  return failures.length === 0;
}

function commandOf({ kind, name, seed, cases }: Job): string {
  if (kind !== "world") return `pnpm soak ${cases.join(" ")} --seed ${seed}`;
  const [only = WHOLE_SEARCH] = cases;
  return `pnpm sim ${name} ${only === WHOLE_SEARCH ? `--start ${seed} --seconds 300` : `--seed ${only}`}`;
}
