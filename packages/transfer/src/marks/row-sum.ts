/**
 * Says whether the rows that a file lacks are as its export has shown them, although their lines are gone. Times cannot
 * tell, because a row that was written offline arrives after the export with an earlier time.
 *
 * Each line has a *share* for its own row, and the sum of the shares of all rows, by exclusive or.
 */
import type { Row } from "../row.ts";

/** Something that identifies a row, and the row's share. */
export type Share = readonly [string | number, bigint];

export class RowSum {
  readonly #sum: bigint;
  readonly #shareOf: (row: Row) => Share;
  readonly #shares = new Map<Share[0], bigint>();

  constructor(sum: bigint, shareOf: (row: Row) => Share) {
    this.#sum = sum;
    this.#shareOf = shareOf;
  }

  /** Takes the share of a line. A copied line counts once. */
  add([row, share]: Share): void {
    this.#shares.set(row, share);
  }

  isCompletedBy(rows: readonly Row[]): boolean {
    // A line that has been given another id still has its row's share, which the row as it is now replaces.
    const shares = new Map([...this.#shares, ...rows.map(this.#shareOf)]);
    return shares.values().reduce((sum, share) => sum ^ share, 0n) === this.#sum;
  }
}
