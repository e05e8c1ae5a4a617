/**
 * The messages between a keeper and the child process that does all work on its backup. The work is in a process of its
 * own because the backup's disk may hang, and that must not block the keeper.
 *
 * The keeper sends a `Call`, and the child answers it with a "result" `Report`. Copying a database takes further steps,
 * because the keeper may have it open and write to it:
 *
 *   child:  "hold"       asks for a copy
 *   keeper: `copyFiles`  has the child copy the files, and keeps their pages as they are meanwhile
 *   keeper: `endHold`    says that the copy is complete, or why it has failed
 */
import type { BackupFolder } from "@lattice/keeper";
import { LatticeError, reasonOf, type ErrorCode, type Reason } from "@lattice/model";
import type { copyLmdbFiles } from "@lattice/storage";
import type { BackupClaim, ClaimedBackup } from "./claim-backup.ts";

/**
 * The child offers the methods of a backup, and a few of its own. It lacks `isStalled` and `isBehind`, because only
 * the keeper can tell whether the child hangs, and what it has missed.
 */
export interface BackupCalls extends Omit<BackupFolder, "isStalled" | "isBehind" | "check"> {
  /**
   * Locks the backup, and gives it the keys. It must succeed before any other call. A repetition changes nothing while
   * that backup is in place.
   */
  open(claim: BackupClaim): Promise<Omit<ClaimedBackup, "lock">>;
  /**
   * Unlocks the backup. `isKept` is false if the keeper has failed to start, and the keys that `open` has added are
   * then removed.
   */
  release(isKept: boolean): Promise<void>;
  /** This is `BackupFolder.check` without its signal, which cannot be sent to another process. */
  check(id: string): Promise<string[]>;
  copyFiles: typeof copyLmdbFiles;
  /** Ends the child's wait after a "hold" with the same `to`. Without a `failure`, the copy is complete. */
  endHold(to: string, failure: Failure | undefined): Promise<void>;
}

export type CallName = keyof BackupCalls;

export interface Call {
  /** The result repeats this number. */
  readonly id: number;
  readonly name: CallName;
  readonly args: unknown[];
}

export type Report =
  /** The child is still working, so its disk does not hang. */
  | { readonly kind: "progress" }
  /** The child needs a copy of the database `from` at the path `to`. */
  | { readonly kind: "hold"; readonly from: string; readonly to: string }
  | { readonly kind: "result"; readonly id: number; readonly value?: unknown; readonly failure?: Failure };

/** An error as it is sent: the arguments of `new LatticeError`. The error itself would lose its code on the way. */
export type Failure = readonly [code: ErrorCode, reason: Reason];

export function failureOf(error: unknown): Failure {
  return [LatticeError.from(error).code, reasonOf(error)];
}
