/**
 * Finds out whether the schema of a field declares times, such as `z.iso.datetime()` or `v.isoTimestamp()`.
 *
 * A Standard Schema can only validate. So this gives it a time, and the same text with another letter for the "T". A
 * schema for times answers the two differently, even if it has a fallback, or refuses that time for a further reason,
 * such as being in the past. Any other schema answers alike.
 */
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { validate } from "./validate.ts";

const DAY = "2030-01-08";
/** A schema can demand one precision. */
const CLOCKS = ["12:00", "12:00:00", ...Array.from({ length: 9 }, (_, at) => `12:00:00.0${"0".repeat(at)}`)];
const ZONES = ["Z", "+02:00"];

/** It is also true for an array of times. */
export function holdsTimes(schema: StandardSchemaV1): boolean {
  // An answer may quote the text, in upper or lower case.
  const answerTo = (value: unknown): string =>
    JSON.stringify(validate(schema, value)).toUpperCase().replaceAll(`${DAY}Q`, `${DAY}T`);
  const tellsApart = (clock: string): boolean => {
    const time = `${DAY}T${clock}`;
    const other = `${DAY}Q${clock}`;
    return answerTo(time) !== answerTo(other) || answerTo([time]) !== answerTo([other]);
  };
  return CLOCKS.some((clock) => ZONES.some((zone) => tellsApart(clock + zone)));
}
