/**
 * The *head* of a column is the first part of its order, seen from one end. Most queries want only a few rows, and
 * finding the head takes about one comparison for each slot, which is a small part of a whole sort. Core; no I/O.
 *
 * A sample of the keys gives a *last key*, and the head has all slots up to and with that key. So the head is exactly one
 * end of the whole order, and a search that needs more rows can go on there.
 */
import type { Json } from "../query.ts";
import { ITEMS_PER_STEP, sortedPlaces, type Compare, type Work } from "./sorted-places.ts";

export interface ColumnHead {
  /** The number of slots that the column had. The head knows no later ones. */
  readonly slotCount: number;
  readonly lastKey: Json;
  /** Its slots, rising like the column's order, also if it is reversed. */
  readonly order: Int32Array;
}

interface HeadOptions extends Pick<ColumnHead, "slotCount"> {
  /** Whether the head has the greatest keys, and not the lowest. */
  readonly isReversed: boolean;
  readonly compareKeys: Compare<Json>;
  readonly compareSlots: Compare<number>;
}

/** A head has about this part of the slots. */
export const HEAD_PART: number = 1 / 64;
/** A larger head, as many equal keys make it, takes longer to sort than the whole column. */
const HEAD_PART_MAX = 1 / 16;
const SAMPLE_COUNT = 512;

/** Takes the key of each slot. Returns undefined if the head would be too large. */
export function* headOf(keys: readonly Json[], options: HeadOptions): Work<ColumnHead | undefined> {
  const { isReversed, slotCount, compareKeys, compareSlots } = options;
  const compare: Compare<Json> = isReversed ? (a, b) => compareKeys(b, a) : compareKeys;
  const sample = Array.from({ length: SAMPLE_COUNT }, (_, at) => Math.floor((at * slotCount) / SAMPLE_COUNT));
  sample.sort((a, b) => compare(keys[a]!, keys[b]!));
  const lastKey = keys[sample[SAMPLE_COUNT * HEAD_PART]!]!;

  const slots: number[] = [];
  const collect = (from: number, to: number): void => {
    for (let slot = from; slot < to; slot++) if (compare(keys[slot]!, lastKey) <= 0) slots.push(slot);
  };
  for (let from = 0; from < slotCount; from += ITEMS_PER_STEP) {
    const to = Math.min(slotCount, from + ITEMS_PER_STEP);
    collect(from, to);
    if (slots.length > slotCount * HEAD_PART_MAX) return undefined;
    yield to - from;
  }

  const places = yield* sortedPlaces(slots, compareSlots);
  return { slotCount, lastKey, order: places.map((place) => slots[place]!) };
}
