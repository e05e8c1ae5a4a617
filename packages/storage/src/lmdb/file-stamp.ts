/**
 * Tells whether an LMDB file is still at its path, as its storage has last written it. The inode shows a file that was deleted,
 * moved or replaced. A copy over the file keeps the inode, but changes the two meta pages, which name the last transaction.
 *
 * The time of the last change only saves reading those pages. It decides nothing, because `touch`, `chmod` and a backup with hard
 * links change it too.
 */
import { statSync } from "node:fs";
import { crc32 } from "@lattice/model";
import { readStart } from "./copy-files.ts";

/** Plain data, so that it can go to another thread. */
export interface FileStamp {
  readonly inode: bigint;
  readonly bytes: bigint;
  /** Undefined if the meta pages could not be read. */
  readonly startChecksum: number | undefined;
  /** The file was found intact with this time of its last change. */
  changedNs: bigint;
}

export function takeStamp(path: string): FileStamp {
  const { ino, size, ctimeNs } = statSync(path, { bigint: true });
  return { inode: ino, bytes: size, startChecksum: tryChecksum(path), changedNs: ctimeNs };
}

function tryChecksum(path: string): number | undefined {
  try {
    return crc32(readStart(path));
  } catch {
    // The process may have no descriptor left, which must not fail the write that has just succeeded.
    return undefined;
  }
}

export function matchesStamp(path: string, stamp: FileStamp): boolean {
  const found = statSync(path, { bigint: true, throwIfNoEntry: false });
  // The file grows without a transaction when space is reserved.
  if (found?.ino !== stamp.inode || found.size < stamp.bytes) return false;
  if (found.ctimeNs === stamp.changedNs || stamp.startChecksum === undefined) return true;
  if (crc32(readStart(path)) !== stamp.startChecksum) return false;
  stamp.changedNs = found.ctimeNs;
  return true;
}
