import { parseDurationMs } from "./duration.ts";
import { UsageError } from "../errors.ts";

const DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?)(Z|[+-]\d\d:\d\d)?)?$/;

/** Parses a time in the past: a duration before now, or a date. A date without a zone is in local time. */
export function parseMomentMs(text: string, nowMs: number): number {
  const ms = /^\d+[smhdw]$/.test(text) ? nowMs - parseDurationMs(text) : dateMs(text);
  if (Number.isNaN(ms))
    throw new UsageError(
      `"${text}" is not a time; write 2026-03-14, 2026-03-14T09:30, or 2h for two hours ago`,
    );
  if (ms > nowMs) throw new UsageError(`"${text}" is in the future; give a time in the past`);
  // The API reads 0 as no time.
  return Math.max(1, ms);
}

function dateMs(text: string): number {
  const [, day, time = "00:00", zone = ""] = DATE.exec(text) ?? [];
  // `Date` would turn February 31 into a day in March.
  const isDay = day !== undefined && new Date(day).toJSON()?.startsWith(day);
  return isDay ? Date.parse(`${day}T${time}${zone}`) : Number.NaN;
}
