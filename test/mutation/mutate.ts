/** `pnpm mutate`: changes the rules in small ways, and counts how many changes the tests of their own package notice. */
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { instrument, type Mutant } from "./instrument.ts";
import { FOLDER_VARIABLE } from "./job.ts";
import { killedOf } from "./judge.ts";
import { SUBJECTS, type Part } from "./subjects.ts";

const PERCENT_MIN = 90;
const HELP = `Usage: pnpm mutate [${Object.keys(SUBJECTS).join(" | ")} ...] [options]

Makes one small change (a mutant) at a time to a subject's rules, in memory, and runs the tests of their package.
Prints the mutants that survive, and fails if the tests kill less than ${PERCENT_MIN} % of a subject's.

  --file PATH   mutate only this file
  --survivors   try only the mutants that earlier runs have not killed
  --tests TEXT  use only the tests whose file or name matches this regular expression
  --quick MS    leave out the tests that take longer, and the mutants that need a process of their own`;

const root = join(import.meta.dirname, "../..");
const cache = join(root, "node_modules/.cache/mutation");
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    file: { type: "string" },
    survivors: { type: "boolean" },
    tests: { type: "string" },
    quick: { type: "string" },
    help: { type: "boolean" },
  },
});

async function main(): Promise<boolean> {
  const scores: string[] = [];
  let isEnough = true;
  for (const name of positionals.length > 0 ? positionals : Object.keys(SUBJECTS)) {
    const parts = SUBJECTS[name];
    if (parts === undefined) throw new Error(`no subject named "${name}"; see pnpm mutate --help`);
    let count = 0;
    let killedCount = 0;
    for (const part of parts) {
      const { mutants, survivors } = await tryPart(part);
      for (const survivor of survivors) console.log(describe(survivor));
      count += mutants.length;
      killedCount += mutants.length - survivors.length;
    }
    if (count === 0) continue;
    const percent = Math.floor((1000 * killedCount) / count) / 10;
    scores.push(`${name}: ${killedCount} of ${count} mutants killed, ${percent} %`);
    isEnough &&= percent >= PERCENT_MIN;
  }
  if (scores.length === 0) throw new Error("no subject has this file; see test/mutation/subjects.ts");
  console.log(`\n${scores.join("\n")}`);
  if (!isEnough)
    console.log(`Each subject needs ${PERCENT_MIN} %. Add tests, or remove code that has no effect.`);
  return isEnough;
}

async function tryPart(part: Part): Promise<{ mutants: Mutant[]; survivors: Mutant[] }> {
  const chosen = options.file && resolve(options.file);
  const files = find(part, part.sources).filter((file) => chosen === undefined || file === chosen);
  if (files.length === 0) return { mutants: [], survivors: [] };
  const { sources, mutants } = await instrument(files);
  const known = readKilled();
  const open = mutants.filter(({ hash }) => options.survivors !== true || !known.has(hash));
  const ids = open.map(({ id }) => id);
  const choice = { testMsMax: Number(options.quick ?? Infinity), testNamePattern: options.tests ?? "" };
  const killed = await killedOf(ids, { sources, testFiles: find(part, part.tests) }, choice);
  const latest = readKilled();
  for (const { id, hash } of open) latest[killed.has(id) ? "add" : "delete"](hash);
  writeFileSync(join(cache, "killed"), [...latest].join("\n"));
  return { mutants, survivors: open.filter(({ id }) => !killed.has(id)) };
}

/** A pattern that finds nothing is an error, or a renamed file would leave its subject in silence. */
function find({ folder }: Part, patterns: readonly string[]): string[] {
  return patterns.flatMap((pattern) => {
    const found = globSync(pattern, { cwd: join(root, folder) });
    if (found.length === 0) throw new Error(`${folder} has no ${pattern}; update test/mutation/subjects.ts`);
    return found.sort().map((file) => join(root, folder, file));
  });
}

function readKilled(): Set<string> {
  const path = join(cache, "killed");
  return new Set(existsSync(path) ? readFileSync(path, "utf8").split("\n") : []);
}

function describe({ file, line, original, replacement }: Mutant): string {
  const short = (code: string): string => code.replaceAll(/\s+/g, " ").replace(/^(.{70}).+/, "$1…");
  return `${relative(root, file)}:${line}  ${short(original)}  →  ${short(replacement)}`;
}

const scratch = mkdtempSync(join(tmpdir(), "lattice-mutation-"));
try {
  mkdirSync(cache, { recursive: true });
  // Workers inherit these. A mutant can end a test before it has removed its temporary files.
  Object.assign(process.env, { [FOLDER_VARIABLE]: scratch, TMPDIR: scratch, NODE_COMPILE_CACHE: cache });
  if (options.help === true) console.log(HELP);
  else process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 2;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
