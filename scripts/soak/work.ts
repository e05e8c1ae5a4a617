/** What a run of soak may choose from. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PACKAGE_JOBS } from "../package/trials/jobs.ts";
import { root, toSlashes } from "../run.ts";
import { WORLDS } from "../tiers/searches.ts";
import { testFiles } from "../tiers/test-groups.ts";
import type { Job } from "./job.ts";

export const TRIAL_PREFIX = "package/";

/** Properties and contract suites get the seed through fast-check. */
const USES_SEED = /\/effort\.ts"|"fast-check"|\bdescribeStore\b/;
const LOCAL_IMPORT = /(?<=^(?:import .*|\}) from ")(?![^"]*\/src\/)\.[^"]*\.ts/gm;

export interface Work {
  /** Test files and trials of the packages, in random order. */
  readonly tests: readonly string[];
  readonly worlds: readonly string[];
  /** Whether the run should repeat this job if it has failed. */
  readonly includes: (job: Job) => boolean;
}

/** A part is a world, or whole names from the path of a test. No parts mean all that CI leaves untried. */
export function workOf(parts: readonly string[]): Work {
  const groups = testFiles();
  const all = [...groups.keys(), ...Object.keys(PACKAGE_JOBS).map((name) => TRIAL_PREFIX + name)];
  const isAll = parts.length === 0;
  const worlds = Object.keys(WORLDS).filter((world) => isAll || parts.includes(world));
  const named = new Set(
    isAll ? all : parts.flatMap((part) => (worlds.includes(part) ? [] : testsOf(part, all))),
  );
  const isUntried = (test: string): boolean =>
    isTrial(test) || groups.get(test)?.tier === "soak" || varies(join(root, test));
  return {
    tests: shuffled([...named].filter((test) => !isAll || isUntried(test))),
    worlds: shuffled(worlds),
    includes: ({ kind, name, cases }) =>
      kind === "world" ? worlds.includes(name) : cases.every((test) => named.has(test)),
  };
}

export function isTrial(test: string): boolean {
  return test.startsWith(TRIAL_PREFIX);
}

/** Whether a file tries other cases in soak than in CI, by itself or through a harness. */
function varies(file: string): boolean {
  const files = new Set([file]);
  for (const each of files) {
    const text = readFileSync(each, "utf8");
    if (USES_SEED.test(text)) return true;
    const imported = (text.match(LOCAL_IMPORT) ?? []).map((path) => join(each, "..", path));
    for (const path of imported.filter(existsSync)) files.add(path);
  }
  return false;
}

function testsOf(part: string, all: readonly string[]): string[] {
  const bare = (path: string): string =>
    `/${path.replaceAll(/^\.\/|\/$|(\.(ci|alone|mocked|soak))?(\.test\.ts)?$/g, "")}/`;
  const tests = all.filter((test) => bare(test).includes(bare(toSlashes(part))));
  if (tests.length > 0) return tests;
  throw new Error(
    `no part named "${part}": name a test file, a folder of tests, "package" or a world (${Object.keys(WORLDS).join(", ")})`,
  );
}

function shuffled(names: readonly string[]): string[] {
  const places = new Map(names.map((name) => [name, Math.random()]));
  return names.toSorted((a, b) => places.get(a)! - places.get(b)!);
}
