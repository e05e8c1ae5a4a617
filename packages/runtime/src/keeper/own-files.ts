/**
 * Checks and repairs the small files of a keeper that the check of no team reads: its keys, the operator's decisions about
 * customers, and the records that list its teams. This is a part of verifying a keeper, and its start does some of it too.
 *
 * The JSON files are *sealed*: each has a checksum, and a spare copy beside it. So one sound copy repairs the other.
 */
import { join } from "node:path";
import { readRecords, readSealed, TERMS_FILE, writeSealed, type TeamProblem } from "@lattice/keeper";
import { KEYS_FILE } from "./keeper-files.ts";
import { repairKeys } from "./keeper-keys.ts";

/** Also reports the damage that it has repaired, because the disk may be failing. */
export async function verifyOwnFiles(directory: string): Promise<TeamProblem[]> {
  const lines = [...repairKeys(directory), ...(await repairSealedFiles(directory))];
  const problems = lines.map(problemOfKeeper);
  // Reading the records shows which of them are unusable.
  readRecords(directory, (team, why) => problems.push({ team, text: `its record is unusable: ${why}` }));
  return problems;
}

/** A problem that concerns no single team has an empty `team`. */
export function problemOfKeeper(text: string): TeamProblem {
  return { team: "", text };
}

/** Repairs the copy of the keys and the operator's decisions. Returns one line for each of the two that was damaged. */
export async function repairSealedFiles(directory: string): Promise<string[]> {
  const lines: string[] = [];
  for (const name of [KEYS_FILE, TERMS_FILE]) {
    const path = join(directory, name);
    const { value, isDamaged } = readSealed(path);
    if (!isDamaged) continue;

    if (value === undefined) {
      lines.push(`${path} and its spare are damaged: restore them from the backup`);
      continue;
    }
    // A full disk must not keep the keeper from starting, and the sound copy stays.
    await writeSealed(path, value).catch(() => undefined);
    lines.push(`${path} or its spare was damaged, and is restored from the other: check the disk`);
  }
  return lines;
}
