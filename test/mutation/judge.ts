/** Tries mutants against the tests that reach them, the cheapest first, and starts a new worker when one is lost. */
import { join } from "node:path";
import { createVitest } from "vitest/node";
import { readNotes, writeJob, type Hits, type Job, type Measured, type Note, type Trial } from "./job.ts";

interface Coverage {
  readonly atLoad: Hits;
  readonly tests: readonly { readonly test: Measured; readonly hits: Hits }[];
}

/** Which tests to use. With a limit of time, mutants that need a worker of their own are not tried. */
interface Choice {
  readonly testMsMax: number;
  readonly testNamePattern: string;
}

type Run = (trials?: readonly Trial[]) => Promise<Note[]>;

/** Returns the mutants that make a test fail, hang or crash. */
export async function killedOf(
  mutants: readonly string[],
  job: Job,
  { testMsMax, testNamePattern }: Choice,
): Promise<Set<string>> {
  const vitest = await startVitest(testNamePattern);
  const run: Run = async (trials) => {
    writeJob({ ...job, ...(trials && { trials }) });
    await vitest.runTestSpecifications(await vitest.globTestSpecifications());
    return readNotes();
  };
  try {
    const { atLoad, tests: all } = await measure(run);
    const tests = all.filter(({ test }) => test.processorMs <= testMsMax);
    const reaching = (mutant: string) => tests.filter(({ hits }) => mutant in hits).map(({ test }) => test);
    const trials = mutants.map((mutant) => ({ mutant, isStatic: false, tests: reaching(mutant) }));
    const killed = new Set(await tryAll(run, trials));
    const statics =
      testMsMax === Infinity ? mutants.filter((each) => each in atLoad && !killed.has(each)) : [];
    for (const mutant of statics) {
      const trial = { mutant, isStatic: true, tests: tests.map(({ test }) => test) };
      for (const each of await tryAll(run, [trial])) killed.add(each);
    }
    return killed;
  } finally {
    await vitest.close();
  }
}

function startVitest(testNamePattern: string) {
  return createVitest({
    config: false,
    root: join(import.meta.dirname, "../.."),
    watch: false,
    cache: false,
    reporters: [{}],
    include: ["test/mutation/all-tests.ts"],
    testNamePattern,
    runner: "test/mutation/runner.ts",
    setupFiles: ["test/set-up-worker.ts"],
    // The watchdog limits the time.
    testTimeout: 0,
    hookTimeout: 0,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: [
      "--conditions=@lattice/source",
      "--disable-warning=ExperimentalWarning",
      "--min-semi-space-size=32",
      "--max-old-space-size=1500",
    ],
  });
}

async function measure(run: Run): Promise<Coverage> {
  const notes = await run();
  const last = notes.at(-1);
  if (last?.kind !== "survived")
    throw new Error(
      `the tests fail without mutants: ${last?.kind === "failed" ? last.message : "they crash or hang"}`,
    );
  const tests = notes.filter((note) => note.kind === "measured");
  return {
    atLoad: notes.find((note) => note.kind === "loaded")!.hits,
    tests: tests.sort((a, b) => a.test.processorMs - b.test.processorMs),
  };
}

async function tryAll(run: Run, trials: readonly Trial[]): Promise<string[]> {
  const verdicts = new Map<string, Note["kind"]>();
  const isOpen = ({ mutant }: Trial): boolean => (verdicts.get(mutant) ?? "waiting") === "waiting";
  for (
    let open = trials.filter(({ tests }) => tests.length > 0);
    open.length > 0;
    open = open.filter(isOpen)
  ) {
    for (const note of await run(open)) if ("mutant" in note) verdicts.set(note.mutant, note.kind);
    if (isOpen(open[0]!)) throw new Error("a worker ended before it tried a mutant");
  }
  // A mutant that was only started has ended its worker.
  return [...verdicts].filter(([, kind]) => kind !== "survived").map(([mutant]) => mutant);
}
