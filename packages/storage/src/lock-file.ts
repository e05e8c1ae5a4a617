/**
 * Ensures that one process owns a data directory. The owner locks a second file beside the lock file
 * (`lattice.lock.held`).
 *
 * The lock file itself has the owner's process id and start time. It is only for people and for errors. If the second
 * file is not locked, the process that it names has ended, or owns the original of a copied directory.
 */
import { closeSync, rmSync, writeFileSync } from "node:fs";
import { LatticeError, reason, type Reason } from "@lattice/model";
import { isAlive, ownerText, pidOf, readOwner } from "./lock-owner.ts";
import { isAt, openLocked } from "./locked-file.ts";

export const SHARE_OR_CLOSE = "use what it has opened, or close that first";

export interface LockFile {
  /** False once another directory is at the path, which may have an owner of its own. */
  isInPlace(): boolean;
  /** Releases the directory. Can be called twice. */
  release(): void;
}

export interface LockOptions {
  /** The lock file. */
  readonly path: string;
  readonly directory: string;
  /** Advice for users who find the directory in use. */
  readonly whatToDo: Reason;
}

/** Throws `in-use` if the directory has an owner. Replaces the lock file of a process that has ended, and a copied one. */
export function acquireLock(options: LockOptions): LockFile {
  const { path } = options;
  const held = `${path}.held`;
  let fd = openLocked(held);
  if (fd === undefined) throw inUse(options, readOwner(path));
  const isInPlace = (): boolean => fd !== undefined && isAt(held, fd);
  const release = (): void => {
    if (fd === undefined) return;
    // This must precede the unlock, so that it cannot remove the files of the next owner.
    if (isInPlace()) {
      rmSync(path, { force: true });
      rmSync(held, { force: true });
    }
    closeSync(fd);
    fd = undefined;
  };
  try {
    // The old file may belong to another user, or be a link.
    rmSync(path, { force: true });
    writeFileSync(path, ownerText(process.pid), { flag: "wx", mode: 0o600 });
    return { isInPlace, release };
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
