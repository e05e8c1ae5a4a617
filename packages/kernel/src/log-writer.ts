/** Appends to the witness log of one store within one transaction, and updates its indexes. Core. */
import {
  assert,
  bytesFromKey,
  bytesKey,
  concatBytes,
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
import { authorKey } from "./author-key.ts";
import {
  chainHashAfter,
  corrupt,
  decodeWitness,
  encodeLogHead,
  encodeWitness,
  HEAD_KEY,
  toWitnessed,
  type LogHead,
  type Witnessed,
} from "./records.ts";
import { decodeTip, encodeTip, TIP_BYTES, type Tip } from "./tips.ts";

const NOTHING = new Uint8Array(0);

export class LogWriter {
  readonly #table: (name: string) => Table;
  readonly #witness: Table;
  readonly #index: Table;
  readonly #chain: Table;
  readonly #setSum: SetSum;
  /** Cached tips of the authors in this transaction, with their changes. */
  readonly #tips = new Map<string, AuthorTip | undefined>();
  /** Changed tips of forked authors, other than the main one; undefined if removed. */
  readonly #branches = new Map<string, Tip | undefined>();
  /** Changed heads; undefined if removed. */
  readonly #heads = new Map<string, IntentionId | undefined>();
  readonly #appended = new Map<number, Witnessed>();
  #wseq: number;
  #chainHash: Hash;
  #maxTimestamp: bigint;

  constructor(table: (name: string) => Table, head: LogHead) {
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
    const { author, seq, id, hash, storePrev, condition } = intention;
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
    this.#moveTip(intention);
    this.#removeHead(storePrev);
    for (const parent of condition) this.#removeHead(parent);
    this.#heads.set(bytesKey(id), id);
    this.#setSum.add(hash);
    this.#appended.set(this.#wseq, {
      wseq: this.#wseq,
      wallMs,
      chainHash: this.#chainHash,
      signature,
      intention,
    });
    if (intention.timestamp > this.#maxTimestamp) this.#maxTimestamp = intention.timestamp;
    return { forked };
  }

  /** Adds a signature to a record of this or an earlier transaction. */
  sign(witnessed: Witnessed, signature: Uint8Array): void {
    const key = u64be(witnessed.wseq);
    const record = decodeWitness(this.#table("witness").get(key)!);
    assert(record !== undefined, "log 1: a record that was just read is there");
    this.#table("witness").put(key, encodeWitness({ ...record, signature }));
  }

  /** Returns an intention of this or an earlier transaction. */
  intention(id: IntentionId): Intention {
    const key = this.#table("index").get(id);
    assert(key !== undefined, "log 2: a parent is in the log");
    return this.#read(key).intention;
  }

  #read(key: Uint8Array): Witnessed {
    const row = this.#table("witness").get(key);
    if (row === undefined) throw corrupt("witness", key, "the record is missing");
    return toWitnessed(key, row);
  }

  finish(): {
    head: LogHead;
    heads: ReadonlyMap<string, IntentionId | undefined>;
    appended: ReadonlyMap<number, Witnessed>;
  } {
    for (const main of this.#tips.values()) {
      if (main?.isNew === true)
        this.#table("tips").put(main.tip.author, encodeTip(main.tip, main.hasBranches));
    }
    for (const [key, tip] of this.#branches) {
      if (tip === undefined) this.#table("tips").delete(bytesFromKey(key));
      else this.#table("tips").put(bytesFromKey(key), encodeTip(tip, false));
    }
    for (const [key, id] of this.#heads) {
      if (id === undefined) this.#table("heads").delete(bytesFromKey(key));
      else this.#table("heads").put(id, NOTHING);
    }
    const head = {
      wseq: this.#wseq,
      chainHash: this.#chainHash,
      setSum: this.#setSum,
      maxTimestamp: this.#maxTimestamp,
    };
    this.#table("meta").put(HEAD_KEY, encodeLogHead(head));
    return { head, heads: this.#heads, appended: this.#appended };
  }

  /** Returns the sequence number of an author's tip; undefined if `id` is not one. */
  tipSeq(author: PubKey, id: IntentionId): number | undefined {
    const main = this.#mainTip(author);
    if (main === undefined || equalBytes(main.tip.id, id)) return main?.tip.seq;
    return main.hasBranches ? this.#branch(concatBytes(author, id))?.seq : undefined;
  }

  #mainTip(author: PubKey): AuthorTip | undefined {
    const key = authorKey(author);
    if (this.#tips.has(key)) return this.#tips.get(key);
    const row = this.#table("tips").get(author);
    const main = row && { tip: decodeTip(author, row), hasBranches: row.length > TIP_BYTES, isNew: false };
    this.#tips.set(key, main);
    return main;
  }

  #branch(key: Uint8Array): Tip | undefined {
    const name = bytesKey(key);
    if (this.#branches.has(name)) return this.#branches.get(name);
    const row = this.#table("tips").get(key);
    return row && decodeTip(key, row);
  }

  #moveTip({ author, seq, id, storePrev }: Intention): void {
    const tip = { author, seq, id };
    const main = this.#mainTip(author);
    if (main === undefined || equalBytes(main.tip.id, storePrev)) {
      this.#tips.set(authorKey(author), { tip, hasBranches: main?.hasBranches ?? false, isNew: true });
      return;
    }
    if (!main.hasBranches) this.#tips.set(authorKey(author), { ...main, hasBranches: true, isNew: true });
    const before = concatBytes(author, storePrev);
    if (this.#branches.get(bytesKey(before)) !== undefined) this.#branches.delete(bytesKey(before));
    else if (this.#table("tips").has(before)) this.#branches.set(bytesKey(before), undefined);
    this.#branches.set(bytesKey(concatBytes(author, id)), tip);
  }

  /** A head that was added in this transaction leaves no trace. */
  #removeHead(id: IntentionId): void {
    const key = bytesKey(id);
    if (this.#heads.get(key) !== undefined) this.#heads.delete(key);
    else if (this.#table("heads").has(id)) this.#heads.set(key, undefined);
  }

  /** The author forks only if it already cited `storePrev`, which is then not a tip any more. */
  #noteFork(intention: Intention): boolean {
    const { author, seq, storePrev } = intention;
    if (seq === 0) return false;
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
  readonly tip: Tip;
  readonly hasBranches: boolean;
  readonly isNew: boolean;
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
