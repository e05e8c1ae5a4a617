/** `pnpm mutants`: checks that the simulator finds deliberate bugs. The unchanged product must pass first. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { Regressions } from "../src/cli/regressions.ts";
import { bundleSearch } from "./bundle.ts";
import type { SeedLine } from "./entries/seed-lines.ts";
import { churnMutants } from "./churn.ts";
import { clusterMutants } from "./cluster.ts";
import {
  CHURN_SEEDS_MAX,
  CLUSTER_SEEDS_MAX,
  KERNEL_SEEDS_MAX,
  LIFE_SEEDS_MAX,
  RAFT_SEEDS_MAX,
  SEEDS_MAX,
  type Mutant,
} from "./mutant.ts";
import { keeperMutants } from "./keepers.ts";
import { kernelMutants } from "./kernel.ts";
import { lifeMutants } from "./life.ts";
import { mutants } from "./mutants.ts";
import { raftMutants } from "./raft.ts";
import { rowsMutants } from "./rows.ts";
import { sceneMutants } from "./scenes.ts";

interface Kind {
  /** A simulated world, or the tests `scenes` or `keepers`. */
  readonly entry: string;
  readonly mutants: readonly Mutant[];
  readonly soundSeeds: number;
  readonly seedsMax: number;
}

const MESH: Kind = { entry: "mesh", mutants, soundSeeds: 5, seedsMax: SEEDS_MAX };
const CHURN: Kind = {
  entry: "churn",
  mutants: churnMutants,
  soundSeeds: 30,
  seedsMax: CHURN_SEEDS_MAX,
};
const ROWS: Kind = { entry: "rows", mutants: rowsMutants, soundSeeds: 3, seedsMax: CHURN_SEEDS_MAX };
const LIFE: Kind = { entry: "life", mutants: lifeMutants, soundSeeds: 20, seedsMax: LIFE_SEEDS_MAX };
const KERNEL: Kind = { entry: "kernel", mutants: kernelMutants, soundSeeds: 50, seedsMax: KERNEL_SEEDS_MAX };
/** It always plays all scenes. */
const SCENES: Kind = { entry: "scenes", mutants: sceneMutants, soundSeeds: 1, seedsMax: 1 };
const KEEPERS: Kind = { entry: "keepers", mutants: keeperMutants, soundSeeds: 1, seedsMax: 1 };
const RAFT: Kind = { entry: "raft", mutants: raftMutants, soundSeeds: 50, seedsMax: RAFT_SEEDS_MAX };
const CLUSTER: Kind = {
  entry: "cluster",
  mutants: clusterMutants,
  soundSeeds: 20,
  seedsMax: CLUSTER_SEEDS_MAX,
};
const KINDS: Readonly<Record<string, Kind>> = {
  churn: CHURN,
  rows: ROWS,
  life: LIFE,
  kernel: KERNEL,
  scenes: SCENES,
  keepers: KEEPERS,
  raft: RAFT,
  cluster: CLUSTER,
};

const HELP = `Usage: pnpm mutants [churn | rows | life | kernel | scenes | keepers | raft | cluster] [NAME ...] [options]

Puts one deliberate bug (a mutant) at a time into the product and checks that the simulator finds it.
Without names it tries all mutants of replicated stores, of membership (churn), of rows (rows), of custody (life),
of people, keys and pruning in the kernel (kernel), of pruning in a node (scenes),
of keepers (keepers), of Raft (raft) or of cluster servers (cluster).

  --seeds N   seeds to try for each mutant (default: ${SEEDS_MAX}, churn and rows ${CHURN_SEEDS_MAX}, life ${LIFE_SEEDS_MAX}, kernel ${KERNEL_SEEDS_MAX}, raft ${RAFT_SEEDS_MAX}, cluster ${CLUSTER_SEEDS_MAX}; some mutants have their own number)
  --jobs N    mutants to try at a time (default: 1)
  --verbose   also print the message of the broken rule`;

const FROM_SOURCES = ["--conditions=@lattice/source", "--experimental-transform-types"];
const HEAP_MB_MAX = 1500;
/** The time limit for one seed. A simulation in an endless loop cannot stop itself. */
const SEED_MS_MAX = 15 * 60_000;
/** Such an error shows a broken mutant, not its bug. */
const MISSING_NAME = /is not (defined|a function)/;

interface Search {
  readonly seedCount: number;
  readonly seconds: number;
  readonly found: SeedLine | undefined;
  /** Why the process failed or was killed, if no rule was broken. */
  readonly trouble: string;
}

const scratch = mkdtempSync(join(tmpdir(), "lattice-mutants-"));

/** The arguments for Node. */
async function programOf(
  entry: Kind["entry"],
  mutant: Mutant | undefined,
  seedsMax: number,
): Promise<string[]> {
  if (entry === "keepers")
    return [...FROM_SOURCES, join(import.meta.dirname, "entries/keepers.ts"), mutant?.name ?? ""];
  const file = join(scratch, `${mutant?.name ?? "sound"}.mjs`);
  writeFileSync(file, await bundleSearch(entry === "scenes" ? entry : "seeds", mutant));
  return [file, entry, String(seedsMax)];
}

async function search(entry: Kind["entry"], mutant: Mutant | undefined, seedsMax: number): Promise<Search> {
  const program = await programOf(entry, mutant, seedsMax);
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
      verbose: { type: "boolean" },
      help: { type: "boolean" },
    },
  });
  if (values.help === true) {
    print(HELP);
    return true;
  }
  const named = KINDS[positionals[0] ?? ""];
  const kind = named ?? MESH;
  const names = named === undefined ? positionals : positionals.slice(1);
  const unknown = names.find((name) => !kind.mutants.some((mutant) => mutant.name === name));
  if (unknown !== undefined)
    throw new Error(`no mutant named "${unknown}"; the names are in packages/sim/mutants`);
  const chosen = kind.mutants.filter(({ name, escapes }) =>
    names.length === 0 ? escapes === undefined : names.includes(name),
  );
  const sound = await search(kind.entry, undefined, kind.soundSeeds);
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
      const { found, trouble, seedCount, seconds } = await search(kind.entry, mutant, seedsMax);
      const isOutdated = MISSING_NAME.test(found?.message ?? "");
      if (found === undefined || isOutdated) survivors += 1;
      const caughtBy = isOutdated
        ? "OUT OF DATE: it uses a name that is gone"
        : (found?.check ?? `NOT FOUND${trouble && `: ${trouble.split("\n")[0]}`}`);
      print(`| ${mutant.name} | ${caughtBy} | ${seedCount} | ${seconds.toFixed(0)} | ${mutant.about} |`);
      if (values.verbose === true) print(`    ${found?.message ?? trouble}`);
    }
  };
  await Promise.all(Array.from({ length: Number(values.jobs) }, work));
  print(`\n${chosen.length - survivors} of ${chosen.length} mutants were found`);
  return survivors === 0;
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
