/**
 * Checks and repairs the small files of a keeper that belong to no team's data: its keys, the operator's decisions
 * about customers (`TERMS_FILE`), and the records that list its teams. This is a part of verifying a keeper, and its
 * start does some of it too.
 *
 * The JSON files are *sealed*: each has a checksum, and a spare copy beside it. So one sound copy repairs the other.
 */
import { join } from "node:path";
import { readRecords, readSealed, TERMS_FILE, writeSealed, type TeamProblem } from "@lattice/keeper";
import { KEYS_FILE } from "./keeper-files.ts";
import { repairKeys } from "./keeper-keys.ts";

/**
 * Also reports the damage that it has repaired, because the disk may be failing. Throws if the keeper's identity is
 * lost.
 */
export async function verifyOwnFiles(directory: string): Promise<TeamProblem[]> {
  const lines = [...repairKeys(directory), ...(await repairSealedFiles(directory))];
  const problems = lines.map(problemOfKeeper);
  // Only the callback matters here: it gets the records that are unusable.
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
    // A failed write, as on a full disk, must not keep the keeper from starting. The sound copy stays and is used.
    await writeSealed(path, value).catch(() => undefined);
    lines.push(`${path} or its spare was damaged, and is restored from the other: check the disk`);
  }
  return lines;
}
