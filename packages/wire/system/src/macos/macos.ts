import { homedir } from "node:os";
import { join } from "node:path";
import { callC } from "../posix/c-library.ts";
import { posix } from "../posix/posix.ts";
import type { System } from "../system.ts";
import { claimSemaphores } from "./semaphores.ts";

const SYSCTL = "int sysctlbyname(const char *name, void *value, void *bytes, void *next, size_t nextBytes)";
/** With its terminating zero. */
const UUID_TEXT_BYTES = 37;

export const macos: System = {
  ...posix,
  dataHome: () => join(homedir(), "Library", "Application Support"),
  bootId() {
    const text = Buffer.alloc(UUID_TEXT_BYTES);
    const size = BigUint64Array.of(BigInt(UUID_TEXT_BYTES));
    if (callC(SYSCTL, "kern.bootsessionuuid", text, size, null, 0) !== 0) return undefined;
    return text.toString("latin1").split("\0")[0] || undefined;
  },
  // `O_DSYNC` only hands the bytes to the disk. Node's `fsync` asks for `F_FULLFSYNC`, which empties the disk's cache.
  writesThrough: false,
  prepareLmdbLock: claimSemaphores,
  guardsLocalNetwork: true,
};
