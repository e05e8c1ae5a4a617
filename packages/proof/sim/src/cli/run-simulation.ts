/** Runs any kind of simulation for `pnpm sim`: one plan or a search, with a report of what breaks a rule. */
import { storyLines, timelineLines } from "../find-violation.ts";
import { Pairs } from "../pairs.ts";
import { seedsFrom } from "../seed.ts";
import { shrink } from "../shrink.ts";
import { KNOWN_FAULT } from "../trace.ts";
import type { Arguments } from "./arguments.ts";
import { Regressions } from "./regressions.ts";
import { search, type SeedAnswer } from "./search.ts";
import type { SeededPlan, Simulation } from "./simulation.ts";
import { countsText, Totals, type Counted } from "./totals.ts";

const SHRINK_TRIES_MAX = 300;
const PROGRESS_EVERY_MS = 60_000;
/** The built package runs JavaScript, the sources run TypeScript. */
const WORKER = new URL(`./worker.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url);

interface Run {
  readonly name: string;
  readonly simulation: Simulation;
  readonly given: Arguments;
}

/** A failure without a `check` crashed its worker or was stuck. */
interface Verdict extends SeedAnswer {
  readonly message: string | undefined;
}

/** Returns whether no rule was broken. */
export async function runSimulation(run: Run): Promise<boolean> {
  const { name, simulation, given } = run;
  if (given.seed !== undefined) return runOne(run, simulation.planOf(given.seed, given.own));
  const named = simulation.namedPlan?.(given.own);
  if (named !== undefined) return runOne(run, named);
  if (given.saved === undefined) return searchSeeds(run);
  const regressions = new Regressions(name);
  const saved = regressions.all()[given.saved - 1];
  if (saved === undefined) throw new Error(`${regressions.path} has only ${regressions.all().length} plans`);
  print([saved.about]);
  return runOne({ ...run, given: { ...given, record: false } }, saved.plan);
}

async function runOne(run: Run, plan: SeededPlan): Promise<boolean> {
  const outcome = await run.simulation.simulate(plan, { keepsTimeline: true });
  const totals = new Totals();
  totals.add(outcome);
  if (run.given.timeline) print(timelineLines(outcome));
  print(reportOf(run, totals));
  print([`seed ${plan.seed}  trace ${outcome.traceHash}  ${outcome.violation?.message ?? "ok"}`]);
  if (outcome.violation === undefined) return true;
  await tell(run, plan, outcome.violation.check);
  return false;
}

async function searchSeeds(run: Run): Promise<boolean> {
  const { name, simulation, given } = run;
  const totals = new Totals();
  const pairs = new Pairs(simulation.events ?? { names: [] });
  const failed: Verdict[] = [];
  const beganAt = performance.now();
  const progress = (): string =>
    `${totals.seeds.length} seeds in ${Math.round((performance.now() - beganAt) / 1000)} s, ${failed.length} failed`;
  using _reporting = setInterval(() => console.error(progress()), PROGRESS_EVERY_MS);
  await search<SeededPlan, Counted & Verdict>({
    ...given,
    worker: { module: WORKER, data: name },
    plans: Iterator.from(seedsFrom(given.start, given.seeds)).map((seed) =>
      simulation.planOf(seed, given.own),
    ),
    stopsAtFailure: !given.keep,
    onResult: (answer) => {
      totals.add(answer);
      pairs.add(answer.counts);
      if (answer.check === undefined) return;
      failed.push(answer);
      print([`seed ${answer.seed}  ${answer.message}`]);
    },
    onCrash: ({ seed }, message) => {
      failed.push({ seed, check: undefined, message });
      print([`seed ${seed}  ${message}`]);
    },
  });
  print([progress(), ...reportOf(run, totals), ...pairs.summary()]);
  if (given.pairs) print([...pairs.table(), ...gapLines(run, totals, pairs)]);
  const [first] = failed;
  if (!given.keep && first?.check !== undefined)
    await tell(run, simulation.planOf(first.seed, given.own), first.check);
  const problems = [
    ...(simulation.omissions?.(totals) ?? []),
    ...(first === undefined ? vitalLines(run, totals) : failureLines(run, failed)),
  ];
  print(problems.length > 0 ? problems : [`no rule was broken (first seed: ${given.start})`]);
  return problems.length === 0;
}

function reportOf({ simulation }: Run, totals: Totals): string[] {
  const known = totals.named(KNOWN_FAULT);
  const counts = totals.named("").filter(([name]) => !name.startsWith(KNOWN_FAULT));
  return [
    ...(simulation.report?.(totals) ?? [countsText(counts)]),
    ...(known.length > 0 ? [`known faults: ${countsText(known)}`] : []),
  ];
}

function failureLines(run: Run, failed: readonly Verdict[]): string[] {
  const lines = failed.map(({ seed, message }) => `  ${commandOf(run, seed)}  # ${message?.split("\n")[0]}`);
  return ["", `${failed.length} failed:`, ...lines.toSorted()];
}

/** A single seed may lack what a world is about, but a search must not. */
function vitalLines({ simulation: { vital } }: Run, totals: Totals): string[] {
  if (totals.count(vital) > 0 || totals.seeds.length === 1) return [];
  return [
    `the count of "${vital}" is 0, so this search proves nothing; look at one seed with --seed S --timeline`,
  ];
}

/** What the search has not tried. */
function gapLines({ simulation: { events } }: Run, totals: Totals, pairs: Pairs): string[] {
  const gaps = [...(events?.singles ?? []).filter((name) => totals.count(name) === 0), ...pairs.unmet()];
  return gaps.map((gap) => `never happened: ${gap}`);
}

/** Prints the shortest plan that breaks the same rule, with its timeline, and saves it. */
async function tell(run: Run, plan: SeededPlan, check: string): Promise<void> {
  const { name, simulation, given } = run;
  if (simulation.hasFixedPlans === true) return;
  const fails = async (candidate: SeededPlan): Promise<boolean> =>
    (await simulation.simulate(candidate, { keepsTimeline: false })).violation?.check === check;
  const short = await shrink(plan, { fails, triesMax: simulation.shrinkTriesMax ?? SHRINK_TRIES_MAX });
  const outcome = await simulation.simulate(short, { keepsTimeline: true });
  print(["", ...storyLines(plan, short, outcome)]);
  if (!given.record) return;
  const regressions = new Regressions(name);
  regressions.add({ check, about: (outcome.violation?.message ?? check).split("\n")[0]!, plan: short });
  print([
    "",
    `Saved in ${regressions.path}. To repeat it: pnpm sim ${name} --saved ${regressions.all().length}`,
  ]);
}

function commandOf({ name, given }: Run, seed: string): string {
  const own = Object.entries(given.own).map(([key, value]) =>
    value === true ? `--${key}` : `--${key}=${value}`,
  );
  return ["pnpm sim", name, ...own, `--seed 0x${seed}`].join(" ");
}

function print(lines: readonly string[]): void {
  if (lines.length > 0) console.log(lines.join("\n"));
}
