/** A stable merge sort in steps. */
import { KEYS_PER_STEP } from "../limits.ts";
import type { Steps } from "../steps.ts";

/** Comparisons that take as long as reading a key. */
const COMPARISONS_PER_KEY = 10;

export function* sortInSteps<T>(items: readonly T[], compare: (a: T, b: T) => number): Steps<T[]> {
  let runs: T[][] = [];
  for (let at = 0; at < items.length; at += KEYS_PER_STEP) {
    if (at > 0) yield;
    runs.push(items.slice(at, at + KEYS_PER_STEP).sort(compare));
  }
  while (runs.length > 1) {
    const longer: T[][] = [];
    for (let at = 0; at < runs.length; at += 2)
      longer.push(yield* merge([runs[at]!, runs[at + 1] ?? []], compare));
    runs = longer;
  }
  return runs[0] ?? [];
}

function* merge<T>([first, second]: [T[], T[]], compare: (a: T, b: T) => number): Steps<T[]> {
  const merged: T[] = [];
  for (let a = 0, b = 0; a < first.length || b < second.length;) {
    if (merged.length % (COMPARISONS_PER_KEY * KEYS_PER_STEP) === 0) yield;
    const isFirst = b === second.length || (a < first.length && compare(first[a]!, second[b]!) <= 0);
    merged.push(isFirst ? first[a++]! : second[b++]!);
  }
  return merged;
}
