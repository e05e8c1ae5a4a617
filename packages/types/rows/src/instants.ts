/**
 * Lets a query compare ISO times by their instants, whatever their offsets and precisions. Core; no I/O.
 *
 * A node knows no schema. So an app asks for the *instant field* `$instant:at` in place of the field `at`. Every row has
 * it, and nothing stores it. Its value is that of `at`, with each time in one form, which sorts as a text:
 *
 *   at                             $instant:at
 *   2027-01-08T10:15+02:00         2027-01-08T08:15:00
 *   2027-01-08T08:15:00.500Z       2027-01-08T08:15:00.5
 *   2027-01-08                     2027-01-08
 *
 * Other values stay as they are, so a date as the bound of a range means the start of that day in UTC.
 */
import type { Json } from "./query.ts";

const PREFIX = "$instant:";
/** The engine's own parser drops digits beyond the millisecond, and the forms that it takes differ between engines. */
const ISO_TIME =
  /^(\d{4})-?(\d\d)-?(\d\d)[T ](\d\d)(?::?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)?)? ?(?:Z|([+-])(\d\d)(?::?(\d\d))?)?$/i;
const MILLISECONDS_AND_ZONE = ".000Z";

export function instantField(field: string): string {
  return PREFIX + field;
}

/** The reverse of `instantField`. Undefined for any other name. */
export function fieldOfInstant(name: string): string | undefined {
  return name.startsWith(PREFIX) ? name.slice(PREFIX.length) : undefined;
}

/** Whether a value is a date with a time of day. */
export function isTime(value: unknown): value is string {
  return typeof value === "string" && ISO_TIME.test(value);
}

/** Converts a time, or each time in an array. A time without an offset counts as UTC, so that all devices agree. */
export function instantOf<Value extends Json | undefined>(value: Value): Value {
  if (Array.isArray(value)) return value.map(instantOf) as unknown as Value;
  return (typeof value === "string" ? instantOfText(value) : value) as Value;
}

function instantOfText(text: string): string {
  const parts = ISO_TIME.exec(text);
  if (parts === null) return text;
  const numberAt = (at: number): number => Number(parts[at] ?? 0);
  const offsetMinutes = (parts[8] === "-" ? -1 : 1) * (numberAt(9) * 60 + numberAt(10));

  const date = new Date(0);
  date.setUTCFullYear(numberAt(1), numberAt(2) - 1, numberAt(3));
  date.setUTCHours(numberAt(4), numberAt(5) - offsetMinutes, numberAt(6));
  // A year beyond 9999 starts with "+", which would sort before all digits.
  const seconds = date.toISOString().slice(0, -MILLISECONDS_AND_ZONE.length).replace("+", ":");
  const fraction = /^\d*[1-9]/.exec(parts[7] ?? "")?.[0];
  return fraction === undefined ? seconds : `${seconds}.${fraction}`;
}
