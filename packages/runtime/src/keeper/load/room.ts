/** How many stores a keeper can have open within the limits of its process. A team counts as one store more. Pure. */
import { openStoresMax } from "./descriptors.ts";

export interface Room {
  /** The tightest one. */
  readonly limit: "memory" | "heap" | "descriptors";
  /** With the open ones. */
  readonly storeCount: number;
}

export interface ProcessLimits {
  readonly memoryBytes: number;
  readonly heapBytes: number;
  readonly descriptorCount: number;
}

/** What was in use after a full garbage collection. */
export interface Use {
  readonly heapBytes: number;
  readonly bufferBytes: number;
  readonly openCount: number;
}

interface Cost {
  readonly baseBytes: number;
  /** For a small store, with its share of a connection; see `pnpm bench online`. */
  readonly storeBytes: number;
  /** The rest of the limit is for bursts and garbage. */
  readonly share: number;
}

/** The base includes the two processes for pages. */
const MEMORY: Cost = { baseBytes: 300e6, storeBytes: 300e3, share: 0.9 };
const HEAP: Cost = { baseBytes: 45e6, storeBytes: 100e3, share: 0.75 };
/** Garbage and native objects take about as much as the live heap. */
const RESIDENT_FACTOR = 2;
/** V8's limit includes up to this much for young objects, where no team can stay. */
const YOUNG_BYTES_MAX = 192 << 20;
/** The largest team. A keeper with too little memory still tries to serve it. */
const STORE_COUNT_MIN = 65;

/** Stores count as small, unless `use` shows that the open ones take more. */
export function roomWithin(limits: ProcessLimits, { heapBytes, bufferBytes, openCount }: Use): Room {
  const within = ({ baseBytes, storeBytes, share }: Cost, bytes: { limit: number; used: number }): number => {
    const usable = share * bytes.limit;
    const { used } = bytes;
    const measured = used > usable ? (openCount * usable) / used : openCount + (usable - used) / storeBytes;
    return Math.floor(Math.max(STORE_COUNT_MIN, Math.min((usable - baseBytes) / storeBytes, measured)));
  };
  const residentBytes = MEMORY.baseBytes + RESIDENT_FACTOR * (heapBytes - HEAP.baseBytes) + bufferBytes;
  const oldBytes = Math.max(limits.heapBytes - YOUNG_BYTES_MAX, limits.heapBytes / 3);
  const rooms: Room[] = [
    { limit: "memory", storeCount: within(MEMORY, { limit: limits.memoryBytes, used: residentBytes }) },
    { limit: "heap", storeCount: within(HEAP, { limit: oldBytes, used: heapBytes }) },
    { limit: "descriptors", storeCount: openStoresMax(limits.descriptorCount) },
  ];
  return rooms.sort((a, b) => a.storeCount - b.storeCount)[0]!;
}
