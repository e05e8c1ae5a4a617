import { statSync, type Stats } from "node:fs";

/** The times of some file systems are too coarse to show every change, so no answer counts for longer. */
const TRUST_MS = 20;
const UNLESS_GONE = { throwIfNoEntry: false } as const;

/**
 * Tells a busy writer when to check that its files are still at their paths. A `stat` of the written file before each write would
 * slow down each sync, because Linux then gives every write a new time, which has to reach the disk. A `stat` of the directory does
 * not, and shows any file that is added, removed or renamed there.
 */
export class DirectoryWatch {
  readonly #path: string;
  #checked: { readonly found: Stats; readonly atMs: number } | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** Whether the directory is as it was at a recent check. So the system has it in memory, and this does not wait for the disk. */
  isUnchanged(): boolean {
    const checked = this.#checked;
    if (checked === undefined || performance.now() - checked.atMs > TRUST_MS) return false;
    const found = statSync(this.#path, UNLESS_GONE);
    return found?.ino === checked.found.ino && found.ctimeMs === checked.found.ctimeMs;
  }

  /** Notes that the files were in place after the directory was `found` like this. */
  noteChecked(found: Stats | undefined): void {
    this.#checked = found && { found, atMs: performance.now() };
  }
}
