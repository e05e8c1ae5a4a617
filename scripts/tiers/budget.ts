/** Keeps CI short. The check adds up recorded seconds, so it gives the same result on every machine. */
import { readFileSync, writeFileSync } from "node:fs";
import type { Outcome } from "../run.ts";
import { testFiles } from "./test-groups.ts";

/** Seven minutes for each of four workers. */
const CI_SECONDS_MAX = 7 * 60 * 4;

const FILE = new URL("seconds.json", import.meta.url);

type Seconds = Readonly<Record<string, number>>;

/** Checks the files that CI adds to those of `pnpm verify`. */
export function checkBudget(files: readonly string[], seconds: Seconds = recordedSeconds()): Outcome {
  const total = Math.round(files.reduce((sum, file) => sum + (seconds[file] ?? 0), 0));
  const problems = files
    .filter((file) => !(file in seconds))
    .map((file) => `${file} has no recorded time: run \`pnpm verify --record ${file}\``);
  if (total > CI_SECONDS_MAX)
    problems.push(
      `CI's files take ${total} s, and may take ${CI_SECONDS_MAX}: remove one from scripts/tiers/test-groups.ts`,
    );
  return { ok: problems.length === 0, output: problems.join("\n") };
}

/** Also forgets the files that no longer exist. */
export function recordSeconds(measured: ReadonlyMap<string, number>): void {
  const seconds = { ...recordedSeconds(), ...Object.fromEntries(measured) };
  writeFileSync(FILE, `${JSON.stringify(seconds, [...testFiles().keys()].sort(), 2)}\n`);
}

export function recordedSeconds(): Seconds {
  return JSON.parse(readFileSync(FILE, "utf8")) as Seconds;
}
