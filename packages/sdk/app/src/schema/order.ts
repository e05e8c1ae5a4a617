/**
 * Orders rows by fractional indexing: a move writes only the moved row, with a rank between those of its new neighbours.
 *
 * A rank is a fraction in base 36, so it sorts as a text. That of a new row begins with the time. Each has a random end,
 * so two people who drop rows into the same gap leave room between them.
 */
import { LatticeError } from "@lattice/model";
import type { StandardSchemaV1 } from "@standard-schema/spec";

export interface OrderField extends StandardSchemaV1<string | undefined, string> {
  readonly "~lattice": "order";
}

/** Without a final zero, there is room between any two. */
const RANK = /^[\da-z]*[1-9a-z]$/;
const DIGIT_CHARS = 9;
const BASE = 36 ** DIGIT_CHARS;
/** That of the rows from before the table had the field. They come first. */
export const MISSING_RANK = "001";

let lastMs = 0;

/**
 * A field to sort by, for drag and drop. A new row goes last, and `between` moves one. It never shows in `$conflicts`.
 *
 * @example
 * ```ts
 * import { between } from "@lattice/app";
 *
 * // The table has the field `rank: order()`. This moves its second row to the top.
 * const { tasks } = team.tables;
 * const [first, second] = await tasks.list({ orderBy: "rank" });
 * if (first && second) await tasks.update(second.id, { rank: between(undefined, first.rank) });
 * ```
 */
export function order(): OrderField {
  const validate = (value: unknown = nextRank()): StandardSchemaV1.Result<string> =>
    isRank(value) ? { value } : { issues: [{ message: "expected the result of between()" }] };
  return { "~lattice": "order", "~standard": { version: 1, vendor: "lattice", validate } };
}

/** Returns a rank between those of two rows. At an end of the list, pass undefined. If `below` is not greater, the result follows `above`. */
export function between(above: string | undefined, below: string | undefined): string {
  if ([above, below].some((rank) => rank !== undefined && !isRank(rank)))
    throw new LatticeError(
      "invalid-argument",
      "between() takes two values of an order() field, such as above?.rank",
    );
  const low = above ?? "";
  if (below !== undefined) return (low < below ? inGap(low, below) : low) + randomEnd();
  // A row from a clock that is ahead has a later rank than a new one.
  const next = nextRank();
  return next > low ? next : inGap(low, undefined) + randomEnd();
}

/** The result stays in the gap with any end. Small steps at the ends of the list keep ranks short. */
function inGap(above: string, below: string | undefined): string {
  for (let rank = "", bound = below; ;) {
    const low = digitOf(above, rank.length);
    const high = bound === undefined ? BASE : digitOf(bound, rank.length);
    const digit = above === "" ? high - 1 : below === undefined ? low + 1 : Math.floor((low + high) / 2);
    if (high - low > 1) return rank + textOf(digit);
    rank += textOf(low);
    if (high > low) bound = undefined;
  }
}

function nextRank(): string {
  lastMs = Math.max(Date.now(), lastMs + 1);
  return textOf(lastMs) + randomEnd();
}

function isRank(value: unknown): value is string {
  return typeof value === "string" && RANK.test(value);
}

function digitOf(rank: string, at: number): number {
  return parseInt(rank.slice(at, at + DIGIT_CHARS).padEnd(DIGIT_CHARS, "0"), 36);
}

function textOf(digit: number): string {
  return digit.toString(36).padStart(DIGIT_CHARS, "0");
}

function randomEnd(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(4)), (byte) => (1 + (byte % 35)).toString(36)).join(
    "",
  );
}
