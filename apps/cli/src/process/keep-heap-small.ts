import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { knownV8Flags } from "./known-v8-flags.ts";

/**
 * For servers, which create much garbage and keep little. After many writes, V8 enlarges its space for young objects to over
 * 100 MiB, and lets old ones pile up to four times what is in use. With less room it collects more often, at about the same
 * total cost. Call this after loading, because cached code does not fit other flags.
 */
export function keepHeapSmall(): void {
  setFlag("--heap-growing-percent=50");
  // Objects of a batch would be taken for long-lived ones.
  setFlag("--no-allocation-site-pretenuring");
  // V8 collects young objects when their buffers reach a multiple of this size. Otherwise frames would cause full collections.
  setFlag("--scavenger-max-new-space-capacity-mb=2");
  // On a busy machine, a collection would wait for helper threads that are not running.
  setFlag("--no-parallel-scavenge");
  stopYoungGrowth();
  // V8 resets this flag whenever it sets up a thread.
  process.on("worker", (worker) => worker.once("online", stopYoungGrowth));
}

export function stopYoungGrowth(): void {
  setFlag("--semi-space-growth-factor=1");
}

/** The space for young objects that the process was started with is meant for its main thread only. */
export function keepThreadsSmall(): void {
  setFlag("--min-semi-space-size=0");
}

function setFlag(flag: string): void {
  for (const known of knownV8Flags([flag])) setFlagsFromString(known);
}
