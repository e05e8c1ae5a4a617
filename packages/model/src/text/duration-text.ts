import { DAY_MS, HOUR_MS, MINUTE_MS } from "../time-units.ts";
import { counted } from "./counted.ts";

const UNITS = [
  ["year", 365 * DAY_MS],
  ["day", DAY_MS],
  ["hour", HOUR_MS],
  ["minute", MINUTE_MS],
  ["second", 1_000],
] as const;

/** Formats a duration for people, in at most two units: "1 hour 20 minutes". Ignores the sign. */
export function durationText(ms: number): string {
  const span = Math.abs(ms);
  const first = UNITS.findIndex(([, unitMs]) => span >= unitMs);
  if (first < 0) return "less than a second";
  const smallest = UNITS[first + 1] ?? UNITS[first]!;
  // Rounding first prevents results such as "59 minutes 60 seconds".
  let left = Math.round(span / smallest[1]) * smallest[1];
  const parts: string[] = [];
  for (const [name, unitMs] of UNITS) {
    const count = Math.floor(left / unitMs);
    left -= count * unitMs;
    if (count > 0) parts.push(counted(count, name));
  }
  return parts.slice(0, 2).join(" ");
}
