import { PACKAGE_JOBS } from "../package/trials/jobs.ts";
import { run } from "../run.ts";
import type { StepOutcome } from "../tiers/run-steps.ts";
import { runTests } from "../tiers/run-tests.ts";
import { runSearch } from "../tiers/searches.ts";
import { WHOLE_SEARCH, type Job, type JobResult } from "./job.ts";
import { TRIAL_PREFIX } from "./work.ts";

const SEARCH_SECONDS = 300;
/** A job that takes longer has failed. */
const STUCK_MS = 30 * 60_000;
/** More effort takes more time than the usual guard against hangs allows. */
const TEST_FLAGS = ["--testTimeout=1500000", "--hookTimeout=1500000"];

interface Limits {
  readonly secondsLeft: number;
  /** Ends the job, and all programs that it has started. */
  readonly signal: AbortSignal;
}

type Found = StepOutcome & Omit<JobResult, "result">;

export async function runJob(job: Job, { secondsLeft, signal }: Limits): Promise<StepOutcome & JobResult> {
  const stuck = AbortSignal.timeout(STUCK_MS);
  const found = await RUNNERS[job.kind](job, { secondsLeft, signal: AbortSignal.any([signal, stuck]) });
  if (found.ok) return { ...found, result: "passed" };
  if (signal.aborted) return { ...found, result: "stopped" };
  // If nothing says which case has failed, all are repeated.
  const all = job.cases.length > 0 ? job.cases : [WHOLE_SEARCH];
  return {
    ...found,
    result: "failed",
    failed:
      found.failed.length > 0 && !stuck.aborted ? found.failed : [...new Set([...found.failed, ...all])],
    ...(stuck.aborted && { summary: [`stuck: no result after ${STUCK_MS / 60_000} minutes`] }),
  };
}

const RUNNERS: Readonly<Record<Job["kind"], (job: Job, limits: Limits) => Promise<Found>>> = {
  tests: ({ cases, seed }, { signal }) =>
    runTests([...cases, ...TEST_FLAGS], {
      signal,
      variables: { LATTICE_LONG_TESTS: "1", LATTICE_TEST_SEED: String(seed) },
    }),
  trial: async ({ name }, { signal }) => ({
    ...(await run(["node", "scripts/package.ts", ...PACKAGE_JOBS[name.slice(TRIAL_PREFIX.length)]!], {
      signal,
    })),
    failed: [],
  }),
  world: ({ name, seed, cases: [only = WHOLE_SEARCH] }, { secondsLeft, signal }) => {
    const seconds = Math.max(1, Math.min(SEARCH_SECONDS, Math.ceil(secondsLeft)));
    const extent =
      only === WHOLE_SEARCH ? [`--start=${seed}`, `--seconds=${seconds}`] : [`--start=${only}`, "--seeds=1"];
    return runSearch(name, [...extent, "--pairs"], { signal });
  },
};
