/** Checks the files of a keeper that no team's check reads, and mends them from their spares. */
import { join } from "node:path";
import { readRecords, readSealed, TERMS_FILE, writeSealed, type TeamProblem } from "@lattice/keeper";
import { KEYS_FILE } from "./keeper-files.ts";
import { repairKeys } from "./keeper-keys.ts";

export async function verifyOwnFiles(directory: string): Promise<TeamProblem[]> {
  const lines = [...repairKeys(directory), ...(await repairSealedFiles(directory))];
  const problems = lines.map((text) => ({ team: "", text }));
  readRecords(directory, (team, why) => problems.push({ team, text: `its record is unusable: ${why}` }));
  return problems;
}

/** Returns one line for each that is damaged. */
export async function repairSealedFiles(directory: string): Promise<string[]> {
  const lines = [];
  for (const path of [KEYS_FILE, TERMS_FILE].map((name) => join(directory, name))) {
    const { value, isDamaged } = readSealed(path);
    if (!isDamaged) continue;
    // A full disk must not keep the keeper from starting, and the sound copy stays.
    if (value !== undefined) await writeSealed(path, value).catch(() => undefined);
    lines.push(
      value === undefined
        ? `${path} and its spare are damaged: restore them from the backup`
        : `${path} or its spare was damaged, and is restored from the other: check the disk`,
    );
  }
  return lines;
}
