/**
 * Checks that every write to a key superseded all heads of that key that its author had seen. An author has
 * seen the causal past of its intention (weaver.md §2), which is computed naively from the log. Writes of
 * untrusted authors may be void, so nobody has to supersede them, but they may have superseded others.
 */
import { bytesKey, parentsOf, type Intention, type PubKey } from "@lattice/model";
import { kvstoreV1 } from "@lattice/kvstore";
import { decodeOps } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";

interface KeyWrite {
  readonly at: number;
  readonly id: string;
  readonly supersedes: ReadonlySet<string>;
  readonly isTrusted: boolean;
}

/** Returns the superseded ids for each register that an intention writes. */
type WritesOf = (intention: Intention) => ReadonlyMap<string, ReadonlySet<string>>;

/** Checks a whole log, given in order. Returns a description of the first error, or an empty string. */
export function headLeft(
  log: readonly Intention[],
  isTrusted: (author: PubKey) => boolean,
  writesOf: WritesOf = keyWritesOf,
  /** Whether a write is meant to leave some heads of a key. */
  maySpare: (intention: Intention, key: string) => boolean = () => false,
): string {
  const pasts = pastsOf(log);
  const writesByKey = new Map<string, KeyWrite[]>();
  for (const [at, intention] of log.entries()) {
    const past = pasts[at]!;
    for (const [key, supersedes] of writesOf(intention)) {
      const id = bytesKey(intention.id);
      const write = { at, id, supersedes, isTrusted: isTrusted(intention.author) };
      const before = writesByKey.get(key) ?? [];
      writesByKey.set(key, [...before, write]);
      if (!write.isTrusted || maySpare(intention, key)) continue;
      const seen = before.filter((each) => (past >> BigInt(each.at)) & 1n);
      const left = seen.find(
        (each) => each.isTrusted && ![write, ...seen].some((by) => by.supersedes.has(each.id)),
      );
      if (left === undefined) continue;
      const [name, other] = [intention, log[left.at]!].map(({ hash }) => shortForm(hash));
      return `${name} writes a key but does not supersede ${other}, which its author had seen`;
    }
  }
  return "";
}

/** The converse: a value is replaced only by a write that had seen it. */
export function unseenReplaced(
  log: readonly Intention[],
  isTrusted: (author: PubKey) => boolean,
  writesOf: WritesOf,
): string {
  const pasts = pastsOf(log);
  for (const [at, intention] of log.entries()) {
    if (!isTrusted(intention.author)) continue;
    const named = new Set([...writesOf(intention).values()].flatMap((ids) => [...ids]));
    for (const [place, { id }] of log.entries())
      if ((pasts[at]! >> BigInt(place)) & 1n) named.delete(bytesKey(id));
    if (named.size > 0) return `${shortForm(intention.hash)} supersedes a write that its author had not seen`;
  }
  return "";
}

/** Returns for each position a bit set of the positions in its causal past. */
function pastsOf(log: readonly Intention[]): bigint[] {
  const placeById = new Map(log.map(({ id }, at) => [bytesKey(id), at]));
  const pasts: bigint[] = [];
  for (const intention of log) {
    const places = parentsOf(intention).map((parent) => placeById.get(bytesKey(parent))!);
    pasts.push(places.reduce((past, place) => past | pasts[place]! | (1n << BigInt(place)), 0n));
  }
  return pasts;
}

/** If a key is written twice, the last write counts. */
function keyWritesOf(intention: Intention): Map<string, ReadonlySet<string>> {
  const ops = decodeOps(intention);
  if (ops?.op.oneofKind !== "app") return new Map();
  try {
    const { writes } = kvstoreV1.KvOp.fromBinary(ops.op.app.payload);
    return new Map(writes.map(({ key, supersedes }) => [bytesKey(key), new Set(supersedes.map(bytesKey))]));
  } catch {
    return new Map();
  }
}
