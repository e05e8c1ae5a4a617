/** Runs any kind of simulation for `pnpm sim`: one seed or a search, with a report of what breaks a rule. */
import { storyLines, timelineLines } from "../find-violation.ts";
import { seedsFrom } from "../seed.ts";
import { shrink, type ShrinkablePlan } from "../shrink.ts";
import type { TimelineEntry } from "../trace.ts";
import type { Violation } from "../violation.ts";
import type { Arguments } from "./arguments.ts";
import type { Regressions } from "./regressions.ts";
import { search, workerModule, type SeedAnswer, type WorkerName } from "./search.ts";

export interface Simulation<Plan, Figures> {
  readonly command: string;
  readonly worker: WorkerName;
  readonly regressions: Regressions<Plan>;
  readonly progressEvery: number;
  readonly shrinkTriesMax: number;
  /** The count that must not be 0, or the search has proved nothing. */
  readonly vital: string;
  planOf(seed: string): Plan;
  simulate(plan: Plan, options: { keepsTimeline: boolean }): Promise<Figures & Told>;
  newTotals(): Totals<Figures>;
}

interface Told {
  readonly violation: Violation | undefined;
  readonly traceHash: string;
  readonly timeline: readonly TimelineEntry[];
}

export interface Totals<Figures> {
  readonly seedCount: number;
  add(figures: Figures): void;
  count(what: string): number;
  lines(seconds: number): string[];
}

type Answer<Figures> = Figures &
  SeedAnswer & { readonly traceHash: string; readonly message: string | undefined };

/** A failure without a `check` crashed its worker or was stuck. */
interface Failure extends SeedAnswer {
  readonly message: string | undefined;
}

interface SeededPlan extends ShrinkablePlan {
  readonly seed: string;
}

/** Returns whether no rule was broken. */
export async function runSimulation<Plan extends SeededPlan, Figures>(
  simulation: Simulation<Plan, Figures>,
  given: Arguments,
): Promise<boolean> {
  if (given.seed !== undefined) return runOne(simulation, simulation.planOf(given.seed), given);
  return (await runRegressions(simulation)) && searchSeeds(simulation, given);
}

export async function runOne<Plan extends SeededPlan, Figures>(
  simulation: Simulation<Plan, Figures>,
  plan: Plan,
  { timeline, record }: Pick<Arguments, "timeline" | "record">,
): Promise<boolean> {
  const start = performance.now();
  const outcome = await simulation.simulate(plan, { keepsTimeline: true });
  const totals = simulation.newTotals();
  totals.add(outcome);
  if (timeline) print(timelineLines(outcome));
  print(totals.lines((performance.now() - start) / 1000));
  print([`seed ${plan.seed}  trace ${outcome.traceHash}  ${outcome.violation?.message ?? "ok"}`]);
  if (outcome.violation === undefined) return true;
  await tell(simulation, plan, { check: outcome.violation.check, record });
  return false;
}

async function searchSeeds<Plan extends SeededPlan, Figures>(
  simulation: Simulation<Plan, Figures>,
  { start, seeds, seconds, keep, jobs, record }: Arguments,
): Promise<boolean> {
  const totals = simulation.newTotals();
  const failed: Failure[] = [];
  const beganAt = performance.now();
  const passed = () => (performance.now() - beganAt) / 1000;
  await search<Plan, Answer<Figures>>({
    module: workerModule(simulation.worker),
    plans: plansOf(simulation, seedsFrom(start, seeds)),
    seconds,
    stopsAtFailure: !keep,
    ...(jobs !== undefined && { jobs }),
    onResult: (result) => {
      totals.add(result);
      if (totals.seedCount % simulation.progressEvery === 0) {
        console.error(`${totals.seedCount} seeds in ${Math.round(passed())} s, ${failed.length} failed`);
      }
      if (result.check === undefined) return;
      failed.push(result);
      print([`seed ${result.seed}  trace ${result.traceHash}  ${result.message}`]);
    },
    onCrash: ({ seed }, message) => {
      failed.push({ seed, check: undefined, message });
      print([`seed ${seed}  ${message}`]);
    },
  });
  print(totals.lines(passed()));
  const [first] = failed;
  if (first !== undefined) {
    if (!keep && first.check !== undefined) {
      await tell(simulation, simulation.planOf(first.seed), { check: first.check, record });
    }
    print(failureLines(simulation.command, failed));
    return false;
  }
  if (totals.count(simulation.vital) === 0) {
    print([
      `the count of "${simulation.vital}" is 0, so this search proves nothing; look at one seed with --seed S --timeline`,
    ]);
    return false;
  }
  print([`no rule was broken (first seed: ${start})`]);
  return true;
}

function failureLines(command: string, failed: readonly Failure[]): string[] {
  const lines = failed.map(
    ({ seed, message }) => `  ${command} --seed 0x${seed}  # ${message?.split("\n")[0]}`,
  );
  return ["", `${failed.length} failed:`, ...lines.toSorted()];
}

function* plansOf<Plan>(
  simulation: Pick<Simulation<Plan, never>, "planOf">,
  seeds: Iterable<string>,
): Iterable<Plan> {
  for (const seed of seeds) yield simulation.planOf(seed);
}

async function runRegressions<Plan extends SeededPlan, Figures>(
  simulation: Simulation<Plan, Figures>,
): Promise<boolean> {
  const all = simulation.regressions.all();
  for (const { plan, about } of all) {
    const { violation } = await simulation.simulate(plan, { keepsTimeline: false });
    if (violation === undefined) continue;
    print([`an old bug is back: ${about}`, violation.message]);
    await tell(simulation, plan, { check: violation.check, record: false });
    return false;
  }
  if (all.length > 0) print([`all ${all.length} plans that once failed pass`]);
  return true;
}

/** Prints the shortest plan that breaks the same rule, with its timeline, and saves it. */
async function tell<Plan extends SeededPlan, Figures>(
  simulation: Simulation<Plan, Figures>,
  plan: Plan,
  { check, record }: { check: string; record: boolean },
): Promise<void> {
  const fails = async (candidate: Plan) => {
    const { violation } = await simulation.simulate(candidate, { keepsTimeline: false });
    return violation?.check === check;
  };
  const short = await shrink(plan, { fails, triesMax: simulation.shrinkTriesMax });
  const outcome = await simulation.simulate(short, { keepsTimeline: true });
  print(["", ...storyLines(plan, short, outcome)]);
  if (!record) return;
  const about = (outcome.violation?.message ?? check).split("\n")[0]!;
  simulation.regressions.add({ check, about, plan: short });
  print([
    "",
    `Saved in ${simulation.regressions.name}. To repeat it: ${simulation.command} --seed 0x${plan.seed}`,
  ]);
}

function print(lines: readonly string[]): void {
  if (lines.length > 0) console.log(lines.join("\n"));
}
