/** Writes many entries, in the same way for every library. */
import type { Host } from "./contestant.ts";
import { makeEntries, type Entry } from "./entries.ts";

export interface Workload {
  readonly count: number;
  /** Writing stops early after this time, so that a slow library does not hold up the run. */
  readonly limitMs: number;
  readonly entriesPerWrite: number;
  readonly writesInFlight: number;
}

/** A library that saves in the background must catch up after this many entries. */
export const FLUSH_EVERY_COUNT = 1000;

export async function writeInBulk(
  host: Host,
  workload: Workload,
): Promise<{ count: number; elapsedMs: number }> {
  const entries = makeEntries(workload.count);
  const start = performance.now();
  let count = 0;
  for (const part of chunks(entries, FLUSH_EVERY_COUNT)) {
    const writes = chunks(part, workload.entriesPerWrite);
    const writer = async (): Promise<void> => {
      for (const write of writes) await host.write(write);
    };
    await Promise.all(Array.from({ length: workload.writesInFlight }, writer));
    await host.flush?.();
    count += part.length;
    if (performance.now() - start > workload.limitMs) break;
  }
  return { count, elapsedMs: performance.now() - start };
}

function* chunks(entries: readonly Entry[], size: number): Generator<Entry[]> {
  for (let at = 0; at < entries.length; at += size) yield entries.slice(at, at + size);
}
