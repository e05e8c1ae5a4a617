/**
 * Makes the id of a new row. Devices insert rows offline, so an id is mostly random. It starts with the time, so that a
 * table in the order of its ids is roughly in the order of insertion. Core; no I/O.
 *
 *   id  milliseconds, 9 digits ‖ random, 13 digits
 */

/** Crockford's base 32, in lower case. The digits rise in ASCII, so ids sort as their numbers do. */
const DIGITS = "0123456789abcdefghjkmnpqrstvwxyz";
const TIME_DIGIT_COUNT = 9;
const RANDOM_DIGIT_COUNT = 13;

/** Returns 22 letters and digits that sort by time. `random` needs 13 bytes or more. */
export function newRowId(nowMs: number, random: Uint8Array): string {
  let id = "";
  // The time has more than 32 bits, so the loop divides instead of shifting.
  let rest = Math.floor(nowMs);
  while (id.length < TIME_DIGIT_COUNT) {
    id = DIGITS[rest % DIGITS.length] + id;
    rest = Math.floor(rest / DIGITS.length);
  }
  // 256 is a multiple of 32, so all digits are equally likely.
  for (let at = 0; at < RANDOM_DIGIT_COUNT; at++) id += DIGITS[random[at]! % DIGITS.length];
  return id;
}
