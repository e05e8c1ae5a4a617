/** The messages between a keeper and the process that works on its backup. */
import type { BackupFolder } from "@lattice/keeper";
import { LatticeError, reasonOf, type ErrorCode, type Reason } from "@lattice/model";
import type { copyLmdbFiles } from "@lattice/storage";
import type { KeeperKeys } from "../keeper-keys.ts";

export interface BackupCalls extends Omit<BackupFolder, "isStalled" | "check"> {
  /** Locks the backup, and gives it the keys. It must succeed before any other call. */
  open(from: string, to: string, keys: KeeperKeys): Promise<void>;
  /** Without `isKept`, it removes the keys that `open` has added. */
  release(isKept: boolean): Promise<void>;
  check(id: string): Promise<string[]>;
  /** These two answer a `hold`. */
  copyFiles: typeof copyLmdbFiles;
  endHold(to: string, failure: Failure | undefined): Promise<void>;
}

export type CallName = keyof BackupCalls;

export interface Call {
  readonly id: number;
  readonly name: CallName;
  readonly args: unknown[];
}

export type Report =
  | { readonly kind: "progress" }
  /** Asks the keeper to keep the pages of a database as they are, and to have it copied meanwhile. */
  | { readonly kind: "hold"; readonly from: string; readonly to: string }
  | { readonly kind: "result"; readonly id: number; readonly value?: unknown; readonly failure?: Failure };

export type Failure = readonly [ErrorCode, Reason];

export function failureOf(error: unknown): Failure {
  return [LatticeError.from(error).code, reasonOf(error)];
}
