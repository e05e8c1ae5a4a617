/** The parameter `at`, which makes a query read the past. */
import { LatticeError } from "@lattice/model";
import type { Exchange } from "./exchange.ts";

/** A `+` that is not encoded arrives as a space. */
const TIME = /^(\d{4}-\d\d-\d\d)(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+ -]\d\d:\d\d))?$/;

/**
 * Returns the time in milliseconds since 1970, and repeats it in the header `lattice-at`.
 */
export function atOf({ query, response }: Exchange): number | undefined {
  const [text, second] = query.getAll("at");
  if (text === undefined) return undefined;
  const ms = second === undefined ? parseMs(text) : Number.NaN;
  if (Number.isNaN(ms))
    throw new LatticeError(
      "invalid-argument",
      "at must be one time: 2026-03-14T09:30:00Z, a date in UTC, or milliseconds since 1970",
    );
  response.setHeader("lattice-at", new Date(ms).toISOString());
  // The API reads 0 as no time.
  return Math.max(1, ms);
}

function parseMs(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  const [, day] = TIME.exec(text) ?? [];
  // `Date` would turn February 31 into a day in March.
  const isDay = day !== undefined && new Date(day).toJSON()?.startsWith(day);
  return isDay ? Date.parse(text.replace(" ", "+")) : Number.NaN;
}
