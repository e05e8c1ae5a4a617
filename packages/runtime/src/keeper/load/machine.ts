/** Reads the limits of this process, and how much of them it uses. */
import { totalmem } from "node:os";
import { constants, performance, PerformanceObserver, type PerformanceEntry } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { system } from "@lattice/system";
import { roomWithin, type ProcessLimits, type Room, type Use } from "./room.ts";

export interface Machine {
  room(openCount: number): Room;
  /** The share of the time since the last call in which the thread was busy. */
  threadShare(): number;
  /** Returns a function that stops it. */
  watch(): () => void;
}

export class ThisMachine implements Machine {
  readonly #limits: ProcessLimits = {
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
    heapBytes: getHeapStatistics().heap_size_limit,
    descriptorCount: system.descriptorLimit() ?? Infinity,
  };
  #openCount = 0;
  #use: Use = { heapBytes: 0, bufferBytes: 0, openCount: 0 };
  #thread = performance.eventLoopUtilization();

  room(openCount: number): Room {
    this.#openCount = openCount;
    return roomWithin(this.#limits, this.#use);
  }

  threadShare(): number {
    const before = this.#thread;
    this.#thread = performance.eventLoopUtilization();
    return performance.eventLoopUtilization(this.#thread, before).utilization || 0;
  }

  /** Resident memory is a poor measure: it includes garbage and mapped files, and hardly falls when teams close. */
  watch(): () => void {
    const observer = new PerformanceObserver((list) => {
      if (!list.getEntries().some(isFullCollection)) return;
      const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
      this.#use = { heapBytes, bufferBytes, openCount: this.#openCount };
    });
    observer.observe({ entryTypes: ["gc"] });
    return () => observer.disconnect();
  }
}

function isFullCollection(entry: PerformanceEntry): boolean {
  return (entry as { detail?: { kind?: number } }).detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}
