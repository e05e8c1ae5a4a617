/**
 * A binary search. Returns the first number from `start` up to `end` for which `isBefore` is false, or `end` if
 * there is none. All numbers for which it is true must come first. `isBefore` is never called with `end`.
 * For example, `partitionPoint(0, sorted.length, (at) => sorted[at]! < value)` is where `value` is, or belongs.
 *
 * The callback makes a search take up to 1.5 times as long as a plain loop, so the hottest searches keep their own.
 */
export function partitionPoint(start: number, end: number, isBefore: (index: number) => boolean): number {
  let low = start;
  let high = end;
  while (low < high) {
    // A shift would overflow for sequence numbers above 2 ** 31.
    const middle = low + Math.floor((high - low) / 2);
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
