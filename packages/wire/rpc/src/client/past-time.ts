/** What callers check before they ask a node about the past. */
import { kindOf } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";

/** Returns whole milliseconds since 1970. Throws `invalid-argument` unless `time` is a valid date or such a number. */
export function pastTimeMs(time: Date | number): number {
  const ms = time instanceof Date || typeof time === "number" ? new Date(time).getTime() : Number.NaN;
  if (Number.isNaN(ms)) {
    const given = time instanceof Date ? "an invalid Date" : kindOf(time);
    throw new LatticeError(
      "invalid-argument",
      `the time must be a Date or milliseconds since 1970, not ${given}`,
    );
  }
  // The API reads 0 as no time.
  return Math.max(1, ms);
}

export function refuseStreamAt(method: string): never {
  const text = `${method} is a stream, and only queries can read the past: call it without a time`;
  throw new LatticeError("invalid-argument", text);
}
