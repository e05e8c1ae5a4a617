/**
 * A runner for vitest that loads the tests once, and then runs single ones again and again, with one mutant switched on.
 *
 * Vitest works through a list of files. So after each test, the runner appends its file again, with only the next test in it.
 */
import { registerHooks } from "node:module";
import { setImmediate as nextTurn } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { TestRunner, type RunnerTask, type RunnerTestFile, type RunnerTestSuite } from "vitest";
import { readJob, writeNote, type Hits, type Measured, type Trial } from "./job.ts";
import { startWatchdog, timesNow, type Times } from "./watchdog.ts";

/** Yields the index of each test to run, and gets back why it has failed. */
type Steps<Result = void> = Generator<number, Result, string | undefined>;

/** The instrumented code reads and writes this. It throws when the active mutant has run more than `hitLimit` times. */
const switches = {
  activeMutant: undefined as string | undefined,
  currentTestId: undefined as string | undefined,
  mutantCoverage: { static: {} as Hits, perTest: {} as Record<string, Hits> },
  hitCount: 0,
  hitLimit: Infinity,
};

const LOADING: Times = { processorMs: 60_000, idleMs: 60_000 };
const HIT_COUNT_MAX = 1_000_000;
const NEIGHBOUR_COUNT = 8;

const job = readJob();
const allow = startWatchdog();
/** Counting hits takes much of the time, and only the measurement needs it. */
const prefix = job.trials === undefined ? "" : "stryCov_9fa48 = () => {};";
let uncaught: string | undefined;

Object.assign(globalThis, { __stryker__: switches });
registerHooks({
  load(url, context, next) {
    const source = url.startsWith("file:") ? job.sources[fileURLToPath(url)] : undefined;
    return source === undefined ? next(url, context) : { ...next(url, context), source: prefix + source };
  },
});
for (const event of ["uncaughtException", "unhandledRejection"])
  process.on(event, (error) => (uncaught = String(error)));
if (job.trials?.[0]?.isStatic === true) start(job.trials[0]);
allow(LOADING);

// Vitest takes the default export.
export default class MutationRunner extends TestRunner {
  #files: RunnerTestFile[] = [];
  #tests: RunnerTask[] = [];
  #steps: Steps | undefined;
  #running: RunnerTask | undefined;

  onBeforeRunFiles(files: RunnerTestFile[]): void {
    const file = files.pop()!;
    // Reports to the main process would cost more than most tests.
    Object.assign(this, { onTaskUpdate: undefined });
    this.#files = files;
    this.#tests = testsIn(file);
    const failure = failureOf(file);
    if (failure !== undefined) return writeNote({ kind: "failed", message: failure });
    this.#steps = job.trials === undefined ? measure(this.#tests) : tryAll(job.trials);
    this.#queueNext(undefined);
  }

  override async onAfterRunSuite(suite: RunnerTestSuite): Promise<void> {
    if (suite !== suite.file) return;
    // Node reports unhandled rejections at the end of a turn.
    await nextTurn();
    this.#queueNext(failureOf(this.#running!.file) ?? uncaught);
  }

  #queueNext(failure: string | undefined): void {
    const next = this.#steps!.next(failure);
    if (next.done === true) return allow(LOADING);
    const test = this.#tests[next.value]!;
    this.#running = test;
    uncaught = undefined;
    for (let task = test; task !== test.file; task = task.suite ?? test.file) {
      (task.suite ?? test.file).tasks = [task];
      delete task.result;
    }
    delete test.file.result;
    this.#files.push(test.file);
  }
}

/** Runs the tests backwards. A test that needs an earlier one then fails here, instead of seeming to kill every mutant. */
function* measure(tests: readonly RunnerTask[]): Steps {
  const coverage = switches.mutantCoverage;
  writeNote({ kind: "loaded", hits: coverage.static });
  for (const [index, { fullName }] of [...tests.entries()].reverse()) {
    switches.currentTestId = fullName + index;
    allow(LOADING);
    const before = timesNow();
    const failure = yield index;
    if (failure !== undefined) return writeNote({ kind: "failed", message: `${fullName}: ${failure}` });
    const after = timesNow();
    const processorMs = after.processorMs - before.processorMs;
    const idleMs = after.idleMs - before.idleMs;
    const hits = coverage.perTest[switches.currentTestId] ?? {};
    writeNote({ kind: "measured", test: { index, processorMs, idleMs }, hits });
  }
  writeNote({ kind: "survived", mutant: "none" });
}

function* tryAll(trials: readonly Trial[]): Steps {
  const lastKills = new Map<number, number>();
  for (const [at, trial] of trials.entries()) {
    const { mutant, isStatic, tests } = trial;
    start(trial);
    // A test that has just killed a mutant often kills its neighbours too.
    const isPromising = ({ index }: Measured): boolean =>
      at - (lastKills.get(index) ?? -Infinity) <= NEIGHBOUR_COUNT;
    const killer = yield* firstFailing([
      ...tests.filter(isPromising),
      ...tests.filter((test) => !isPromising(test)),
    ]);
    // An earlier mutant may have damaged something that lasts, such as a cache. The test then fails without a mutant too.
    if (killer !== undefined && !isStatic) {
      lastKills.set(killer.index, at);
      writeNote({ kind: at === 0 ? "killed" : "waiting", mutant });
      switches.activeMutant = undefined;
      if ((yield* firstFailing([killer])) !== undefined) return;
    }
    writeNote({ kind: killer === undefined ? "survived" : "killed", mutant });
  }
}

function start({ mutant }: Trial): void {
  writeNote({ kind: "started", mutant });
  Object.assign(switches, { activeMutant: mutant, hitLimit: HIT_COUNT_MAX });
}

function* firstFailing(tests: readonly Measured[]): Steps<Measured | undefined> {
  for (const test of tests) {
    switches.hitCount = 0;
    allow({ processorMs: 2000 + 5 * test.processorMs, idleMs: 1000 + 5 * test.idleMs });
    if ((yield test.index) !== undefined) return test;
  }
  return undefined;
}

function testsIn(task: RunnerTask): RunnerTask[] {
  if (task.mode !== "run") return [];
  return task.type === "test" ? [task] : task.tasks.flatMap(testsIn);
}

function failureOf(task: RunnerTask): string | undefined {
  const own = task.result?.errors?.[0]?.message;
  return own ?? (task.type === "test" ? undefined : task.tasks.map(failureOf).find(Boolean));
}
