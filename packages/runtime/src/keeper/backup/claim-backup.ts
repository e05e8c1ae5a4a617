/**
 * Decides whether a directory may serve as a keeper's backup, and prepares it. It runs in the backup's child process.
 *
 * An unmounted disk leaves a path at which writes succeed, but reach no backup. So each backup has an id, which its
 * keeper remembers.
 */
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { diskError, teamNamesIn, teamsIn, writeSealed } from "@lattice/keeper";
import { advice, LatticeError, reason, systemErrorName } from "@lattice/model";
import type { ClaimedDirectory } from "@lattice/storage";
import {
  ADDRESS_FILE,
  BACKUP_ID_FILE,
  lockKeeperDirectory,
  REMEMBERED_BACKUP_FILE,
} from "../keeper-files.ts";
import { backUpKeys, type KeeperKeys } from "../keeper-keys.ts";
import { backupIdIn, completeMsIn, type KnownBackup } from "./remembered-backup.ts";

export interface BackupClaim {
  /** The keeper's directory. */
  readonly from: string;
  /** That of the backup. It has the same layout, and so the same lock. */
  readonly to: string;
  readonly keys: KeeperKeys;
  /** The backup that must be there. Without it, the keeper takes the one that it finds, or begins a new one. */
  readonly known: KnownBackup | undefined;
}

export interface ClaimedBackup extends KnownBackup {
  readonly lock: ClaimedDirectory;
  readonly warnings: string[];
}

/** Throws `not-found` if the known backup is not there, and `conflict` if it has more than the keeper. */
export async function claimBackup(claim: BackupClaim): Promise<ClaimedBackup> {
  const { to, keys, known } = claim;
  assertNotOfKeeper(to);
  if (known !== undefined) assertIsBackup(to, known.id);
  assertNotAhead(claim);

  const lock = lockBackup(to);
  try {
    const warnings = await backUpKeys(to, keys);
    const found = backupIdIn(to);
    const id = found ?? randomUUID();
    if (found === undefined) await writeSealed(join(to, BACKUP_ID_FILE), { id });
    return { id, completeMs: completeMsIn(to), lock, warnings };
  } catch (error) {
    lock.release();
    throw error;
  }
}

export function assertIsBackup(directory: string, id: string): void {
  if (backupIdIn(directory) === id) return;
  throw new LatticeError(
    "not-found",
    reason`${directory} is no longer this keeper's backup: mount its disk again, or ${advice("keeper-new-backup", "back up with isNew")} to begin a new backup there`,
  );
}

function assertNotOfKeeper(directory: string): void {
  if (!existsSync(join(directory, ADDRESS_FILE))) return;
  throw new LatticeError(
    "conflict",
    `${directory} is the data directory of a keeper, and not a backup: check whether the two are swapped, or choose an empty directory`,
  );
}

/** The keeper would replace newer data there with its own. */
function assertNotAhead({ from, to, known }: BackupClaim): void {
  const conflict = (text: string): LatticeError => new LatticeError("conflict", text);
  if (known !== undefined && completeMsIn(to) > known.completeMs)
    throw conflict(
      `${from} is older than its backup, as after the return to a snapshot: copy the backup in ${to} to its place, or delete ${join(from, REMEMBERED_BACKUP_FILE)}* to overwrite that backup`,
    );
  if (known === undefined && !existsSync(teamsIn(from)) && teamNamesIn(teamsIn(to)).length > 0)
    throw conflict(
      `the backup in ${to} has teams, but ${from} has none: mount its disk or restore it, or give a new keeper an empty backup`,
    );
}

/** The lock's own errors advise another data directory. */
function lockBackup(directory: string): ClaimedDirectory {
  try {
    return lockKeeperDirectory(directory);
  } catch (error) {
    const { code, message, cause } = LatticeError.from(error);
    const why = systemErrorName(cause) === undefined ? message : diskError(cause, directory).message;
    throw new LatticeError(code, `the backup is unusable: ${why}`);
  }
}
