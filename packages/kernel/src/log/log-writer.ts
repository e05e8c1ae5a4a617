/**
 * Appends to the witness log of one store within one transaction, and updates its indexes. Core.
 *
 * Each record continues a chain of hashes over the whole log, and adds to the fingerprint. The tables beside the records say
 * where an id is, what each author has written, and which intentions are tips and heads. One transaction often appends a long
 * run by one author, so tips and the latest head stay in memory and are written at its end.
 */
import {
  assert,
  bytesFromKey,
  bytesKey,
  concatBytes,
  defined,
  equalBytes,
  u64be,
  writeU64be,
  type Hash,
  type Intention,
  type IntentionId,
  type PubKey,
  type SetSum,
} from "@lattice/model";
import type { Table } from "@lattice/storage";
import { authorKey } from "../base/author-key.ts";
import { isAtCovered, type Coverage } from "./coverage.ts";
import {
  chainHashAfter,
  corrupt,
  encodeLogHead,
  encodeWitness,
  HEAD_KEY,
  toWitnessed,
  type LogHead,
  type Witnessed,
} from "./records.ts";
import { decodeTip, encodeTip, TIP_BYTES, type Tip } from "../base/tips.ts";

const NOTHING = new Uint8Array(0);

/** A transaction's additions to the log. */
export interface Appended {
  readonly head: LogHead;
  readonly records: readonly Witnessed[];
}

export class LogWriter {
  readonly #table: (name: string) => Table;
  readonly #witness: Table;
  readonly #index: Table;
  readonly #chain: Table;
  readonly #setSum: SetSum;
  /** Cached tips of the authors in this transaction, with their changes. */
  readonly #tips = new Map<string, AuthorTip>();
  /** The one that was used last, because intentions come in runs by one author. */
  #lastTip: AuthorTip | undefined;
  /** Changed tips of forked authors, other than the main one; undefined if removed. */
  readonly #branches = new Map<string, Tip | undefined>();
  /** The latest intention is a head, but its row waits, because the next one usually continues it. */
  #latest: IntentionId | undefined;
  readonly #appended: Witnessed[] = [];
  #wseq: number;
  #chainHash: Hash;
  #maxTimestamp: bigint;
  #hasBegun = false;
  /** Whether `sign` has changed a record. */
  hasSigned = false;
  /** See `WitnessLog.coverage`. */
  readonly coverage: Coverage | undefined;

  constructor(table: (name: string) => Table, head: LogHead, coverage: Coverage | undefined) {
    this.coverage = coverage;
    this.#table = table;
    this.#witness = table("witness");
    this.#index = table("index");
    this.#chain = table("chain");
    this.#setSum = head.setSum.clone();
    this.#wseq = head.wseq;
    this.#chainHash = head.chainHash;
    this.#maxTimestamp = head.maxTimestamp;
  }

  table(name: string): Table {
    return this.#table(name);
  }

  /** Appends a verified intention whose parents are in the log. Returns whether it forks its author's chain. */
  append(
    intention: Intention,
    options: { wallMs: number; signature: Uint8Array | undefined },
  ): { forked: boolean } {
    const { author, seq, id, hash } = intention;
    assert(seq === 0 || this.#wseq > 0, "a log begins with its genesis");
    const { storePrev, condition } = this.coverage?.linksOf(intention) ?? intention;
    const forked = this.#noteFork(intention);
    this.#wseq += 1;
    this.#chainHash = chainHashAfter(this.#chainHash, hash, options.wallMs);
    const wseq = u64be(this.#wseq);
    const { wallMs, signature } = options;
    this.#witness.put(
      wseq,
      encodeWitness({ wallMs, signature, chainHash: this.#chainHash, body: intention.body }),
    );
    this.#index.put(id, wseq);
    this.#chain.put(chainKey(author, seq, this.#wseq), NOTHING);
    this.#moveTip({ author, seq, id }, storePrev);
    this.#removeHead(storePrev);
    for (const parent of condition) this.#removeHead(parent);
    this.#putLatestHead();
    this.#latest = id;
    this.#setSum.add(hash);
    this.#appended.push({
      wseq: this.#wseq,
      wallMs,
      chainHash: this.#chainHash,
      signature,
      intention,
    });
    if (intention.timestamp > this.#maxTimestamp) this.#maxTimestamp = intention.timestamp;
    return { forked };
  }

  /** Makes the last covered writes the tips and heads of a log that has only its genesis. */
  beginAt(coverage: Coverage, genesis: IntentionId): void {
    assert(this.#wseq === 1, "a snapshot comes before all records except the genesis");
    for (const tip of coverage.tips()) {
      this.#moveTip(tip, genesis);
      this.#table("heads").delete(genesis);
      this.#table("heads").put(tip.id, NOTHING);
    }
    if (coverage.latest > this.#maxTimestamp) this.#maxTimestamp = coverage.latest;
    this.#hasBegun = true;
  }

  /** Adds a signature to a record of this or an earlier transaction. */
  sign(witnessed: Witnessed, signature: Uint8Array): void {
    const key = u64be(witnessed.wseq);
    this.hasSigned = true;
    const { wallMs, chainHash, intention } = this.#read(key);
    this.#table("witness").put(key, encodeWitness({ wallMs, chainHash, body: intention.body, signature }));
  }

  /** Returns an intention of this or an earlier transaction. */
  intention(id: IntentionId): Intention {
    return this.#read(defined(this.#index.get(id), "an intention is judged after its parents")).intention;
  }

  #read(key: Uint8Array): Witnessed {
    const row = this.#table("witness").get(key);
    if (row === undefined) throw corrupt("witness", key, "the record is missing");
    return toWitnessed(key, row);
  }

  /** Returns undefined if nothing was appended. */
  finish(): Appended | undefined {
    if (this.#appended.length === 0 && !this.#hasBegun) return undefined;
    for (const main of this.#tips.values()) {
      if (main.isNew) this.#table("tips").put(main.tip.author, encodeTip(main.tip, main.hasBranches));
    }
    for (const [key, tip] of this.#branches) {
      if (tip === undefined) this.#table("tips").delete(bytesFromKey(key));
      else this.#table("tips").put(bytesFromKey(key), encodeTip(tip, false));
    }
    this.#putLatestHead();
    const head = {
      wseq: this.#wseq,
      chainHash: this.#chainHash,
      setSum: this.#setSum,
      maxTimestamp: this.#maxTimestamp,
    };
    this.#table("meta").put(HEAD_KEY, encodeLogHead(head));
    return { head, records: this.#appended };
  }

  /** Returns the sequence number of an author's tip; undefined if `id` is not one. */
  tipSeq(author: PubKey, id: IntentionId): number | undefined {
    const main = this.#mainTip(author);
    if (main === undefined || equalBytes(main.tip.id, id)) return main?.tip.seq;
    return main.hasBranches ? this.#branch(concatBytes(author, id))?.seq : undefined;
  }

  #mainTip(author: PubKey): AuthorTip | undefined {
    if (this.#lastTip === undefined || !equalBytes(this.#lastTip.tip.author, author))
      this.#lastTip = this.#tips.get(authorKey(author)) ?? this.#readTip(author);
    return this.#lastTip;
  }

  #readTip(author: PubKey): AuthorTip | undefined {
    const row = this.#table("tips").get(author);
    if (row === undefined) return undefined;
    const main = { tip: decodeTip(author, row), hasBranches: row.length > TIP_BYTES, isNew: false };
    this.#tips.set(authorKey(author), main);
    return main;
  }

  #branch(key: Uint8Array): Tip | undefined {
    const name = bytesKey(key);
    if (this.#branches.has(name)) return this.#branches.get(name);
    const row = this.#table("tips").get(key);
    return row && decodeTip(key, row);
  }

  #moveTip(tip: Tip, storePrev: IntentionId): void {
    const { author, id } = tip;
    const main = this.#mainTip(author);
    if (main === undefined) {
      this.#tips.set(authorKey(author), { tip, hasBranches: false, isNew: true });
      return;
    }
    main.isNew = true;
    if (equalBytes(main.tip.id, storePrev)) {
      main.tip = tip;
      return;
    }
    main.hasBranches = true;
    const before = concatBytes(author, storePrev);
    if (this.#branches.get(bytesKey(before)) !== undefined) this.#branches.delete(bytesKey(before));
    else if (this.#table("tips").has(before)) this.#branches.set(bytesKey(before), undefined);
    this.#branches.set(bytesKey(concatBytes(author, id)), tip);
  }

  #removeHead(id: IntentionId): void {
    if (this.#latest !== undefined && equalBytes(this.#latest, id)) this.#latest = undefined;
    else this.#table("heads").delete(id);
  }

  #putLatestHead(): void {
    if (this.#latest !== undefined) this.#table("heads").put(this.#latest, NOTHING);
  }

  /** The author forks only if it already cited `storePrev`, which is then not a tip any more. */
  #noteFork(intention: Intention): boolean {
    const { author, seq, storePrev } = intention;
    // A fork at a covered write leaves no evidence in this log.
    if (seq === 0 || isAtCovered(this.coverage, intention)) return false;
    if (this.tipSeq(author, storePrev) !== undefined) return false;
    if (!this.#isCitedAsPrev(intention)) return false;
    this.#table("forks").put(concatBytes(author, storePrev), NOTHING);
    return true;
  }

  /**
   * Requires that `storePrev` is not a tip of the author. It is then an earlier intention of the author,
   * which is already cited, or the genesis, which is the parent of everything with the author's first
   * sequence number. So one read is enough, however many branches there are.
   */
  #isCitedAsPrev({ author, seq }: Intention): boolean {
    const range = { gte: concatBytes(author, u64be(seq)), lt: concatBytes(author, u64be(seq + 1)), limit: 1 };
    return first(this.#table("chain").range(range)) !== undefined;
  }
}

/**
 * An author's main tip. Its row has the author as its key, because it changes with every write. If the author
 * forked, the row says so, and each other tip has a row of its own, since their number is unlimited.
 */
interface AuthorTip {
  tip: Tip;
  hasBranches: boolean;
  isNew: boolean;
}

function chainKey(author: PubKey, seq: number, wseq: number): Uint8Array {
  const key = new Uint8Array(author.length + 16);
  key.set(author);
  writeU64be(key, seq, author.length);
  writeU64be(key, wseq, author.length + 8);
  return key;
}

function first<T>(items: Iterable<T>): T | undefined {
  for (const item of items) return item;
  return undefined;
}
