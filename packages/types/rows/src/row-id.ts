/** Ids for new rows. Core; no I/O. */

const DIGITS = "0123456789abcdefghjkmnpqrstvwxyz";
const TIME_DIGIT_COUNT = 9;
const RANDOM_DIGIT_COUNT = 13;

/** Returns 22 letters and digits that sort by time. `random` needs 13 bytes or more. */
export function newRowId(nowMs: number, random: Uint8Array): string {
  let id = "";
  for (let rest = Math.floor(nowMs); id.length < TIME_DIGIT_COUNT; rest = Math.floor(rest / DIGITS.length))
    id = DIGITS[rest % DIGITS.length] + id;
  for (let at = 0; at < RANDOM_DIGIT_COUNT; at++) id += DIGITS[random[at]! % DIGITS.length];
  return id;
}
