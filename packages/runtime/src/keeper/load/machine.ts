/**
 * Reads the limits of a keeper's process, and how much of them it uses. `KeeperLoad` decides from this how many stores
 * may be open, and whether the keeper is overloaded. Its tests replace the `Machine`.
 *
 * Memory is measured after each full garbage collection. Resident memory would be a poor measure: it includes garbage
 * and mapped files, and hardly falls when teams close.
 */
import { totalmem } from "node:os";
import { constants, performance, PerformanceObserver, type PerformanceEntry } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { system } from "@lattice/system";
import { roomWithin, type ProcessLimits, type Room, type Use } from "./room.ts";

export interface Machine {
  /**
   * Returns how many stores fit. `openCount` is how many are open now. It is saved with the next measurement of the
   * memory, so that the two figures describe the same moment.
   */
  room(openCount: number): Room;
  /** The share of the time since the last call in which the thread was busy. */
  threadShare(): number;
  /** Starts measuring the memory. Returns a function that stops that. */
  watch(): () => void;
}

export class ThisMachine implements Machine {
  readonly #limits: ProcessLimits = {
    // `constrainedMemory` is the limit of a container, or 0 if none is known.
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
    heapBytes: getHeapStatistics().heap_size_limit,
    // A limit that is unknown restricts nothing.
    descriptorCount: system.descriptorLimit() ?? Infinity,
  };
  #openCount = 0;
  /** Until the first full collection, nothing counts as used. */
  #lastUse: Use = { heapBytes: 0, bufferBytes: 0, openCount: 0 };
  #lastUtilization = performance.eventLoopUtilization();

  room(openCount: number): Room {
    this.#openCount = openCount;
    return roomWithin(this.#limits, this.#lastUse);
  }

  threadShare(): number {
    const before = this.#lastUtilization;
    this.#lastUtilization = performance.eventLoopUtilization();
    // The share is NaN if no time has passed.
    return performance.eventLoopUtilization(this.#lastUtilization, before).utilization || 0;
  }

  watch(): () => void {
    const observer = new PerformanceObserver((list) => {
      if (!list.getEntries().some(isFullCollection)) return;
      const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
      this.#lastUse = { heapBytes, bufferBytes, openCount: this.#openCount };
    });
    observer.observe({ entryTypes: ["gc"] });
    return () => observer.disconnect();
  }
}

function isFullCollection(entry: PerformanceEntry): boolean {
  // Node gives an entry of the type "gc" a `detail`, which the general type does not declare.
  return (entry as { detail?: { kind?: number } }).detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}
