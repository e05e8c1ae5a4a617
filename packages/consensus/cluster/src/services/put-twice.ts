/**
 * Finds out whether one execution of a transaction could put a key twice, or put and delete it: both changes would
 * have the same revision. etcd misses two such cases: a nested put before a nested delete, and a put into a deleted
 * range without an upper bound.
 *
 * A transaction can have tens of thousands of writes, so this does not compare them in pairs. It goes through the keys
 * in order, and counts the writes that cover the current one.
 */
import type { etcdserverpb } from "@lattice/etcd-proto";

/** Writes are numbered in the order of the request, so those of a branch have consecutive numbers. */
interface Branch {
  from: number;
  to: number;
}

/** The branches that do not run if a write does, from the innermost to the outermost. */
interface Excluded {
  readonly branch: Branch;
  readonly outer: Excluded | undefined;
}

interface Write {
  readonly key: Uint8Array;
  /** Undefined for a put. */
  readonly rangeEnd: Uint8Array | undefined;
  readonly excluded: Excluded;
}

/** At `key`, a write begins or ends, or (with a `change` of 0) a put is checked. */
interface Mark {
  readonly key: string;
  readonly number: number;
  readonly change: 1 | -1 | 0;
}

export function mayPutTwice(request: etcdserverpb.TxnRequest): boolean {
  const writes: Write[] = [];
  collect(request, undefined, writes);
  if (writes.length < 2) return false;
  const covering = new Sums(writes.length);
  for (const { number, change } of writes.flatMap(marksOf).sort(compareMarks)) {
    if (change !== 0) {
      covering.add(number, change);
      continue;
    }
    let count = covering.below(writes.length);
    let excluded: Excluded | undefined = writes[number]!.excluded;
    for (; excluded !== undefined && count > 1; excluded = excluded.outer)
      count -= covering.below(excluded.branch.to) - covering.below(excluded.branch.from);
    if (count > 1) return true;
  }
  return false;
}

function collect(
  { success, failure }: etcdserverpb.TxnRequest,
  outer: Excluded | undefined,
  writes: Write[],
): void {
  const branches = [success, failure].map((operations) => ({ operations, from: 0, to: 0 }));
  for (const [at, branch] of branches.entries()) {
    const excluded = { branch: branches[1 - at]!, outer };
    branch.from = writes.length;
    for (const { request } of branch.operations) {
      if (request.oneofKind === "requestTxn") collect(request.requestTxn, excluded, writes);
      else if (request.oneofKind === "requestPut")
        writes.push({ key: request.requestPut.key, rangeEnd: undefined, excluded });
      else if (request.oneofKind === "requestDeleteRange")
        writes.push({ ...request.requestDeleteRange, excluded });
    }
    branch.to = writes.length;
  }
}

function marksOf({ key: bytes, rangeEnd }: Write, number: number): Mark[] {
  const key = textOf(bytes);
  const end = rangeEnd === undefined || rangeEnd.length === 0 ? `${key}\0` : textOf(rangeEnd);
  const marks: Mark[] = [{ key, number, change: 1 }];
  if (rangeEnd === undefined) marks.push({ key, number, change: 0 });
  // A zero byte means that the range has no end.
  if (end === "\0") return marks;
  return end > key ? [...marks, { key: end, number, change: -1 }] : [];
}

/** A put is checked after all else at its key. */
function compareMarks(a: Mark, b: Mark): number {
  return a.key < b.key ? -1 : a.key > b.key ? 1 : Math.abs(b.change) - Math.abs(a.change);
}

/** Such texts have the order of their bytes. */
function textOf({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString("latin1");
}

/** Numbers that can be changed and summed up in logarithmic time (a Fenwick tree). */
class Sums {
  readonly #tree: Int32Array;

  constructor(length: number) {
    this.#tree = new Int32Array(length + 1);
  }

  add(index: number, change: number): void {
    for (let at = index + 1; at < this.#tree.length; at += at & -at) this.#tree[at]! += change;
  }

  below(index: number): number {
    let sum = 0;
    for (let at = index; at > 0; at -= at & -at) sum += this.#tree[at]!;
    return sum;
  }
}
