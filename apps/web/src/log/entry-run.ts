/**
 * The loaded end of a log.
 *
 * Invariants
 *  1. Entries are unique and in log order, even if they arrive late.
 */
import { compareBytes } from "@lattice/model/internal/bytes";
import type { LogEntry } from "./log-messages.ts";

/** Maximum number of loaded entries. The oldest are dropped first. */
export const RUN_COUNT_MAX = 20_000;

/** A cursor starts with the entry's place in the log. Its rest differs between reads. */
const PLACE_BYTES = 48;

export function withEntries(run: readonly LogEntry[], added: readonly LogEntry[]): readonly LogEntry[] {
  const [first] = added;
  if (first === undefined) return run;
  const last = run.at(-1);
  const isBehind = last === undefined || compareEntries(last, first) < 0;
  const all = isBehind && isOrdered(added) ? [...run, ...added] : merged(run, added);
  return all.length > RUN_COUNT_MAX ? all.slice(-RUN_COUNT_MAX) : all;
}

function isOrdered(entries: readonly LogEntry[]): boolean {
  return entries.every((entry, at) => at === 0 || compareEntries(entries[at - 1]!, entry) < 0);
}

function merged(run: readonly LogEntry[], added: readonly LogEntry[]): readonly LogEntry[] {
  const sorted = [...run, ...added].sort(compareEntries);
  return sorted.filter((entry, at) => at === 0 || compareEntries(entry, sorted[at - 1]!) !== 0);
}

function compareEntries(a: LogEntry, b: LogEntry): number {
  const order = compareBytes(a.cursor.subarray(0, PLACE_BYTES), b.cursor.subarray(0, PLACE_BYTES));
  return order === 0 ? compareBytes(a.hash, b.hash) : order;
}
