/**
 * The keys that a user may read and write. The permissions of all roles are merged into a few sorted,
 * separate intervals.
 *
 * Two oddities are etcd's. A permission on the empty key, or on a range that ends before it begins, permits
 * nothing; only older versions grant one. A request for such an empty range is permitted if its first key is.
 */
import { compareBytes } from "@lattice/model";
import { authpb } from "@lattice/etcd-proto";
import { partitionPoint } from "@lattice/model/internal/partition-point";

/**
 * The keys from `key` up to but excluding `rangeEnd`. An empty `rangeEnd` means only `key`; a single zero
 * byte means no upper bound.
 */
export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** Lists keys in ascending order, starting at `from`. */
export type SortedKeys = (from: Uint8Array) => Iterable<Uint8Array>;

export class Permissions {
  readonly #read: KeyIntervals;
  readonly #write: KeyIntervals;

  constructor(permissions: readonly authpb.Permission[]) {
    const { READ, WRITE } = authpb.Permission_Type;
    this.#read = new KeyIntervals(permissions.filter(({ permType }) => permits(permType, READ)));
    this.#write = new KeyIntervals(permissions.filter(({ permType }) => permits(permType, WRITE)));
  }

  mayRead(range: KeyRange): boolean {
    return this.#read.cover(range);
  }

  mayWrite(range: KeyRange): boolean {
    return this.#write.cover(range);
  }

  mayReadAll(keys: SortedKeys): boolean {
    return this.#read.coverAll(keys);
  }

  mayWriteAll(keys: SortedKeys): boolean {
    return this.#write.coverAll(keys);
  }
}

/** Whether a permission for this range would permit anything. */
export function isGrantable(range: KeyRange): boolean {
  const { begin, end } = intervalOf(range);
  return begin.length > 0 && isBelow(begin, end);
}

function permits(has: authpb.Permission_Type, asked: authpb.Permission_Type): boolean {
  return has === asked || has === authpb.Permission_Type.READWRITE;
}

/** `end` is exclusive. Undefined means no upper bound. */
interface KeyInterval {
  readonly begin: Uint8Array;
  readonly end: Uint8Array | undefined;
}

class KeyIntervals {
  readonly #intervals: readonly KeyInterval[];

  constructor(ranges: readonly KeyRange[]) {
    const intervals = ranges.filter(isGrantable).map(intervalOf);
    this.#intervals = merged(intervals.toSorted((a, b) => compareBytes(a.begin, b.begin)));
  }

  cover(range: KeyRange): boolean {
    const { begin, end } = intervalOf(range);
    const last = this.#lastFrom(begin);
    return last !== undefined && isBelow(begin, last.end) && !isAbove(end, last.end);
  }

  /** Looks at one key for each interval, however many keys there are. */
  coverAll(keys: SortedKeys): boolean {
    for (let from: Uint8Array | undefined = new Uint8Array(0); from !== undefined;) {
      const [key]: Iterable<Uint8Array> = keys(from);
      if (key === undefined) break;
      const interval = this.#lastFrom(key);
      if (interval === undefined || !isBelow(key, interval.end)) return false;
      from = interval.end;
    }
    return true;
  }

  /** Returns the last interval that begins at or before `key`. */
  #lastFrom(key: Uint8Array): KeyInterval | undefined {
    const intervals = this.#intervals;
    const count = partitionPoint(0, intervals.length, (at) => compareBytes(intervals[at]!.begin, key) <= 0);
    return intervals[count - 1];
  }
}

function intervalOf({ key, rangeEnd }: KeyRange): KeyInterval {
  if (rangeEnd.length === 0) return { begin: key, end: after(key) };
  return { begin: key, end: rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd };
}

/** Merges intervals that touch or overlap. They must be sorted by their beginning. */
function merged(sorted: readonly KeyInterval[]): KeyInterval[] {
  const apart: KeyInterval[] = [];
  for (const next of sorted) {
    const last = apart.at(-1);
    if (last === undefined || (last.end !== undefined && compareBytes(next.begin, last.end) > 0))
      apart.push(next);
    else if (isAbove(next.end, last.end)) apart[apart.length - 1] = { begin: last.begin, end: next.end };
  }
  return apart;
}

/** Returns the smallest key greater than `key`. */
function after(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

function isBelow(key: Uint8Array, end: Uint8Array | undefined): boolean {
  return end === undefined || compareBytes(key, end) < 0;
}

function isAbove(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  if (b === undefined) return false;
  return a === undefined || compareBytes(a, b) > 0;
}
