/** Splits the keys of a range into pages of results, limited in number and size. */
import type { Register } from "./registers/read-registers.ts";
import { compareBytes, prefixEnd } from "@lattice/model";
import type { StateRange } from "@lattice/store";
import { PAGE_BYTES_MAX, PAGE_COUNT_DEFAULT, PAGE_COUNT_MAX } from "./limits.ts";

/** Empty fields set no bound. */
export interface KeyRange {
  readonly prefix: Uint8Array;
  readonly from: Uint8Array;
  readonly to: Uint8Array;
  /** The last key of the previous page. */
  readonly cursor: Uint8Array;
  readonly reverse: boolean;
}

const NOTHING = new Uint8Array();

export function prefixRange(prefix: Uint8Array, cursor: Uint8Array = NOTHING): KeyRange {
  return { prefix, from: NOTHING, to: NOTHING, cursor, reverse: false };
}

/** Undefined if the range cannot contain a key. */
export function stateRange(range: KeyRange): StateRange | undefined {
  const { prefix, cursor, reverse } = range;
  const forward = cursor.length > 0 && !reverse ? cursor : undefined;
  const backward = cursor.length > 0 && reverse ? cursor : undefined;
  const lower = greatest([prefix, range.from].filter((bound) => bound.length > 0));
  // A copy, because requests from the network can hold a Buffer, whose `slice` is a view.
  const end = prefix.length > 0 ? prefixEnd(new Uint8Array(prefix)) : undefined;
  const upper = least(
    [end, range.to.length > 0 ? range.to : undefined, backward].filter((bound) => bound !== undefined),
  );
  const behind = forward !== undefined && (lower === undefined || compareBytes(forward, lower) >= 0);
  const start = behind ? forward : lower;
  if (start !== undefined && upper !== undefined && compareBytes(start, upper) >= 0) return undefined;
  return {
    ...(start === undefined ? {} : behind ? { gt: start } : { gte: start }),
    ...(upper === undefined ? {} : { lt: upper }),
    reverse,
  };
}

function greatest(bounds: readonly Uint8Array[]): Uint8Array | undefined {
  return [...bounds].sort(compareBytes).at(-1);
}

function least(bounds: readonly Uint8Array[]): Uint8Array | undefined {
  return [...bounds].sort(compareBytes)[0];
}

export interface Page {
  readonly rows: readonly KeyRow[];
  /** Undefined on the last page. */
  readonly next: Uint8Array | undefined;
}

export type KeyRow = readonly [key: Uint8Array, register: Register];

export function pageCount(asked: number): number {
  return asked === 0 ? PAGE_COUNT_DEFAULT : Math.min(asked, PAGE_COUNT_MAX);
}

export interface PageBounds {
  readonly countMax: number;
  /** Whether the reply contains the values, so that their size counts. */
  readonly withValues: boolean;
}

export function takePage(all: Iterable<KeyRow>, { countMax, withValues }: PageBounds): Page {
  const rows: KeyRow[] = [];
  let bytes = 0;
  for (const row of all) {
    if (rows.length === countMax || bytes >= PAGE_BYTES_MAX) return { rows, next: rows.at(-1)![0] };
    rows.push(row);
    const [key, { shown }] = row;
    bytes += key.length + (withValues ? (shown.value?.length ?? 0) : 0);
  }
  return { rows, next: undefined };
}
