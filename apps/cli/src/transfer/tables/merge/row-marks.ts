/**
 * Lets `--delete-others` know which rows an export showed, although their lines are gone. Times cannot tell, because a
 * row that was written offline arrives after the export with an earlier time.
 *
 * A *mark* is a hash of a row's id, followed by a hash of its content. Each line has the marks of a few rows from all
 * over the table, so the remaining lines usually name the deleted ones. If most lines are deleted, some marks are lost.
 * For that case each line also has the *sum* of all marks, by exclusive or, which gives the sum of the lost ones.
 */
import type { StoredRow } from "../row-lines.ts";
import { hashOf, type Provenance } from "./base.ts";

const MARKS_PER_LINE = 4;
/** The characters in each half of a mark. */
const HALF_LENGTH = 6;
const MARK_BYTES = 9;

export function markOf(row: StoredRow): string {
  // `$kinds` is left out, because it also depends on other rows.
  const names = Object.keys(row).filter((name) => name !== "$kinds");
  const content = names.toSorted().map((name) => [name, row[name]!]);
  return hashOf(row["id"]!, HALF_LENGTH) + hashOf(content, HALF_LENGTH);
}

/** Takes the marks of all rows, and returns a function that gives the share of the line with an index. */
export function spreadMarks(all: readonly string[]): (index: number) => Omit<Provenance, "origin"> {
  const sum = sumOf(all);
  const count = Math.min(MARKS_PER_LINE, all.length);
  const offsets = Array.from({ length: count }, (_, at) => Math.floor((at * all.length) / count));
  return (index) => ({ marks: offsets.map((offset) => all[(index + offset) % all.length]!), sum });
}

/** The rows that a file lacks, by their ids. */
export interface LackingRows {
  /** The export showed them as they are now, so somebody has deleted their lines. */
  readonly shown: string[];
  /** The export showed them with other values. */
  readonly changed: string[];
  /** The export did not have them. */
  readonly added: string[];
  /** Their marks are lost, and do not add up. So each may be any of the above. */
  readonly uncertain: string[];
}

/** Collects the marks of a file's lines. */
export class ExportMarks {
  readonly #marks = new Set<string>();
  /** There are several if the file joins lines of different exports. */
  readonly #sums = new Set<string>();

  add({ marks, sum }: Provenance): void {
    for (const mark of marks) this.#marks.add(mark);
    this.#sums.add(sum);
  }

  classify(rows: readonly StoredRow[]): LackingRows {
    const idHashes = new Set(this.#marks.values().map((mark) => mark.slice(0, HALF_LENGTH)));
    const {
      shown = [],
      changed = [],
      unmarked = [],
    } = Object.groupBy(rows, (row) => {
      const mark = markOf(row);
      if (this.#marks.has(mark)) return "shown";
      return idHashes.has(mark.slice(0, HALF_LENGTH)) ? "changed" : "unmarked";
    });
    // Rows that were added after the export are usually the youngest, so the oldest ones should give the lost sum.
    const byAge = unmarked.toSorted((a, b) => createdMsOf(a) - createdMsOf(b));
    const lostCount = this.#lostCount(byAge);
    if (lostCount === undefined)
      return { shown: idsOf(shown), changed: idsOf(changed), added: [], uncertain: idsOf(unmarked) };
    return {
      shown: idsOf([...shown, ...byAge.slice(0, lostCount)]),
      changed: idsOf(changed),
      added: idsOf(byAge.slice(lostCount)),
      uncertain: [],
    };
  }

  /** Returns how many of the first rows complete the sum of the export, or undefined if no number does. */
  #lostCount(rows: readonly StoredRow[]): number | undefined {
    let sum = sumOf(this.#marks);
    for (const [count, row] of rows.entries()) {
      if (this.#sums.has(sum)) return count;
      sum = sumOf([sum, markOf(row)]);
    }
    return this.#sums.has(sum) ? rows.length : undefined;
  }
}

function createdMsOf(row: StoredRow): number {
  return Date.parse(row["$created"] as string);
}

function idsOf(rows: readonly StoredRow[]): string[] {
  return rows.map((row) => row["id"] as string);
}

function sumOf(marks: Iterable<string>): string {
  const sum = Buffer.alloc(MARK_BYTES);
  for (const mark of marks)
    for (const [at, byte] of Buffer.from(mark, "base64url").entries()) sum[at]! ^= byte;
  return sum.toString("base64url");
}
