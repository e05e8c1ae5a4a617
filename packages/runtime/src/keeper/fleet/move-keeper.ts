/**
 * The public calls that move a keeper between the directory of one process and the *engines* that several processes
 * share: PostgreSQL and a bucket. docs/run/keeper-fleet.md has the steps.
 *
 * Both load their implementation only when they are called, so that other programs do not load the drivers for those
 * servers.
 */
import { diskError, type TeamProblem } from "@lattice/keeper";
import { checkArguments } from "@lattice/model";
import { ENGINE_RULES, type ImportOptions, type MoveOptions } from "./fleet-options.ts";

export interface MovedKeeper {
  /** How many teams have arrived whole. A keeper holds a person's account like a team, so accounts count too. */
  readonly teamCount: number;
  /** The teams that are missing or incomplete, and why. */
  readonly problems: readonly TeamProblem[];
  /** Whether the copy may lack the keeper's latest writes: it was made from a backup, or while processes ran. */
  readonly isBackup: boolean;
  /** What the operator should know about the keys and the database. */
  readonly warnings: readonly string[];
}

/**
 * Copies a stopped keeper, or a *generation* of its backup (one of its dated copies), into the engines. A repetition
 * copies only what has changed. After the import of a backup, no process starts until the keeper itself is imported,
 * because the backup lacks its last writes. Nor does one start after an import with `problems`. `isFinal` waives both,
 * for a keeper that is lost or cannot be repaired. `unchangedCount` says how many teams an earlier import had copied
 * already. After an import of the keeper itself without problems, no keeper starts in `source` without the engines.
 */
export async function importKeeper(
  source: string,
  options: ImportOptions,
): Promise<MovedKeeper & { readonly unchangedCount: number }> {
  checkArguments(
    "importKeeper",
    [source, options],
    [
      "the source: string",
      {
        ...ENGINE_RULES,
        dataDirectory: "string",
        signal: "signal?",
        undoTokenKey: "string?",
        isFinal: "boolean?",
      },
    ],
  );
  const { importTeams } = await import("./move-teams.ts");
  return await importTeams(source, options).catch((error: unknown) => Promise.reject(diskError(error)));
}

/**
 * Writes a directory on which one process can start. If processes run meanwhile, it lacks their later writes, and
 * `isBackup` is set. Otherwise the keeper has moved, and no process starts on the database again, unless the export has
 * problems.
 */
export async function exportKeeper(target: string, options: MoveOptions): Promise<MovedKeeper> {
  checkArguments(
    "exportKeeper",
    [target, options],
    ["the target: string", { ...ENGINE_RULES, dataDirectory: "string", signal: "signal?" }],
  );
  const { exportTeams } = await import("./move-teams.ts");
  return await exportTeams(target, options).catch((error: unknown) =>
    Promise.reject(diskError(error, target)),
  );
}
