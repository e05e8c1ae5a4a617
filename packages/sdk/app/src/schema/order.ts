/**
 * Orders rows by fractional indexing: a move writes only the moved row, with a rank between those of its new
 * neighbours.
 *
 * A *rank* is the part of a fraction in base 36 after the point, so it sorts as a text. The rank of a new row begins
 * with the time, so it goes last without a look at other rows. Each rank has a random end, so two people who drop rows
 * into the same gap get different ranks, with room between them.
 *
 * The arithmetic takes nine characters at a time, and calls them one *digit*. A time in milliseconds fits into one
 * digit.
 */
import { LatticeError } from "@lattice/model";
import { RANK } from "@lattice/rows/client";
import type { StandardSchemaV1 } from "@standard-schema/spec";

/** The result of {@link order}. In a row, the field is a text to sort by. A new row may leave it out. */
export interface OrderField extends StandardSchemaV1<string | undefined, string> {
  readonly "~lattice": "order";
}

const RADIX = 36;
const DIGIT_CHARS = 9;
/** The number of values of one digit. It is below 2 ** 53, so the arithmetic is exact. */
const BASE = RADIX ** DIGIT_CHARS;
const RANDOM_CHARS = 4;
/** The fraction zero. It is not a valid rank, and sorts before all of them. */
const START_OF_LIST = "";
/**
 * The rank that counts for the rows from before the table had the field. It sorts before the time of any new row, so
 * they come first, and it leaves room to move a row above them.
 */
export const MISSING_RANK = "001";

/** The time in this program's last new rank. It always grows, so rows from the same millisecond keep their order. */
let lastMs = 0;

/**
 * Describes a field to sort by, for drag and drop. A new row goes last, and `moveRow` moves a row. If two members
 * move the same row at once, one move wins, and `$conflicts` does not list the other.
 */
export function order(): OrderField {
  // A new row has no value, so the default of the parameter gives it a new rank.
  const validate = (value: unknown = nextRank()): StandardSchemaV1.Result<string> =>
    isRank(value) ? { value } : { issues: [{ message: "expected the result of between()" }] };
  return { "~lattice": "order", "~standard": { version: 1, vendor: "lattice", validate } };
}

/**
 * Returns a value for an {@link order} field that sorts between those of two rows, which may come in either order.
 * Without `above` the result is lower than `below`, and without `below` it is higher than `above`. If both are equal,
 * it warns, and the result comes directly after them. To move a row, prefer `moveRow`, which also handles that case
 * and the ends of a descending list.
 *
 * @example
 * ```ts
 * import { between } from "@lattice/app";
 *
 * // The table has the field `rank: order()`. This adds a row at its top.
 * const { tasks } = team.tables;
 * const [first] = await tasks.list({ orderBy: "rank", limit: 1 });
 * await tasks.insert({ title: "Buy milk", rank: between(undefined, first?.rank) });
 * ```
 */
export function between(above: string | undefined, below: string | undefined): string {
  if ([above, below].some((rank) => rank !== undefined && !isRank(rank)))
    throw new LatticeError(
      "invalid-argument",
      "between() takes two values of an order() field, such as above?.rank",
    );

  const low = above ?? START_OF_LIST;
  if (below === undefined) return rankAtEnd(low);
  if (low < below) return prefixBetween(low, below) + randomEnd();
  if (low > below) return prefixBetween(below, low) + randomEnd();
  // oxlint-disable-next-line no-console
  console.warn("Lattice: nothing fits between two rows with the same rank: use moveRow(), which makes room");
  return low + randomEnd();
}

/** A row that moves to the end gets a rank like a new row, if that sorts after `last`. */
function rankAtEnd(last: string): string {
  const next = nextRank();
  if (next > last) return next;
  // The last row is from a clock that is ahead of this one.
  return prefixBetween(last, undefined) + randomEnd();
}

/**
 * Returns a text that lies between two ranks, whatever is appended to it. It copies the digits of `above` up to the
 * first position that has a free digit before `below`.
 */
function prefixBetween(above: string, below: string | undefined): string {
  let prefix = "";
  let upperBound = below;
  for (;;) {
    const low = digitAt(above, prefix.length);
    const high = upperBound === undefined ? BASE : digitAt(upperBound, prefix.length);
    const hasFreeDigit = high - low > 1;
    if (hasFreeDigit) {
      // At the start or the end of the list, the digit next to the neighbour's leaves the most room for further moves
      // there, which keeps ranks short. Between two rows, the middle does.
      if (above === START_OF_LIST) return prefix + textOf(high - 1);
      if (below === undefined) return prefix + textOf(low + 1);
      return prefix + textOf(Math.floor((low + high) / 2));
    }

    prefix += textOf(low);
    // The prefix now sorts before `below`, so its further digits may be anything.
    if (high > low) upperBound = undefined;
  }
}

function nextRank(): string {
  lastMs = Math.max(Date.now(), lastMs + 1);
  return textOf(lastMs) + randomEnd();
}

function isRank(value: unknown): value is string {
  return typeof value === "string" && RANK.test(value);
}

/** Returns the digit that starts at the character `at`. Like any fraction, a rank continues with zeros. */
function digitAt(rank: string, at: number): number {
  return parseInt(rank.slice(at, at + DIGIT_CHARS).padEnd(DIGIT_CHARS, "0"), RADIX);
}

function textOf(digit: number): string {
  return digit.toString(RADIX).padStart(DIGIT_CHARS, "0");
}

/** Its characters are never zeros, so it is a valid end of a rank. */
function randomEnd(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(RANDOM_CHARS));
  return Array.from(bytes, (byte) => (1 + (byte % (RADIX - 1))).toString(RADIX)).join("");
}
