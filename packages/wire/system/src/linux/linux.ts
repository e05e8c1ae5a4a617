import { readFileSync } from "node:fs";
import { posix } from "../posix/posix.ts";
import type { System } from "../system.ts";
import { canMap, mapLargeBlocks, returnFreeMemory, unshareMap } from "./memory.ts";
import { networkDiskOf } from "./network-disk.ts";

export const linux: System = {
  ...posix,
  bootId: () => readProc("sys/kernel/random/boot_id")?.trim(),
  processStart(pid) {
    const stat = readProc(`${pid}/stat`);
    // Counts from the last bracket, because the second field is the command's name, which may contain anything.
    return stat?.slice(stat.lastIndexOf(")") + 2).split(" ")[19];
  },
  descriptorLimit() {
    const limits = readProc("self/limits");
    // Node raises the soft limit to the hard one when it starts.
    return limits === undefined ? undefined : Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
  },
  networkDiskOf,
  canMap,
  unshareMap,
  mapLargeBlocks,
  returnFreeMemory,
};

function readProc(name: string): string | undefined {
  try {
    return readFileSync(`/proc/${name}`, "utf8");
  } catch {
    // A sandbox may lack /proc, and a process may have ended.
    return undefined;
  }
}
