/**
 * Ensures that one process owns a data directory. The owner locks a second file beside the lock file
 * (`lattice.lock.held`).
 *
 * The lock file itself has the owner's process id and start time. It is for people and for release 0.1. The second
 * file repeats them. If that one is not locked, the process that it names has ended, or owns the original of a copied directory.
 */
import { closeSync, ftruncateSync, readFileSync, rmSync, writeSync } from "node:fs";
import { LatticeError, reason, type Reason } from "@lattice/model";
import { claimLockFile } from "./compat/claim-lock-file.ts";
import { isAlive, ownerText, pidOf, readOwner } from "./lock-owner.ts";
import { openLocked } from "./locked-file.ts";

export const SHARE_OR_CLOSE = "use what it has opened, or close that first";

export interface LockFile {
  /** Releases the directory. Can be called twice. */
  release(): void;
}

export interface LockOptions {
  /** The lock file. */
  readonly path: string;
  readonly directory: string;
  /** Advice for users who find the directory in use. */
  readonly whatToDo: Reason;
  /** LMDB files that every owner opens. Default: none. */
  readonly databases?: readonly string[];
}

/** Throws `in-use` if the directory has an owner. Replaces the lock file of a process that has ended, and a copied one. */
export function acquireLock(options: LockOptions): LockFile {
  const { path, databases = [] } = options;
  const mine = ownerText(process.pid);
  const held = `${path}.held`;
  let fd = openLocked(held);
  if (fd === undefined) throw inUse(options, readOwner(path));
  let isClaimed = false;
  const release = (): void => {
    if (fd === undefined) return;
    // This must precede the unlock, so that it cannot remove the files of the next owner.
    if (isClaimed && readOwner(path) === mine) rmSync(path, { force: true });
    rmSync(held, { force: true });
    closeSync(fd);
    fd = undefined;
  };
  try {
    const former = readFileSync(fd, "utf8");
    isClaimed = claimLockFile(path, { mine, former, databases });
    if (!isClaimed) throw inUse(options, readOwner(path));
    ftruncateSync(fd, writeSync(fd, mine, 0));
    return { release };
  } catch (error) {
    release();
    throw error;
  }
}

/** Omits the process id of an owner in another container, because it means nothing here. */
function inUse({ directory, whatToDo }: LockOptions, owner: string | undefined): LatticeError {
  const pid = owner !== undefined && isAlive(owner) ? pidOf(owner) : undefined;
  const who = pid === undefined ? "another process, perhaps in another container" : `process ${pid}`;
  const rest =
    pid === `${process.pid}` ? `, which is this program: ${SHARE_OR_CLOSE}` : reason`: ${whatToDo}`;
  return new LatticeError("in-use", reason`${directory} is in use by ${who}${rest}`, {
    details: pid === undefined ? {} : { pid },
  });
}
