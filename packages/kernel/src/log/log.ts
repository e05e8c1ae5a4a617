/**
 * The witness log of one store: all its intentions, in the order in which this node accepted them (weaver.md §4). Core.
 *
 * The intentions form a DAG, which is the same on all nodes that are in sync. The log is one causal order of it, and
 * differs from node to node. A position in it, `wseq`, therefore means nothing to a peer. But it lets the projection and
 * each session say with one number how far they have come.
 *
 *   DAG   genesis ── a1 ── a2      log of node A   1 genesis   2 a1   3 a2   4 b1
 *               ╲── b1             log of node B   1 genesis   2 b1   3 a1   4 a2
 *
 * Indexes find a record by its id, and by its author and sequence number. Others keep the ends of the DAG: *tips* for
 * comparing with peers, and *heads* for the next write to cite. records.ts has the rows.
 *
 * Invariants
 *  1. The table `witness` is append-only and has no gaps: rows 1…head.wseq.
 *  2. Every record comes after all of its parents, except those that the snapshot covers. No record is covered.
 *  3. `tips` has exactly the intentions that their author does not cite as store_prev; `heads`, those that
 *     no intention cites. The last covered write of each branch counts as an intention here.
 *  4. At the end of every transaction, each unsigned record has a signed descendant in the log that vouches
 *     for it. This node's own records are an exception until `seal`, which always precedes a flush.
 */
import {
  assert,
  bytesKey,
  compareBytes,
  concatBytes,
  equalBytes,
  ID_BYTES,
  idHash,
  prefixEnd,
  readSeqBe,
  u64be,
  versioned,
  vouchesForPrev,
  type Hash,
  type IntentionId,
  type LatticeError,
  type PubKey,
} from "@lattice/model";
import type { Storage, TableReader } from "@lattice/storage";
import { Heads } from "../base/heads.ts";
import {
  chainHashAfter,
  corrupt,
  decodeLogHead,
  decodeWitness,
  EMPTY_HEAD,
  type LogHead,
  HEAD_KEY,
  toWitnessed,
  vouches,
  type Witnessed,
} from "./records.ts";
import { splitTypeName } from "../base/window.ts";
import { decodeOps } from "../state/decode-ops.ts";
import { Coverage } from "./coverage.ts";
import { readCheckpointRef, Snapshot } from "./snapshot.ts";
import { LogWriter } from "./log-writer.ts";
import { compareTips, decodeTip, frontierDigestOf, TIP_BYTES, type Tip } from "../base/tips.ts";

/** Intentions of one author with the same parent. The author restored a backup, copied a disk, or lies. */
export interface Fork {
  readonly author: PubKey;
  readonly storePrev: IntentionId;
  readonly branches: readonly IntentionId[];
}

interface Window {
  readonly ms?: number;
  readonly snapshot?: Snapshot | undefined;
  readonly coverage?: Coverage;
}

/** Reads the log, and writes to it through `LogWriter`. */
export class WitnessLog {
  readonly #storage: Storage;
  #head: LogHead;
  #window: Window | undefined;
  /** Cached, because heads change with every write, which makes ranges over them expensive. */
  #heads: Heads | undefined;
  /** The last records of the log, which the projection and the sessions read next. */
  #recent: readonly Witnessed[] = [];
  readonly #tips = versioned(
    () => this.#table("tips").version,
    () => Array.from(this.#table("tips").range(), ([key, row]) => decodeTip(key, row)).sort(compareTips),
  );
  readonly #tipsByAuthor = versioned(
    () => this.#table("tips").version,
    () => new Map<string, readonly Tip[]>(),
  );

  constructor(storage: Storage) {
    this.#storage = storage;
    this.#head = readHead(storage);
  }

  get head(): LogHead {
    return this.#head;
  }

  /** How long the store keeps its writes; undefined if it is never pruned. */
  get windowMs(): number | undefined {
    return this.#readWindow().ms;
  }

  /** Undefined if the log begins at its genesis. */
  get snapshot(): Snapshot | undefined {
    return this.#readWindow().snapshot;
  }

  /** Defined in every store with a window, and empty before its first checkpoint. */
  get coverage(): Coverage | undefined {
    return this.#readWindow().coverage;
  }

  #readWindow(): Window {
    if (this.#window !== undefined || this.#head.wseq === 0) return this.#window ?? {};
    const genesis = decodeOps(this.at(1).intention)?.op;
    const isChild = genesis?.oneofKind === "genesis" && genesis.genesis.parent.length > 0;
    const ms = isChild ? splitTypeName(genesis.genesis.storeType).windowMs : undefined;
    const ref = ms === undefined ? undefined : readCheckpointRef(this.#storage);
    const snapshot = ref && new Snapshot(this.#storage, ref);
    return (this.#window =
      ms === undefined ? {} : { ms, snapshot, coverage: snapshot?.coverage ?? new Coverage() });
  }

  /** Whether the write is in the log, or covered by its snapshot. */
  holds(write: Tip): boolean {
    return this.coverage?.covers(write) === true || this.has(write.id);
  }

  /** Adds the author and sequence number to the id of a record, or of the last write of a span. */
  numbered(id: IntentionId): Tip {
    const found =
      this.get(id)?.intention ?? this.coverage?.spans().find(({ last }) => equalBytes(last.id, id))?.last;
    if (found === undefined) throw corrupt("heads", id, "a head that is not in the log");
    return found;
  }

  /** Must be called after the storage was rolled back. */
  reload(): void {
    this.#head = readHead(this.#storage);
    this.#heads = undefined;
    this.#recent = [];
  }

  has(id: IntentionId): boolean {
    return this.#table("index").has(id);
  }

  wseqOf(id: IntentionId): number | undefined {
    const row = this.#table("index").get(id);
    if (row === undefined) return undefined;
    if (row.length !== 8) throw corrupt("index", id, "no place in the log");
    return readSeqBe(row);
  }

  /** Returns undefined if the log lacks the intention. Throws `corrupt` if the index points to another one. */
  get(id: IntentionId): Witnessed | undefined {
    const wseq = this.wseqOf(id);
    if (wseq === undefined) return undefined;
    const witnessed = this.at(wseq);
    if (!equalBytes(witnessed.intention.id, id)) throw this.#mismatch(id, witnessed);
    return witnessed;
  }

  /** Like `wseqOf`, for an id that the log itself names, such as a tip or a parent. Throws `corrupt` if the index lacks it. */
  wseqOfHeld(id: IntentionId): number {
    const wseq = this.wseqOf(id);
    if (wseq === undefined) throw corrupt("index", id, "the row is missing");
    return wseq;
  }

  /** Throws `corrupt` if the record is damaged or missing. */
  at(wseq: number): Witnessed {
    const back = this.#head.wseq - wseq;
    if (back >= 0 && back < this.#recent.length) return this.#recent[this.#recent.length - 1 - back]!;
    const key = u64be(wseq);
    const row = this.#table("witness").get(key);
    if (row === undefined) throw corrupt("witness", key, "the record is missing");
    return toWitnessed(key, row);
  }

  /** The chain hash of the log up to `wseq`. */
  chainHashAt(wseq: number): Hash {
    if (wseq === 0) return EMPTY_HEAD.chainHash;
    if (wseq === this.#head.wseq) return this.#head.chainHash;
    const key = u64be(wseq);
    const record = decodeWitness(this.#table("witness").get(key) ?? new Uint8Array(0));
    if (record === undefined) throw corrupt("witness", key, "no witness record");
    return record.chainHash;
  }

  /** Yields the records from `from` to the end of the log, or backwards to its start. */
  *records(options: { from: number; reverse?: boolean; limit?: number }): Iterable<Witnessed> {
    const { from, reverse = false, limit } = options;
    const bound = reverse ? { lte: u64be(from) } : { gte: u64be(from) };
    const range = { ...bound, reverse, ...(limit === undefined ? {} : { limit }) };
    for (const [key, row] of this.#table("witness").range(range)) yield toWitnessed(key, row);
  }

  /** Yields ids in ascending order, from `from` (inclusive) to `to` (exclusive). */
  *ids(from?: IntentionId, to?: IntentionId): Iterable<IntentionId> {
    const range = { ...(from && { gte: from }), ...(to && { lt: to }) };
    for (const [key] of this.#table("index").range(range)) yield key as IntentionId;
  }

  /** Yields all ids in descending order, so the latest comes first. With `before`, it yields only lower ones. */
  *idsBackwards(before?: Uint8Array): Iterable<IntentionId> {
    for (const [key] of this.#table("index").range({ reverse: true, ...(before && { lt: before }) }))
      yield key as IntentionId;
  }

  /** Returns at most `limit` ids that start with `prefix`, or whose hash does. */
  findByPrefix(prefix: Uint8Array, limit: number): IntentionId[] {
    return this.searchByPrefix(prefix, { from: undefined, count: Infinity }).found.slice(0, limit);
  }

  /** Like `findByPrefix`, but looks at only `count` ids. The search continues from `next`. */
  searchByPrefix(
    prefix: Uint8Array,
    { from, count }: { from: IntentionId | undefined; count: number },
  ): { found: IntentionId[]; next?: IntentionId } {
    const found: IntentionId[] = [];
    const isMatch = (bytes: Uint8Array): boolean => prefix.every((byte, at) => bytes[at] === byte);
    let left = count;
    for (const id of this.ids(from)) {
      if (left-- === 0) return { found, next: id };
      if (isMatch(idHash(id)) || isMatch(id)) found.push(id);
    }
    return { found };
  }

  heads(): IntentionId[] {
    this.#heads ??= new Heads(this.#readHeads());
    return this.#heads.sorted();
  }

  /** Checks that the log has them, because the next write cites them. */
  #readHeads(): IntentionId[] {
    const ids = [...this.#table("heads").range()].map(([key]) => key as IntentionId);
    const covered = new Set(this.coverage?.tips().map(({ id }) => bytesKey(id)));
    const stray = ids.find((id) => id.length !== ID_BYTES || !(this.has(id) || covered.has(bytesKey(id))));
    if (stray !== undefined) throw corrupt("heads", stray, "a head that is not in the log");
    return ids;
  }

  /** Sorted by author, then by id. */
  tips(): Tip[] {
    return this.#tips().slice();
  }

  /** Returns several tips if the author forked, and none if the log has nothing by the author. */
  tipsOf(author: PubKey): Tip[] {
    const row = this.#table("tips").get(author);
    if (row === undefined) return [];
    if (row.length === TIP_BYTES) return [decodeTip(author, row)];
    const tips = [...this.#table("tips").range(prefixRange(author))].map(([key, each]) =>
      decodeTip(key, each),
    );
    return tips.sort((a, b) => compareBytes(a.id, b.id));
  }

  /** Like `tipsOf`, for callers that ask again and again. It lets the files of an idle store stay closed. */
  cachedTipsOf(author: PubKey): readonly Tip[] {
    const cache = this.#tipsByAuthor();
    const key = bytesKey(author);
    const tips = cache.get(key) ?? this.tipsOf(author);
    // Peers can name any author, and must not fill the memory.
    if (tips.length > 0) cache.set(key, tips);
    return tips;
  }

  /** Equal on two nodes if and only if their tips are equal. */
  frontierDigest(): Hash {
    return frontierDigestOf(this.tips());
  }

  /** Yields the intentions of one author from `fromSeq` on. A sequence number repeats if the author forked. */
  *chain(author: PubKey, fromSeq: number): Iterable<{ seq: number; wseq: number }> {
    const range = { ...prefixRange(author), gte: concatBytes(author, u64be(fromSeq)) };
    for (const [key] of this.#table("chain").range(range)) {
      yield { seq: readSeqBe(key, 32), wseq: readSeqBe(key, 40) };
    }
  }

  /** Like `chain`, but from the last row that comes `before` a position down to `firstSeq`. */
  *chainBackwards(
    author: PubKey,
    { firstSeq, before }: { firstSeq: number; before: { seq: number; wseq: number } },
  ): Iterable<{ seq: number; wseq: number }> {
    const lt = concatBytes(author, u64be(before.seq), u64be(before.wseq));
    for (const [key] of this.#table("chain").range({
      gte: concatBytes(author, u64be(firstSeq)),
      lt,
      reverse: true,
    }))
      yield { seq: readSeqBe(key, 32), wseq: readSeqBe(key, 40) };
  }

  /**
   * Returns the intentions that vouch for an unsigned one: the following ones in its author's chain, up to
   * the first that is signed. Returns none if the intention itself is signed. Throws `corrupt` if nothing
   * vouches for it.
   */
  vouchersOf(witnessed: Witnessed): Witnessed[] {
    const chain: Witnessed[] = [];
    let last = witnessed;
    while (last.signature === undefined) {
      const { author, id, seq } = last.intention;
      // Any child that vouches will do, since an unsigned child has vouchers too (invariant 4).
      const children = this.#children({ author, storePrev: id, seq: seq + 1, fromWseq: last.wseq });
      const child = children.find(({ intention }) => vouchesForPrev(intention));
      if (child === undefined) throw corrupt("witness", u64be(last.wseq), "nobody signed the record (4)");
      chain.push(child);
      for (const next of this.#vouchersInOrder(child)) chain.push(next);
      last = chain.at(-1)!;
    }
    return chain;
  }

  /** Yields vouchers as long as each is the next row of the chain, as it is unless the author forked. That takes one range. */
  *#vouchersInOrder(witnessed: Witnessed): Generator<Witnessed> {
    let last = witnessed;
    if (last.signature !== undefined) return;
    for (const { wseq } of this.chain(last.intention.author, last.intention.seq + 1)) {
      const next = this.at(wseq);
      if (!vouches(next, last)) return;
      yield next;
      if (next.signature !== undefined) return;
      last = next;
    }
  }

  forks(): Fork[] {
    return [...this.#table("forks").range()].map(([key]) => {
      const author = key.subarray(0, 32) as PubKey;
      const storePrev = key.subarray(32) as IntentionId;
      const parent = this.get(storePrev);
      if (parent === undefined) throw corrupt("forks", key, "what is forked is missing");
      const seq = parent.intention.seq + 1;
      const branches = [...this.#children({ author, storePrev, seq, fromWseq: parent.wseq })];
      return { author, storePrev, branches: branches.map(({ intention }) => intention.id) };
    });
  }

  /** The intentions that the author has continued more than once. */
  forkedParents(author: PubKey): IntentionId[] {
    return Array.from(
      this.#table("forks").range(prefixRange(author)),
      ([key]) => key.slice(32) as IntentionId,
    );
  }

  isForkedAt(author: PubKey, storePrev: IntentionId): boolean {
    return this.#table("forks").has(concatBytes(author, storePrev));
  }

  forkCount(): number {
    return this.#table("forks").count();
  }

  /** Runs `body` in one storage transaction. If it throws, the log is unchanged. */
  write<T>(body: (writer: LogWriter) => T): T {
    const { coverage, head } = this;
    const { value, appended, hasSigned } = this.#storage.transaction((table) => {
      const writer = new LogWriter(table, head, coverage);
      const result = body(writer);
      assert(this.#head === head, "a log has one writer at a time");
      return { value: result, appended: writer.finish(), hasSigned: writer.hasSigned };
    });
    if (appended !== undefined) {
      this.#head = appended.head;
      this.#recent = appended.records;
      this.#heads?.advance(appended.records, coverage);
    }
    if (hasSigned) this.#recent = [];
    return value;
  }

  /** Yields the author's intentions with this `storePrev`, in log order. They all come after `fromWseq`. */
  *#children(of: {
    author: PubKey;
    storePrev: IntentionId;
    seq: number;
    fromWseq: number;
  }): Generator<Witnessed> {
    const { author, storePrev, seq, fromWseq } = of;
    const range = {
      gte: concatBytes(author, u64be(seq), u64be(fromWseq)),
      lt: concatBytes(author, u64be(seq + 1)),
    };
    for (const [key] of this.#table("chain").range(range)) {
      const child = this.at(readSeqBe(key, 40));
      if (equalBytes(child.intention.storePrev, storePrev)) yield child;
    }
  }

  /** The index and its record belong to different intentions. Finds out which of the two is damaged. */
  #mismatch(id: IntentionId, { wseq, wallMs, intention }: Witnessed): LatticeError {
    const chainHash = chainHashAfter(this.chainHashAt(wseq - 1), intention.hash, wallMs);
    if (equalBytes(chainHash, this.chainHashAt(wseq))) return corrupt("index", id, "points to another write");
    return corrupt("witness", u64be(wseq), "the chain hash does not fit the record");
  }

  #table(name: string): TableReader {
    return this.#storage.table(name);
  }
}

function prefixRange(prefix: Uint8Array): { gte: Uint8Array; lt?: Uint8Array } {
  const lt = prefixEnd(prefix);
  return { gte: prefix, ...(lt && { lt }) };
}

function readHead(storage: Storage): LogHead {
  const row = storage.table("meta").get(HEAD_KEY);
  if (row === undefined) return EMPTY_HEAD;
  const head = decodeLogHead(row);
  if (head === undefined) throw corrupt("meta", HEAD_KEY, "no log head");
  return head;
}
