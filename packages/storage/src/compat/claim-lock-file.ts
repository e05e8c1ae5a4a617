/**
 * For release 0.1, which takes no lock of the operating system. It owns a directory by creating the lock file, and
 * takes over that file if it cannot see the process in it. Without that release, writing the file would be enough.
 */
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeSync } from "node:fs";
import { isOpenElsewhere } from "../lmdb/storage-lock.ts";
import { isSurelyAlive, readOwner } from "../lock-owner.ts";

interface Claim {
  readonly mine: string;
  /** An owner that is known not to have this directory, even if it still runs. */
  readonly former: string;
  readonly databases: readonly string[];
}

/** Writes `mine` into the lock file. Returns false if release 0.1 owns the directory. */
export function claimLockFile(path: string, { mine, former, databases }: Claim): boolean {
  // The lock file does not reveal an owner in another container.
  if (databases.some(isOpenElsewhere)) return false;
  for (let attempt = 1; ; attempt++) {
    create(path, mine);
    const owner = readWrittenOwner(path);
    if (owner === mine) return true;
    if (attempt === 3 || (owner !== undefined && owner !== former && isSurelyAlive(owner))) return false;
    if (owner !== undefined) discard(path, owner);
  }
}

function create(path: string, text: string): void {
  try {
    const file = openSync(path, "wx", 0o600);
    try {
      writeSync(file, text);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
}

/** Renames the file before it checks the owner, because another program may have replaced it. */
function discard(path: string, owner: string): void {
  const aside = `${path}.${process.pid}`;
  try {
    renameSync(path, aside);
    if (readFileSync(aside, "utf8") !== owner) renameSync(aside, path);
    else rmSync(aside);
  } catch (error) {
    // Another program may have removed it first.
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}

/** A program creates the file before it writes it, so an empty one is read again after a pause. */
function readWrittenOwner(path: string): string | undefined {
  const pause = new Int32Array(new SharedArrayBuffer(4));
  let owner = readOwner(path);
  for (let looks = 1; owner === "" && looks < EMPTY_LOOKS; looks++) {
    Atomics.wait(pause, 0, 0, EMPTY_PAUSE_MS);
    owner = readOwner(path);
  }
  return owner;
}

const EMPTY_LOOKS = 10;
const EMPTY_PAUSE_MS = 5;
