/**
 * Checks a database file before LMDB opens it. LMDB's binding crashes the process if LMDB refuses a file
 * (SIGSEGV) or if a mapped page is missing (SIGBUS). So this finds such problems first, and reports them as
 * errors.
 */
import {
  closeSync,
  fstatSync,
  ftruncateSync,
  openSync,
  statfsSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import { isOutOfRoom, LatticeError } from "@lattice/model";
import { system } from "@lattice/system";
import { makeDirectory } from "../durable-files.ts";
import { readMetas, UNWRITTEN_BYTES_MAX } from "./pages/meta-pages.ts";

/** LMDB maps its lock file. If the disk has no space for one of its pages, a write to it crashes the process. */
const LOCK_BYTES = 16 << 10;
/** Btrfs, ZFS and bcachefs use copy-on-write, so they need space even to change an existing page. */
const COPYING_DISKS = new Set([0x9123683e, 0x2fc12fc1, 0xca451a4e]);
/** The size of a new file with empty tables. */
const NEW_FILE_BYTES = 512 << 10;

/** Returns whether the file is new. */
export function prepareFile(path: string): boolean {
  makeDirectory(dirname(path));
  const found = statSync(path, { throwIfNoEntry: false });
  if (found && !found.isFile()) throw notOurs("failed-precondition", path, "is not a file");
  const isNew = !found || found.size === 0;
  if (isNew) makeFile(path);
  else checkFile(path);
  prepareLock(`${path}-lock`);
  if (!hasRoomToOpen(path))
    throw notOurs("disk-full", path, "cannot be opened: the disk is full; free some space");
  return isNew;
}

/** Creates an empty file that only its owner can read. LMDB would let others read it. */
function makeFile(path: string): void {
  const { bavail, bsize } = statfsSync(dirname(path));
  if (bavail * bsize < NEW_FILE_BYTES)
    throw notOurs("disk-full", path, "cannot be created: the disk is full; free some space");
  closeSync(system.openPrivate(path, "a"));
}

function checkFile(path: string): void {
  // LMDB needs write access too.
  const fd = openSync(path, "r+");
  try {
    const [newest] = readMetas(fd) ?? [];
    if (!newest) throw notOurs("corrupt", path, "is not a database of Lattice, or its start is damaged");
    const expected = (newest.lastPage + 1) * newest.pageBytes;
    const { size } = fstatSync(fd);
    if (size < expected - UNWRITTEN_BYTES_MAX) {
      throw notOurs("corrupt", path, `is incomplete: it has ${size} of ${expected} bytes`);
    }
    // If LMDB reads one of these zero pages, it reports an error instead of crashing.
    if (size < expected) ftruncateSync(fd, expected);
  } finally {
    closeSync(fd);
  }
}

function prepareLock(path: string): void {
  const fd = system.openPrivate(path, "a+");
  try {
    const missing = LOCK_BYTES - fstatSync(fd).size;
    if (missing > 0) writeSync(fd, Buffer.alloc(missing));
  } finally {
    closeSync(fd);
  }
}

/** Whether there is space for writes to LMDB's mapped lock file, which would otherwise crash the process. */
export function hasRoomToOpen(path: string): boolean {
  if (!COPYING_DISKS.has(statfsSync(dirname(path)).type)) return true;
  const probe = `${path}-room`;
  try {
    writeFileSync(probe, Buffer.alloc(4 * LOCK_BYTES), { mode: 0o600 });
    return true;
  } catch (error) {
    if (isOutOfRoom(error)) return false;
    throw error;
  } finally {
    rmSync(probe, { force: true });
  }
}

function notOurs(
  code: "failed-precondition" | "corrupt" | "disk-full",
  path: string,
  what: string,
): LatticeError {
  return new LatticeError(code, `${path} ${what}`, { details: { file: path } });
}
