/** `pnpm mutants`: checks that the simulator finds deliberate bugs. The unchanged product must pass the seeds that find them. */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { Regressions } from "../src/cli/regressions.ts";
import { bundleSearch } from "./bundle.ts";
import type { SeedLine } from "./entries/seed-lines.ts";
import { churnMutants } from "./churn.ts";
import { clusterMutants } from "./cluster.ts";
import type { Mutant } from "./mutant.ts";
import { keeperMutants } from "./keepers.ts";
import { kernelMutants } from "./kernel.ts";
import { knownSeeds, recordSeed } from "./known-seeds.ts";
import { lifeMutants } from "./life.ts";
import { mutants } from "./mutants.ts";
import { raftMutants } from "./raft.ts";
import { rowsMutants } from "./rows.ts";
import { sceneMutants } from "./scenes.ts";

interface Kind {
  readonly mutants: readonly Mutant[];
  readonly soundSeeds: number;
  readonly seedsMax: number;
}

const KINDS: Readonly<Record<string, Kind>> = {
  mesh: { mutants, soundSeeds: 5, seedsMax: 100 },
  churn: { mutants: churnMutants, soundSeeds: 30, seedsMax: 1000 },
  rows: { mutants: rowsMutants, soundSeeds: 3, seedsMax: 1000 },
  life: { mutants: lifeMutants, soundSeeds: 20, seedsMax: 2000 },
  kernel: { mutants: kernelMutants, soundSeeds: 50, seedsMax: 5000 },
  raft: { mutants: raftMutants, soundSeeds: 50, seedsMax: 1000 },
  cluster: { mutants: clusterMutants, soundSeeds: 20, seedsMax: 300 },
  // These run tests instead of seeds.
  scenes: { mutants: sceneMutants, soundSeeds: 1, seedsMax: 1 },
  keepers: { mutants: keeperMutants, soundSeeds: 1, seedsMax: 1 },
};

const HELP = `Usage: pnpm mutants [${Object.keys(KINDS).join(" | ")}] [NAME ...] [options]

Puts one deliberate bug (a mutant) at a time into the product and checks that the simulator finds it.
Without arguments it tries all. Among a mutant's seeds, the one in known-seeds.json comes first.

  --seeds N   seeds to try for each mutant (the default depends on the world)
  --jobs N    mutants to try at a time (default: 1)
  --record    write the seeds that find them to known-seeds.json
  --verbose   also print the message of the broken rule`;

const FROM_SOURCES = ["--conditions=@lattice/source"];
const HEAP_MB_MAX = 1500;
/** The time limit for one seed. A simulation in an endless loop cannot stop itself. */
const SEED_MS_MAX = 15 * 60_000;
/** Such an error shows a broken mutant, not its bug. */
const MISSING_NAME = /is not (defined|a function)/;

interface Trial {
  /** Without one, the unchanged product runs. */
  readonly mutant?: Mutant;
  readonly seedsMax: number;
  readonly onlySeed?: string;
}

interface Search {
  readonly seedCount: number;
  readonly seconds: number;
  readonly found: SeedLine | undefined;
  /** Why the process failed or was killed, if no rule was broken. */
  readonly trouble: string;
}

const scratch = mkdtempSync(join(tmpdir(), "lattice-mutants-"));

/** The arguments for Node. */
async function programOf(entry: string, { mutant, seedsMax, onlySeed }: Trial): Promise<string[]> {
  if (entry === "keepers")
    return [...FROM_SOURCES, join(import.meta.dirname, "entries/keepers.ts"), mutant?.name ?? ""];
  const file = join(scratch, `${mutant?.name ?? entry}.mjs`);
  if (!existsSync(file))
    writeFileSync(file, await bundleSearch(entry === "scenes" ? entry : "seeds", mutant));
  const first = onlySeed === undefined ? [knownSeeds()[mutant?.name ?? ""] ?? ""] : [onlySeed, "only"];
  return [file, entry, String(seedsMax), ...first];
}

async function search(entry: string, trial: Trial): Promise<Search> {
  const program = await programOf(entry, trial);
  const start = performance.now();
  const child = spawn(process.execPath, [`--max-old-space-size=${HEAP_MB_MAX}`, ...program], {
    env: { ...process.env, TMPDIR: scratch },
  });
  child.stdin.end(JSON.stringify(new Regressions(entry).all()));
  const ended = new Promise<number | null>((resolve) => child.on("close", resolve));
  let stderr = "";
  child.stderr.on("data", (text) => (stderr = `${stderr}${text}`.slice(-4000)));
  let seedCount = 0;
  let found: SeedLine | undefined;
  let isStuck = false;
  const stuck = () => {
    isStuck = true;
    child.kill("SIGKILL");
  };
  let watchdog = setTimeout(stuck, SEED_MS_MAX);
  for await (const line of createInterface(child.stdout)) {
    clearTimeout(watchdog);
    watchdog = setTimeout(stuck, SEED_MS_MAX);
    const result = JSON.parse(line) as SeedLine;
    seedCount += 1;
    if (result.check !== undefined) found = result;
  }
  clearTimeout(watchdog);
  const code = await ended;
  const trouble = isStuck
    ? `a seed ran for more than ${SEED_MS_MAX / 1000} s`
    : code === 0
      ? ""
      : `the process exited with code ${code}: ${stderr}`;
  return { seedCount, seconds: (performance.now() - start) / 1000, found, trouble };
}

async function main(): Promise<boolean> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      seeds: { type: "string" },
      jobs: { type: "string", default: "1" },
      record: { type: "boolean" },
      verbose: { type: "boolean" },
      help: { type: "boolean" },
    },
  });
  if (values.help === true) {
    print(HELP);
    return true;
  }
  const all = Object.values(KINDS).flatMap((kind) => kind.mutants.map(({ name }) => name));
  const unknown = positionals.find((name) => !(name in KINDS) && !all.includes(name));
  if (unknown !== undefined)
    throw new Error(`no world or mutant named "${unknown}"; the names are in packages/proof/sim/mutants`);
  const names = positionals.filter((name) => !(name in KINDS));
  let isOk = true;
  for (const [entry, kind] of Object.entries(KINDS)) {
    const isWanted = positionals.length === 0 || positionals.includes(entry);
    const chosen = kind.mutants.filter(({ name, escapes }) =>
      names.length === 0 ? isWanted && escapes === undefined : names.includes(name),
    );
    if (chosen.length > 0 && !(await findsAll(entry, { ...kind, mutants: chosen }, values))) isOk = false;
  }
  return isOk;
}

async function findsAll(
  entry: string,
  { mutants: chosen, ...kind }: Kind,
  values: { seeds?: string; jobs: string; record?: boolean; verbose?: boolean },
): Promise<boolean> {
  print(`\n## ${entry}\n`);
  const sound = await search(entry, { seedsMax: kind.soundSeeds });
  if (sound.found !== undefined || sound.trouble !== "") {
    print(
      `unchanged product: ${sound.found ? `${sound.found.seed}: ${sound.found.message}` : sound.trouble}`,
    );
    return false;
  }
  print(`unchanged product: ${sound.seedCount} seeds in ${sound.seconds.toFixed(0)} s, no rule was broken\n`);
  print("| mutant | found by | seeds | seconds | bug |\n| --- | --- | ---: | ---: | --- |");
  const queue = chosen.values();
  let survivors = 0;
  const work = async () => {
    for (const mutant of queue) {
      const seedsMax = values.seeds === undefined ? (mutant.seedsMax ?? kind.seedsMax) : Number(values.seeds);
      const result = await search(entry, { mutant, seedsMax });
      const { found, trouble, seedCount, seconds } = result;
      const hasSeeds = kind.seedsMax > 1;
      const flaw =
        flawOf(result) ??
        (hasSeeds ? await flawOfSeed(entry, { seedsMax, onlySeed: found!.seed }) : undefined);
      if (flaw !== undefined) survivors += 1;
      else if (values.record === true && hasSeeds) recordSeed(mutant, found!.seed);
      print(
        `| ${mutant.name} | ${flaw ?? found!.check} | ${seedCount} | ${seconds.toFixed(0)} | ${mutant.about} |`,
      );
      if (values.verbose === true) print(`    ${found?.message ?? trouble}`);
    }
  };
  await Promise.all(Array.from({ length: Number(values.jobs) }, work));
  print(`\n${chosen.length - survivors} of ${chosen.length} mutants were found`);
  return survivors === 0;
}

/** Undefined if the search has met a broken rule. */
function flawOf({ found, trouble }: Search): string | undefined {
  if (found === undefined) return `NOT FOUND${trouble && `: ${trouble.split("\n")[0]}`}`;
  return MISSING_NAME.test(found.message ?? "") ? "OUT OF DATE: it uses a name that is gone" : undefined;
}

/** A seed that fails anyway would find every mutant that gets that far. */
async function flawOfSeed(entry: string, trial: Trial): Promise<string | undefined> {
  const { found, trouble } = await search(entry, trial);
  return found === undefined && trouble === ""
    ? undefined
    : `NOT PROVEN: seed 0x${trial.onlySeed} also fails without it`;
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  process.stderr.write(`error: ${(error as Error).message}\n`);
  process.exitCode = 2;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
