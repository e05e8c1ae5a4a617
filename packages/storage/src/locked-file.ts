import { closeSync, fstatSync, statSync } from "node:fs";
import { system } from "@lattice/system";

/**
 * Opens and locks a file, and creates it if necessary. Returns undefined if it is already locked. Closing the
 * descriptor releases the lock.
 */
export function openLocked(path: string): number | undefined {
  for (;;) {
    const fd = system.openPrivate(path, "update");
    let isKept = false;
    try {
      if (!system.lockFile(fd)) return undefined;
      // The last owner may have removed the file after it was opened here. The next process would then lock a
      // new file with the same name.
      isKept = isAt(path, fd);
      if (isKept) return fd;
    } finally {
      if (!isKept) closeSync(fd);
    }
  }
}

/** Whether the path leads to the open file. */
export function isAt(path: string, fd: number): boolean {
  const own = fstatSync(fd, { bigint: true });
  const found = statSync(path, { bigint: true, throwIfNoEntry: false });
  // Both are in one directory. Some versions of Node for Windows would report two devices.
  return own.ino === found?.ino;
}
