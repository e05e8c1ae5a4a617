import { ITEM_OVERHEAD_BYTES } from "./limits.ts";

/** Groups items into portions of at most `bytesMax`. A larger item is a portion of its own. */
export function* portions<T>(
  items: Iterable<T>,
  bytesOf: (item: T) => number,
  bytesMax: number,
): Generator<T[]> {
  let portion: T[] = [];
  let bytes = 0;
  for (const item of items) {
    const more = ITEM_OVERHEAD_BYTES + bytesOf(item);
    if (portion.length > 0 && bytes + more > bytesMax) {
      yield portion;
      portion = [];
      bytes = 0;
    }
    portion.push(item);
    bytes += more;
  }
  if (portion.length > 0) yield portion;
}
