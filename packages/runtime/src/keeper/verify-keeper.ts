/** Checks the directory of a keeper, or a backup. */
import { existsSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { findDamage, findMissing, readRecords, type TeamProblem } from "@lattice/keeper";
import { LatticeError } from "@lattice/model";
import { KEEPER_IDENTITY_FILE } from "../data-directory.ts";
import { isOfFleet } from "./fleet/fleet-options.ts";
import { reachKeeper } from "./keeper-control.ts";
import { KEYS_FILE, lockKeeperDirectory } from "./keeper-files.ts";
import { verifyOwnFiles } from "./own-files.ts";

/** A keeper that runs there does it itself, and begins the repairs. The `team` of a problem is empty if it concerns all. */
export async function verifyKeeper(dataDirectory: string): Promise<TeamProblem[]> {
  if (![KEEPER_IDENTITY_FILE, KEYS_FILE, "teams"].some((name) => existsSync(join(dataDirectory, name))))
    throw new LatticeError(
      "failed-precondition",
      `no keeper has run in ${dataDirectory}: choose its directory, or that of a backup`,
    );
  try {
    return await reachKeeper(dataDirectory).verify();
  } catch (error) {
    if (LatticeError.from(error).code !== "unavailable" || isOfFleet(dataDirectory)) throw error;
  }
  const lock = lockKeeperDirectory(dataDirectory);
  lock.keep();
  try {
    return await verifyFiles(dataDirectory);
  } finally {
    lock.release();
  }
}

async function verifyFiles(directory: string): Promise<TeamProblem[]> {
  const problems = await verifyOwnFiles(directory);
  const teams = join(directory, "teams");
  for (const { path, text } of await findDamage(teams, { withFiles: true }))
    problems.push({ team: relative(teams, path).split(sep)[0]!, text });
  const records = readRecords(directory, () => undefined);
  for (const { id: team } of records)
    problems.push(...(await findMissing(join(teams, team))).map((text) => ({ team, text })));
  for (const { id: team, damagedMs, isChecked } of records)
    if (damagedMs !== undefined)
      problems.push({ team, text: "it was damaged, and waits for its members to send what is lost" });
    else if (isChecked !== true)
      problems.push({
        team,
        text: "it is from release 0.3, and has no checksums: start the keeper, and verify again",
      });
  return problems;
}
