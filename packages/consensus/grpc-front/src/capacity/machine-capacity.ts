/** How many clients this process can serve. */
import { readFileSync } from "node:fs";
import { getHeapStatistics } from "node:v8";
import { HEAP_BYTES_PER_CALL, HEAP_BYTES_PER_CONNECTION, RESERVED_FILES } from "../limits.ts";

export interface Capacity {
  readonly connections: number;
  readonly calls: number;
}

/** The limit that Node gets on macOS. */
const OPEN_FILES_UNKNOWN = 10_240;

export function machineCapacity(): Capacity {
  return capacityOf({ openFilesMax: openFilesMax(), heapBytes: getHeapStatistics().heap_size_limit });
}

export function capacityOf({
  openFilesMax,
  heapBytes,
}: {
  openFilesMax: number;
  heapBytes: number;
}): Capacity {
  const files = openFilesMax - Math.min(RESERVED_FILES, openFilesMax / 2);
  return {
    connections: Math.floor(Math.min(files, heapBytes / HEAP_BYTES_PER_CONNECTION)),
    calls: Math.floor(heapBytes / HEAP_BYTES_PER_CALL),
  };
}

/** Node raises the soft limit to the hard one when it starts. Only Linux reports it. */
function openFilesMax(): number {
  try {
    const limit = /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1"))?.[1];
    return Number(limit ?? Infinity);
  } catch {
    return OPEN_FILES_UNKNOWN;
  }
}
