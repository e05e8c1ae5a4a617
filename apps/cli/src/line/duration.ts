import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";
import { UsageError } from "../errors.ts";

const UNIT_MS: Readonly<Record<string, number>> = {
  s: 1_000,
  m: MINUTE_MS,
  h: HOUR_MS,
  d: DAY_MS,
  w: 604_800_000,
  y: 365 * DAY_MS,
};

const DIGITS_MAX = 6;

/** Parses a duration such as 90s, 30m, 12h, 7d or 2w. */
export function parseDurationMs(text: string): number {
  const match = /^(\d+)([smhdwy])$/.exec(text);
  if (match !== null && match[1]!.length > DIGITS_MAX)
    throw new UsageError(`"${text}" has over ${DIGITS_MAX} digits; use a larger unit: s, m, h, d or w`);
  const ms = match === null ? 0 : Number(match[1]) * UNIT_MS[match[2]!]!;
  if (match !== null && ms === 0) throw new UsageError(`"${text}" is too short; the shortest duration is 1s`);
  if (ms === 0) throw new UsageError(`"${text}" is not a duration; write 90s, 30m, 12h, 7d or 2w`);
  return ms;
}
