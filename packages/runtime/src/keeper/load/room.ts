/**
 * Calculates how many stores a keeper can have open within the memory, the heap and the file descriptors of its
 * process. The keeper asks before it opens a team or a store, and closes idle teams or refuses if there is no room.
 * Pure.
 *
 * An open team takes resources of its own, so all counts include one extra store for each team. The calculation assumes
 * small stores, unless the last measurement shows that the open ones take more.
 */
import { openStoresMax } from "./descriptors.ts";

export interface Room {
  /** The limit that allows the fewest stores. */
  readonly limit: "memory" | "heap" | "descriptors";
  /** How many stores fit, including those that are open. */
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
  /** The memory outside the heap that V8 knows of, such as buffers. */
  readonly bufferBytes: number;
  /** How many stores were open. */
  readonly openCount: number;
}

interface Cost {
  /** What a keeper without open stores takes. */
  readonly baseBytes: number;
  /** What a small store takes, with its share of a connection. `pnpm bench online` measures it. */
  readonly storeBytes: number;
  /** The share of the limit that may be planned. The rest is for bursts and garbage. */
  readonly usableShare: number;
}

/** The base includes the two child processes that serve the connections of browsers. */
const MEMORY: Cost = { baseBytes: 300e6, storeBytes: 300e3, usableShare: 0.9 };
const HEAP: Cost = { baseBytes: 45e6, storeBytes: 100e3, usableShare: 0.75 };
/** Each byte of live heap takes about this much memory, because of garbage and native objects. */
const RESIDENT_FACTOR = 2;
/** V8's limit includes up to this much for young objects, where no team can stay. */
const YOUNG_BYTES_MAX = 192 << 20;
/**
 * This is enough for one team with the most stores allowed. A keeper with too little memory still tries to serve one
 * such team. The minimum applies only to the estimates for memory, and not to the exact limit of descriptors.
 */
const STORE_COUNT_MIN = 65;

export function roomWithin(limits: ProcessLimits, { heapBytes, bufferBytes, openCount }: Use): Room {
  // The resident memory is estimated from the heap. The system's own figure includes garbage and mapped files.
  const residentBytes = MEMORY.baseBytes + RESIDENT_FACTOR * (heapBytes - HEAP.baseBytes) + bufferBytes;
  const inMemory = storesWithin(MEMORY, {
    limitBytes: limits.memoryBytes,
    usedBytes: residentBytes,
    openCount,
  });

  // Subtracting the maximum would leave nothing of a small heap, so at least a third counts.
  const oldSpaceBytes = Math.max(limits.heapBytes - YOUNG_BYTES_MAX, limits.heapBytes / 3);
  const inHeap = storesWithin(HEAP, { limitBytes: oldSpaceBytes, usedBytes: heapBytes, openCount });

  const rooms: Room[] = [
    { limit: "memory", storeCount: inMemory },
    { limit: "heap", storeCount: inHeap },
    { limit: "descriptors", storeCount: openStoresMax(limits.descriptorCount) },
  ];
  const [tightest] = rooms.sort((a, b) => a.storeCount - b.storeCount);
  return tightest!;
}

function storesWithin(
  { baseBytes, storeBytes, usableShare }: Cost,
  { limitBytes, usedBytes, openCount }: { limitBytes: number; usedBytes: number; openCount: number },
): number {
  const usableBytes = usableShare * limitBytes;
  const ifAllAreSmall = (usableBytes - baseBytes) / storeBytes;
  // If the measured use is above the limit, the count of open stores is scaled down to fit. Otherwise small stores can
  // fill the rest.
  const byMeasurement =
    usedBytes > usableBytes
      ? (openCount * usableBytes) / usedBytes
      : openCount + (usableBytes - usedBytes) / storeBytes;
  return Math.floor(Math.max(STORE_COUNT_MIN, Math.min(ifAllAreSmall, byMeasurement)));
}
