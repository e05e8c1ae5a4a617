/**
 * An ordered set of ids that can sum any range of it in O(log n): a B+ tree whose nodes are the rows of a table. Core.
 *
 *   key   = level u8 ‖ lower bound [40]
 *   leaf  = id [40] …                                    level 0
 *   inner = lower bound [40] ‖ set sum [40] …            of each child, one level below
 *
 * Invariants
 *  1. A node covers the ids from its lower bound up to the next node's on the same level. The first bound of each level is
 *     zero, and the highest level has only that node.
 *  2. The set sum of a child is the sum of all ids that it covers.
 */
import {
  compareBytes,
  concatBytes,
  equalBytes,
  HASH_BYTES,
  ID_BYTES,
  readSeqBe,
  SET_SUM_BYTES,
  SetSum,
  ZERO_ID,
  type IntentionId,
} from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";

const CHILD_BYTES = ID_BYTES + SET_SUM_BYTES;
/** Two nodes fit into a page of LMDB. */
const NODE_BYTES_MAX = 1920;
const HASH_AT = ID_BYTES - HASH_BYTES;
const KEPT_CHILD_COUNT = 4;
const NO_NODE = new Uint8Array(0);

/** undefined means unbounded. A bound need not be an id of the set. */
type Bound = IntentionId | undefined;

/** Reads the tree, or the part below one node. Must not be used after it has changed. */
export class FingerprintTree {
  readonly #table: TableReader;
  readonly #level: number;
  readonly #row: Uint8Array;
  readonly #itemBytes: number;
  readonly #length: number;
  /** The children that were read last. A range that differs is visited again to split it. */
  readonly #children = new Map<number, FingerprintTree>();
  /** The last result of `#countBelow`, which is usually the next one too. */
  #finger = 0;

  constructor(table: TableReader, { level, lower }: Address = { level: heightOf(table), lower: ZERO_ID }) {
    this.#table = table;
    this.#level = level;
    this.#row = table.get(keyOf(level, lower)) ?? NO_NODE;
    this.#itemBytes = level === 0 ? ID_BYTES : CHILD_BYTES;
    this.#length = Math.floor(this.#row.length / this.#itemBytes);
  }

  /** Returns the count and the sum of the hashes in [from, to). */
  sum(from: Bound, to: Bound): SetSum {
    const sum = new SetSum();
    this.#addTo(sum, from, to);
    return sum;
  }

  /** Returns the id at `index` in [from, to), or undefined if there are fewer. */
  nth(from: Bound, to: Bound, index: number): IntentionId | undefined {
    const id = this.#skip(from, index);
    return typeof id === "number" || (to !== undefined && compareBytes(id, to) >= 0) ? undefined : id;
  }

  /** Yields the ids in [from, to) in ascending order. */
  *ids(from: Bound, to: Bound): Generator<IntentionId> {
    for (let at = this.#first(from), end = this.#countBelow(to); at < end; at++) {
      if (this.#level === 0) yield this.#idAt(at);
      else yield* this.#child(at).ids(from, to);
    }
  }

  #addTo(sum: SetSum, from: Bound, to: Bound): void {
    const first = this.#first(from);
    const last = this.#countBelow(to) - 1;
    for (let at = first; at <= last; at++) {
      const lower = at === first ? from : undefined;
      const upper = at === last ? to : undefined;
      if (this.#level === 0) sum.addAt(this.#row, at * ID_BYTES + HASH_AT);
      else if (lower || upper) this.#child(at).#addTo(sum, lower, upper);
      else sum.addSet(this.#row, at * CHILD_BYTES + ID_BYTES);
    }
  }

  /** Returns the id that follows `count` others from `from` on, or how many are left to skip after this node. */
  #skip(from: Bound, count: number): IntentionId | number {
    let at = this.#first(from);
    if (this.#level === 0)
      return at + count < this.#length ? this.#idAt(at + count) : at + count - this.#length;
    let left = this.#child(at).#skip(from, count);
    while (typeof left === "number" && ++at < this.#length) {
      const size = readSeqBe(this.#row, at * CHILD_BYTES + ID_BYTES);
      left = left < size ? this.#child(at).#skip(undefined, left) : left - size;
    }
    return left;
  }

  /** Returns the first item that may have an id from `from` on. */
  #first(from: Bound): number {
    if (from === undefined) return 0;
    return this.#level === 0 ? this.#countBelow(from) : Math.max(0, this.#countBelow(from) - 1);
  }

  /** Counts the items that begin below `bound`. */
  #countBelow(bound: Bound): number {
    if (bound === undefined) return this.#length;
    const finger = this.#finger;
    if (
      (finger === 0 || this.#isBelow(finger - 1, bound)) &&
      (finger === this.#length || !this.#isBelow(finger, bound))
    )
      return finger;
    // This search runs for every key, and `partitionPoint` would make it slower.
    let low = 0;
    for (let high = this.#length; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.#isBelow(middle, bound)) low = middle + 1;
      else high = middle;
    }
    return (this.#finger = low);
  }

  #isBelow(at: number, bound: IntentionId): boolean {
    return compareAt(this.#row, at * this.#itemBytes, bound) < 0;
  }

  #idAt(at: number): IntentionId {
    return this.#row.slice(at * this.#itemBytes, at * this.#itemBytes + ID_BYTES) as IntentionId;
  }

  #child(at: number): FingerprintTree {
    const known = this.#children.get(at);
    if (known !== undefined) return known;
    const child = new FingerprintTree(this.#table, { level: this.#level - 1, lower: this.#idAt(at) });
    if (this.#children.size === KEPT_CHILD_COUNT) this.#children.delete(this.#children.keys().next().value!);
    this.#children.set(at, child);
    return child;
  }
}

/** Adds sorted ids. Those that the tree has already stay there once. */
export function insertIds(table: Table, ids: readonly IntentionId[]): void {
  let level = heightOf(table);
  let nodes = insertBelow(table, { level, lower: ZERO_ID }, ids);
  while (nodes.length > 1) nodes = writeNodes(table, { level: ++level, lower: ZERO_ID }, { items: nodes });
}

interface Address {
  readonly level: number;
  readonly lower: Uint8Array;
}

/** Returns the node and those that were split off, as its parent lists them. */
function insertBelow(table: Table, address: Address, ids: readonly IntentionId[]): Uint8Array[] {
  const node = table.get(keyOf(address.level, address.lower)) ?? NO_NODE;
  if (address.level === 0) {
    const before = itemsOf(node, ID_BYTES);
    const isAtEnd = before.length === 0 || compareBytes(ids[0]!, before.at(-1)!) > 0;
    return writeNodes(table, address, {
      items: isAtEnd ? [...before, ...ids] : merged(before, ids),
      isAtEnd,
    });
  }
  const before = itemsOf(node, CHILD_BYTES);
  const items: Uint8Array[] = [];
  let from = 0;
  for (const [at, child] of before.entries()) {
    const next = before[at + 1];
    let to = from;
    while (to < ids.length && (next === undefined || compareBytes(ids[to]!, next.subarray(0, ID_BYTES)) < 0))
      to++;
    const lower = child.subarray(0, ID_BYTES);
    if (to === from) items.push(child);
    else items.push(...insertBelow(table, { level: address.level - 1, lower }, ids.slice(from, to)));
    from = to;
  }
  return writeNodes(table, address, { items });
}

/** Writes as many nodes as the items need. Nodes that only grow at their end are filled up. */
function writeNodes(
  table: Table,
  { level, lower }: Address,
  { items, isAtEnd = false }: { items: readonly Uint8Array[]; isAtEnd?: boolean },
): Uint8Array[] {
  const most = NODE_BYTES_MAX / (level === 0 ? ID_BYTES : CHILD_BYTES);
  const nodeCount = Math.ceil(items.length / most);
  const size = isAtEnd ? most : Math.ceil(items.length / nodeCount);
  return Array.from({ length: nodeCount }, (_, index) => {
    const own = items.slice(index * size, (index + 1) * size);
    const bound = index === 0 ? lower : own[0]!.subarray(0, ID_BYTES);
    table.put(keyOf(level, bound), concatBytes(...own));
    const sum = new SetSum();
    for (const item of own) {
      if (level === 0) sum.addAt(item, HASH_AT);
      else sum.addSet(item, ID_BYTES);
    }
    return concatBytes(bound, sum.encode());
  });
}

function merged(before: readonly Uint8Array[], ids: readonly Uint8Array[]): Uint8Array[] {
  const out: Uint8Array[] = [];
  let at = 0;
  for (const id of ids) {
    while (at < before.length && compareBytes(before[at]!, id) < 0) out.push(before[at++]!);
    if (at === before.length || !equalBytes(before[at]!, id)) out.push(id);
  }
  return [...out, ...before.slice(at)];
}

function itemsOf(node: Uint8Array, bytes: number): Uint8Array[] {
  return Array.from({ length: node.length / bytes }, (_, at) => node.subarray(at * bytes, (at + 1) * bytes));
}

/** The highest level has the last row. */
function heightOf(table: TableReader): number {
  for (const [key] of table.range({ reverse: true, limit: 1 })) return key[0]!;
  return 0;
}

function keyOf(level: number, lower: Uint8Array): Uint8Array {
  const key = new Uint8Array(1 + ID_BYTES);
  key[0] = level;
  key.set(lower, 1);
  return key;
}

function compareAt(row: Uint8Array, offset: number, id: Uint8Array): number {
  for (let at = 0; at < ID_BYTES; at++) {
    const difference = row[offset + at]! - id[at]!;
    if (difference !== 0) return difference;
  }
  return 0;
}
