/**
 * Checks all files of a keeper, or of its backup, for damage and losses. An operator runs this, for example before a
 * restore.
 *
 * If a keeper runs in the directory, it is asked to do the check itself, and then also begins to repair its teams.
 * Otherwise the files are read here. That repairs only the keeper's own small files, such as its keys.
 */
import { statSync } from "node:fs";
import { join, relative, sep } from "node:path";
import {
  diskError,
  findDamage,
  findLostTerms,
  findMissing,
  readRecords,
  type TeamProblem,
  type TeamRecord,
} from "@lattice/keeper";
import { LatticeError, systemErrorName } from "@lattice/model";
import type { ClaimedDirectory } from "@lattice/storage";
import { KEEPER_IDENTITY_FILE } from "../data-directory.ts";
import { isOfFleet } from "./fleet/fleet-options.ts";
import { reachKeeper } from "./keeper-control.ts";
import { KEYS_FILE, lockKeeperDirectory } from "./keeper-files.ts";
import { problemOfKeeper, verifyOwnFiles } from "./own-files.ts";

/** Resolves with the problems that it has found. The `team` of a problem is empty if it concerns the whole keeper. */
export async function verifyKeeper(dataDirectory: string): Promise<TeamProblem[]> {
  return await verifyDirectory(dataDirectory).catch((error: unknown) =>
    Promise.reject(diskError(error, dataDirectory)),
  );
}

async function verifyDirectory(dataDirectory: string): Promise<TeamProblem[]> {
  // Any of these is enough, because damage may have taken the others.
  const isOfKeeper = [KEEPER_IDENTITY_FILE, KEYS_FILE, "teams"].some((name) =>
    statSync(join(dataDirectory, name), { throwIfNoEntry: false }),
  );
  if (!isOfKeeper)
    throw new LatticeError(
      "failed-precondition",
      `no keeper has run in ${dataDirectory}: choose its directory, or that of a backup`,
    );

  try {
    return await reachKeeper(dataDirectory).verify();
  } catch (error) {
    const isStopped = LatticeError.from(error).code === "unavailable";
    // A keeper of several processes has its teams in a database, so only a running process can check them.
    if (!isStopped || isOfFleet(dataDirectory)) throw error;
  }

  const lock = lockUnlessReadOnly(dataDirectory);
  // Otherwise releasing the lock would remove a key that the check has restored.
  lock?.keep();
  try {
    return await verifyFiles(dataDirectory);
  } finally {
    lock?.release();
  }
}

/** The lock keeps a keeper from starting while its files are read and repaired. None can start on a read-only disk. */
function lockUnlessReadOnly(directory: string): ClaimedDirectory | undefined {
  try {
    return lockKeeperDirectory(directory);
  } catch (error) {
    if (systemErrorName(LatticeError.from(error).cause) === "EROFS") return undefined;
    throw error;
  }
}

async function verifyFiles(directory: string): Promise<TeamProblem[]> {
  const problems = [...findLostTerms(directory).map(problemOfKeeper), ...(await verifyOwnFiles(directory))];

  const teamsFolder = join(directory, "teams");
  // `withFiles` checks the files that members have uploaded too, and not only the databases.
  for (const { path, text } of await findDamage(teamsFolder, { withFiles: true })) {
    // A team's folder has its id as its name.
    const [team] = relative(teamsFolder, path).split(sep);
    problems.push({ team: team!, text });
  }

  // A team's *record* is what the keeper knows of it while it is closed. `verifyOwnFiles` has reported those that are
  // unusable.
  const records = readRecords(directory, () => undefined);
  for (const { id: team } of records)
    for (const text of await findMissing(join(teamsFolder, team))) problems.push({ team, text });

  for (const record of records) {
    const text = problemNotedIn(record);
    if (text !== undefined) problems.push({ team: record.id, text });
  }
  return problems;
}

/** A team's record shows two problems that no check of its files can find. */
function problemNotedIn({ damagedMs, isChecked }: TeamRecord): string | undefined {
  if (damagedMs !== undefined) return "it was damaged, and waits for its members to send what is lost";
  // `isChecked` is set once a keeper has opened the team's logs and added checksums. Until then, damage cannot be
  // found.
  if (isChecked !== true)
    return "it is from release 0.3, and has no checksums: start the keeper, and verify again";
  return undefined;
}
