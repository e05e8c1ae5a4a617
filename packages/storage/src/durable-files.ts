/** Durable file operations: once they return, a crash cannot undo them. Only the owner can read the results. */
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { LatticeError } from "@lattice/model";

/** Writes a new file and renames it, so that there is always a complete one, old or new. */
export function replaceFile(path: string, content: string | Uint8Array): void {
  const aside = `${path}.new`;
  rmSync(aside, { force: true });
  try {
    writeFileSync(aside, content, { mode: 0o600, flush: true });
    renameDurably(aside, path);
  } catch (error) {
    rmSync(aside, { force: true });
    throw error;
  }
}

/** Renames a file or directory. The new name is durable when this returns. */
export function renameDurably(from: string, to: string): void {
  renameSync(from, to);
  syncDirectory(dirname(to));
}

/**
 * Creates a directory with its parents, and returns those that it created, lowest last. Node's recursive mode
 * is not used, because it never returns below some directories, such as /proc. Everything that keeps data
 * starts here, so this refuses Windows, which has other locks and cannot sync a directory.
 */
export function makeDirectory(path: string): string[] {
  if (process.platform === "win32")
    throw new LatticeError(
      "failed-precondition",
      "Lattice does not run on Windows: use WSL 2 (wsl --install), and run this program there",
    );
  const above = dirname(path);
  const made = above !== path && !existsSync(above) ? makeDirectory(above) : [];
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    if (isDirectory(path)) return made;
    removeEmpty(made);
    throw error;
  }
  syncParent(above);
  return [...made, path];
}

/** False also if the path cannot be examined. */
function isDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}

/** Removes directories that `makeDirectory` has created, except those with content. */
export function removeEmpty(made: readonly string[]): void {
  try {
    for (const path of made.toReversed()) rmdirSync(path);
  } catch {
    // The directory has content, and so do its parents.
  }
}

/** Ignores missing permission to open the directory, which is not needed to write in it. */
function syncParent(path: string): void {
  try {
    syncDirectory(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EACCES") throw error;
  }
}

/** Makes earlier changes to the entries of a directory durable. */
export function syncDirectory(path: string): void {
  syncFile(path);
}

/** Makes earlier writes to a file durable, whichever process made them. */
export function syncFile(path: string): void {
  const fd = openSync(path, "r");
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
