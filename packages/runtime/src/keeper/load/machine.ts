/** Reads the limits of this process, and how much of them it uses. */
import { totalmem } from "node:os";
import { constants, performance, PerformanceObserver, type PerformanceEntry } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { openStoresMax } from "./descriptors.ts";
import { HEAP_COST, MEMORY_COST, storesWithin } from "./memory.ts";

export interface Room {
  /** The tightest one. */
  readonly limit: "memory" | "heap" | "descriptors";
  /** With the open ones. */
  readonly storeCount: number;
}

export interface Machine {
  room(openCount: number): Room;
  /** The share of the time since the last call in which the thread was busy. */
  threadShare(): number;
  /** Returns a function that stops it. */
  watch(): () => void;
}

/** The rest is for bursts, and in the heap also for garbage. */
const MEMORY_SHARE = 0.9;
const HEAP_SHARE = 0.7;

export class ThisMachine implements Machine {
  readonly #memoryBytes = MEMORY_SHARE * Math.min(totalmem(), process.constrainedMemory() || Infinity);
  readonly #heapBytes = HEAP_SHARE * getHeapStatistics().heap_size_limit;
  readonly #byDescriptors = openStoresMax();
  #openCount = 0;
  #live = { heapBytes: 0, bufferBytes: 0, openCount: 0 };
  #thread = performance.eventLoopUtilization();

  room(openCount: number): Room {
    this.#openCount = openCount;
    const { heapBytes, bufferBytes, ...live } = this.#live;
    const bytes = (heapBytes * MEMORY_COST.storeBytes) / HEAP_COST.storeBytes + bufferBytes;
    const rooms: Room[] = [
      { limit: "memory", storeCount: storesWithin(this.#memoryBytes, MEMORY_COST, { ...live, bytes }) },
      { limit: "heap", storeCount: storesWithin(this.#heapBytes, HEAP_COST, { ...live, bytes: heapBytes }) },
      { limit: "descriptors", storeCount: this.#byDescriptors },
    ];
    return rooms.sort((a, b) => a.storeCount - b.storeCount)[0]!;
  }

  threadShare(): number {
    const before = this.#thread;
    this.#thread = performance.eventLoopUtilization();
    return performance.eventLoopUtilization(this.#thread, before).utilization || 0;
  }

  /** Resident memory would be no measure: it has garbage and mapped files in it, and hardly falls when teams close. */
  watch(): () => void {
    const observer = new PerformanceObserver((list) => {
      if (!list.getEntries().some(isFullCollection)) return;
      const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
      this.#live = { heapBytes, bufferBytes, openCount: this.#openCount };
    });
    observer.observe({ entryTypes: ["gc"] });
    return () => observer.disconnect();
  }
}

function isFullCollection(entry: PerformanceEntry): boolean {
  return (entry as { detail?: { kind?: number } }).detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}
