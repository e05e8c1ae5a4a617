import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import type { System } from "../system.ts";
import { bootId } from "./boot-id.ts";
import { networkDiskOf, rename, renameInBackground, sync, syncInBackground } from "./disks.ts";
import { createSocket, isSocket, socketAddress } from "./named-pipe.ts";
import { exposureOf, makePrivateDirectory, openPrivate } from "./privacy.ts";
import { quote } from "./quote.ts";
import { callWindows, checked, errorName, handleOf } from "./win32.ts";

/** Nobody else can read or write a locked byte. So it lies far beyond the end of any file: these are its low and high 32 bits. */
const LOCKED_BYTE = [0, 0x7fffffff, 1, 0];
const RANGE = "(intptr_t file, uint32_t low, uint32_t high, uint32_t bytesLow, uint32_t bytesHigh)";
const CTRL_C_EVENT = 0;

export const windows: System = {
  // The roaming profile would copy a node's identity to other machines.
  dataHome: ({ LOCALAPPDATA: home = "" }) => (isAbsolute(home) ? home : join(homedir(), "AppData", "Local")),
  bootId,
  processStart: () => undefined,
  descriptorLimit: () => undefined,
  errorName,
  quote,

  makePrivateDirectory,
  openPrivate,
  exposureOf,

  sync,
  syncInBackground,
  // Many disks ignore the request to write through their cache, but not the one to empty it.
  writesThrough: false,
  rename,
  renameInBackground,
  replacesOpenFiles: false,
  networkDiskOf,

  lockFile,
  lockLmdb(fd) {
    // A lock belongs to its handle, which cannot take it twice.
    callWindows("kernel32.dll", `int UnlockFile${RANGE}`, handleOf(fd), ...LOCKED_BYTE);
    return lockFile(fd);
  },
  prepareLmdbLock: () => {},

  socketPathBytesMax: Infinity,
  shortPath: (path) => ({ path, [Symbol.dispose]: () => {} }),
  createSocket,
  isSocket,
  socketAddress,
  guardsLocalNetwork: false,

  onSignal(name, handler) {
    // Nothing can send SIGTERM here. Ctrl-Break is the other request to stop.
    const own = name === "SIGTERM" ? "SIGBREAK" : name;
    process.on(own, handler);
    return () => void process.off(own, handler);
  },
  interrupt() {
    callWindows(
      "kernel32.dll",
      "int GenerateConsoleCtrlEvent(uint32_t event, uint32_t group)",
      CTRL_C_EVENT,
      0,
    );
  },
  endBySignal: () => {},

  canMap: () => true,
  unshareMap: () => {},
  mapLargeBlocks: () => {},
  returnFreeMemory: () => {},
};

function lockFile(fd: number): boolean {
  const handle = handleOf(fd);
  try {
    checked("the file cannot be locked", () =>
      callWindows("kernel32.dll", `int LockFile${RANGE}`, handle, ...LOCKED_BYTE),
    );
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EBUSY") return false;
    throw error;
  }
}
