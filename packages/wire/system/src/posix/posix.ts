/** What Linux, macOS and the BSDs have in common. */
import { closeSync, fsyncSync, lstatSync, mkdirSync, openSync, renameSync, statSync } from "node:fs";
import { chmod, open, rename } from "node:fs/promises";
import { shellWord } from "@lattice/model/internal/untrusted-text";
import { nodeFlags } from "../open-flags.ts";
import type { Exposure, System } from "../system.ts";
import { posixBasics } from "./basics.ts";
import { mountedNetworkDisk } from "./bsd-mounts.ts";
import { callC, errorName, lastError } from "./c-library.ts";
import { SOCKET_PATH_BYTES_MAX } from "./short-path.ts";

const LOCK_EX = 2;
const LOCK_NB = 4;
const F_TLOCK = 2;

export const posix: System = {
  ...posixBasics,
  bootId: () => undefined,
  processStart: () => undefined,
  descriptorLimit: () => undefined,
  errorName,
  quote: shellWord,

  makePrivateDirectory: (path) => mkdirSync(path, { mode: 0o700 }),
  openPrivate: (path, flags) => openSync(path, nodeFlags(flags), 0o600),
  exposureOf,

  sync(path) {
    const fd = openSync(path, "r");
    try {
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
  },
  async syncInBackground(path) {
    await using file = await open(path, "r");
    await file.sync();
  },
  writesThrough: true,
  rename: (from, to) => renameSync(from, to),
  renameInBackground: (from, to) => rename(from, to),
  replacesOpenFiles: true,
  networkDiskOf: mountedNetworkDisk,

  lockFile: (fd) => isTaken(callC("int flock(int fd, int operation)", fd, LOCK_EX | LOCK_NB)),
  // Each process that has the database open has a shared lock on this first byte.
  lockLmdb: (fd) => isTaken(callC("int lockf(int fd, int command, long bytes)", fd, F_TLOCK, 1)),
  prepareLmdbLock: () => {},

  socketPathBytesMax: SOCKET_PATH_BYTES_MAX,
  createSocket: (path, listen) => listen(path).then(() => chmod(path, 0o600)),
  isSocket: (path) => lstatSync(path).isSocket(),
  guardsLocalNetwork: false,

  canMap: () => true,
  unshareMap: () => {},
  mapLargeBlocks: () => {},
  returnFreeMemory: () => {},
};

function exposureOf(path: string): Exposure {
  const stats = statSync(path);
  return {
    isPrivate: (stats.mode & 0o077) === 0,
    isWritable: stats.uid !== process.getuid!() || (stats.mode & 0o022) !== 0,
    rights: `mode ${(stats.mode & 0o777).toString(8)}`,
    remedy: `chmod ${stats.isDirectory() ? 700 : 600} ${shellWord(path)}`,
  };
}

function isTaken(result: number | bigint): boolean {
  if (result === 0) return true;
  const error = lastError("the file cannot be locked");
  if (["EAGAIN", "EWOULDBLOCK", "EACCES"].includes(error.code)) return false;
  throw error;
}
