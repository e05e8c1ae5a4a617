/** Durable file operations: once they return, a crash cannot undo them. Only the owner can read the results. */
import { closeSync, existsSync, fsyncSync, rmdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { system } from "@lattice/system";

/** Writes a new file and renames it, so that there is always a complete one, old or new. */
export function replaceFile(path: string, content: string | Uint8Array): void {
  const aside = `${path}.new`;
  rmSync(aside, { force: true });
  try {
    writePrivateFile(aside, content);
    renameDurably(aside, path);
  } catch (error) {
    rmSync(aside, { force: true });
    throw error;
  }
}

/** Creates or overwrites a file. Its content is durable when this returns, but not yet its name. */
export function writePrivateFile(path: string, content: string | Uint8Array): void {
  const fd = system.openPrivate(path, "w");
  try {
    writeFileSync(fd, content);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Renames a file or directory. The new name is durable when this returns. */
export function renameDurably(from: string, to: string): void {
  system.rename(from, to);
  system.sync(dirname(to));
}

/**
 * Creates a directory with its parents, and returns those that it created, lowest last. Node's recursive mode
 * is not used, because it never returns below some directories, such as /proc.
 */
export function makeDirectory(path: string): string[] {
  const above = dirname(path);
  const made = above !== path && !existsSync(above) ? makeDirectory(above) : [];
  try {
    system.makePrivateDirectory(path);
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
    system.sync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EACCES") throw error;
  }
}
