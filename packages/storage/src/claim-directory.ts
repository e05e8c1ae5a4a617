/** Claims a directory for one process: creates it if necessary, and locks it. */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { advice, isOutOfRoom, LatticeError, reason, systemErrorName, type Reason } from "@lattice/model";
import { makeDirectory, removeEmpty } from "./durable-files.ts";
import { IGNORE_FILE, ignoreIfEmpty } from "./ignore-file.ts";
import { acquireLock } from "./lock-file.ts";
import { refuseNetworkDisk } from "./mounts/network-disk.ts";

export interface ClaimOptions {
  readonly directory: string;
  /** The name of the lock file. */
  readonly lock: string;
  /** Advice for users who find the directory in use. */
  readonly whatToDo: Reason;
  /** The names of everything that the owner creates in it. A failed start removes them again. */
  readonly contents: readonly string[];
}

/** A directory that this process owns. */
export interface ClaimedDirectory {
  /** False once the directory is gone, or another one is at its path. */
  isInPlace(): boolean;
  /** Keeps everything that the owner has created. */
  keep(): void;
  /** Releases the directory, and removes the owner's files unless `keep` was called. Can be called twice. */
  release(): void;
}

/** Why a directory is unusable, by the system's name for the error. */
const UNUSABLE: Readonly<Record<string, string>> = {
  EEXIST: "it is a file",
  ENOTDIR: "its parent is a file",
  ENOENT: "it cannot be created there",
  EACCES: "no permission to write there",
  EPERM: "no permission to write there",
  EROFS: "the disk is read-only",
  ENAMETOOLONG: "its name is too long",
  ENOLCK: "its file system does not support locks",
};

const NO_ROOM: Readonly<Record<string, string>> = {
  ENOSPC: "the disk is full; free some space",
  EDQUOT: "the disk quota is used up; free some space",
};

/** Another process whose start fails may remove the directory in between. */
const ATTEMPTS = 100;

/** Throws `in-use` or `disk-full`, or `failed-precondition` if the directory is unusable. */
export function claimDirectory(options: ClaimOptions): ClaimedDirectory {
  const { directory } = options;
  for (let attempt = 1; ; attempt++) {
    let made: readonly string[] = [];
    try {
      refuseNetworkDisk(directory);
      made = makeDirectory(directory);
      return claim(options, made);
    } catch (error) {
      removeEmpty(made);
      const code = systemErrorName(error);
      if (attempt === ATTEMPTS || (code !== "ENOENT" && code !== "EEXIST")) {
        const purpose = "data directory";
        throw directoryError(error, {
          directory,
          purpose,
          whatToDo: advice("other-directory", "choose another one"),
        });
      }
    }
  }
}

/** Says why a directory cannot be created or used. Returns a `LatticeError` unchanged. */
export function directoryError(
  error: unknown,
  { directory, purpose, whatToDo }: { directory: string; purpose: string; whatToDo: Reason },
): LatticeError {
  if (error instanceof LatticeError) return error;
  const code = systemErrorName(error) ?? "unknown";
  const flaw = UNUSABLE[code];
  const why = flaw === undefined ? (NO_ROOM[code] ?? `error ${code}`) : reason`${flaw}; ${whatToDo}`;
  return new LatticeError(
    isOutOfRoom(error) ? "disk-full" : "failed-precondition",
    reason`cannot use ${directory} as ${purpose}: ${why}`,
    { cause: error },
  );
}

function claim({ lock, contents, ...options }: ClaimOptions, made: readonly string[]): ClaimedDirectory {
  const { directory } = options;
  const locked = acquireLock({ ...options, path: join(directory, lock) });
  // This must follow the lock, because another owner may have added files before.
  const isLock = (name: string): boolean => name.startsWith(lock);
  const found = new Set(readdirSync(directory).flatMap((name) => (isLock(name) ? [] : stemOf(name))));
  const added = [...contents, IGNORE_FILE].filter((name) => !found.has(stemOf(name)));
  let isKept = false;
  const claimed: ClaimedDirectory = {
    isInPlace: () => locked.isInPlace(),
    keep: () => {
      isKept = true;
    },
    release: () => {
      isKept ||= !locked.isInPlace();
      if (!isKept) for (const name of added) rmSync(join(directory, name), { recursive: true, force: true });
      locked.release();
      if (!isKept) removeEmpty(made);
      isKept = true;
    },
  };
  try {
    ignoreIfEmpty(directory, isLock);
  } catch (error) {
    claimed.release();
    throw error;
  }
  return claimed;
}

/** Returns a name that a database, its lock and its journal have in common. */
function stemOf(name: string): string {
  return name.split(".")[0] || name;
}
