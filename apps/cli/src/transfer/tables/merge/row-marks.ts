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

function sumOf(marks: Iterable<string>): string {
  const sum = Buffer.alloc(MARK_BYTES);
  for (const mark of marks)
    for (const [at, byte] of Buffer.from(mark, "base64url").entries()) sum[at]! ^= byte;
  return sum.toString("base64url");
}
