/** Chooses the jobs of one run: the failed ones, then tests for half of the time, and then worlds. */
import { WORLDS } from "../tiers/searches.ts";
import type { Job } from "./job.ts";
import type { Journal } from "./journal.ts";
import { isTrial, type Work } from "./work.ts";

const FILES_MAX = 10;
/** A later search would be too short to prove anything. */
const LAST_START = 0.99;
/** They build or pack in the checkout, or keep all cores busy for minutes. */
const ALONE =
  /^test\/(fresh-clone|fleet|platforms|bindings|cluster\/(chaos|kubernetes)|packaging\/(image|registry))/;

export interface Schedule {
  readonly work: Work;
  readonly journal: Journal;
  /** How much of the run's time has passed, from 0 to 1. */
  readonly progress: () => number;
  readonly nextSeed: () => number;
}

/** Add each job to the journal before you ask for the next. */
export function* scheduleJobs(schedule: Schedule): Generator<Job> {
  const { work, journal, progress, nextSeed } = schedule;
  const failures = journal.failures().filter(work.includes);
  yield* takeWhile(failures, () => progress() < 1);
  // With a given seed, these would run twice in the same way.
  const repeated = new Set(failures.flatMap(({ seed, cases }) => (seed === nextSeed() ? cases : [])));
  const tests = work.tests.filter((test) => !repeated.has(test));
  yield* takeWhile(testJobs(tests, schedule), () => progress() < (work.worlds.length > 0 ? 0.5 : 1));
  while (work.worlds.length > 0 && progress() < LAST_START) yield worldJob(schedule);
}

/** The test that has waited longest takes others of its folder along. */
function* testJobs(tests: readonly string[], { journal, nextSeed }: Schedule): Generator<Job> {
  const turns = new Map(tests.map((test) => [test, journal.lastTurnOf(test)]));
  const groups = Map.groupBy(tests, (test) => `${turns.get(test)! < 0} ${jobNameOf(test)}`);
  const byTurn = (a: string, b: string): number =>
    turns.get(a)! - turns.get(b)! || tests.indexOf(a) - tests.indexOf(b);
  const jobs = [...groups.values()].flatMap((group) => chunksOf(group.toSorted(byTurn)));
  for (const cases of jobs.toSorted((a, b) => byTurn(a[0]!, b[0]!)))
    yield {
      kind: isTrial(cases[0]!) ? "trial" : "tests",
      name: jobNameOf(cases[0]!),
      seed: nextSeed(),
      cases,
    };
}

function jobNameOf(test: string): string {
  return isTrial(test) || ALONE.test(test) ? test : test.split("/", 2).join("/");
}

function chunksOf(files: readonly string[]): string[][] {
  return [...Map.groupBy(files, (_, at) => Math.floor(at / FILES_MAX)).values()];
}

/** Takes the world that is furthest behind its share. */
function worldJob({ work, journal, nextSeed }: Schedule): Job {
  const shareOf = (world: string): number => WORLDS[world]!.soakPercent;
  const usedBy = (world: string): number => journal.secondsOf(world) / shareOf(world);
  const [name] = work.worlds.toSorted((a, b) => usedBy(a) - usedBy(b) || shareOf(b) - shareOf(a));
  return { kind: "world", name: name!, seed: nextSeed(), cases: [] };
}

function* takeWhile(jobs: Iterable<Job>, hasTime: () => boolean): Generator<Job> {
  for (const job of jobs) {
    if (!hasTime()) return;
    yield job;
  }
}
