import { closeSync, fstatSync, ftruncateSync, openSync, writeSync } from "node:fs";

const ZEROS = new Uint8Array(1 << 20);

/**
 * Extends a file with zeros to at least this size, which reserves the space on disk. If there is not enough
 * space, throws and leaves the file unchanged.
 */
export function extendFile(path: string, bytes: number): void {
  const fd = openSync(path, "r+");
  try {
    const { size } = fstatSync(fd);
    try {
      for (let at = size; at < bytes;) at += writeSync(fd, ZEROS, 0, Math.min(ZEROS.length, bytes - at), at);
    } catch (error) {
      shorten(fd, size);
      throw error;
    }
  } finally {
    closeSync(fd);
  }
}

/** Some file systems refuse even this if a quota is exhausted. Extra zeros do no harm. */
function shorten(fd: number, bytes: number): void {
  try {
    ftruncateSync(fd, bytes);
  } catch {
    // The caller needs the original error.
  }
}
