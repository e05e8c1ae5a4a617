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

export function withEntries(run: readonly LogEntry[], added: readonly LogEntry[]): readonly LogEntry[] {
  const [first] = added;
  if (first === undefined) return run;
  const last = run.at(-1);
  const isBehind = last === undefined || compareBytes(last.cursor, first.cursor) < 0;
  const all = isBehind && isOrdered(added) ? [...run, ...added] : merged(run, added);
  return all.length > RUN_COUNT_MAX ? all.slice(-RUN_COUNT_MAX) : all;
}

function isOrdered(entries: readonly LogEntry[]): boolean {
  return entries.every((entry, at) => at === 0 || compareBytes(entries[at - 1]!.cursor, entry.cursor) < 0);
}

function merged(run: readonly LogEntry[], added: readonly LogEntry[]): readonly LogEntry[] {
  const sorted = [...run, ...added].sort((a, b) => compareBytes(a.cursor, b.cursor));
  return sorted.filter((entry, at) => at === 0 || compareBytes(entry.cursor, sorted[at - 1]!.cursor) !== 0);
}
