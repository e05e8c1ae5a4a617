/**
 * Reads the undamaged records of a log in steps, and groups them into batches that have all their signatures. It trusts
 * no other row of the log. Core.
 */
import {
  bytesKey,
  decodeIntention,
  equalBytes,
  idHash,
  readSeqBe,
  toHex,
  u64be,
  verifyIntention,
  vouchesForPrev,
  type Hash,
  type IntentionId,
} from "@lattice/model";
import { shortHash } from "@lattice/model/internal/short-form";
import type { Storage } from "@lattice/storage";
import type { Offered } from "../ingest/ingest-context.ts";
import { FLOATING_BYTES_MAX } from "../base/limits.ts";
import { prevOf } from "../log/citations.ts";
import type { Coverage } from "../log/coverage.ts";
import { decodeWitness } from "../log/records.ts";
import { StepBudget } from "../base/step-budget.ts";

/** A batch ends at the first signature after this size. */
const BATCH_BYTES = 96 << 10;
/** The voucher of a record is at most this far behind it, or it was lost. */
const VOUCHER_COUNT_MAX = 65_536;
const VOUCHER_BYTES_MAX = 2 * FLOATING_BYTES_MAX;
const NOTHING = new Uint8Array(0);

export type LogRows = Pick<Storage, "table">;

export interface SoundRecord extends Offered {
  readonly id: IntentionId;
  readonly storePrev: IntentionId;
  /** Whether it vouches for the previous one of its author. */
  readonly vouches: boolean;
  readonly wallMs: number;
}

export class SoundRecords {
  readonly #onLost: (line: string) => void;
  readonly #coverage: Coverage | undefined;
  #batch = new OpenBatch();
  #lastKey: Uint8Array = u64be(1);
  #lastChainHash: Hash | undefined;
  /** Complete batches in the order of the log. The caller takes them out. */
  readonly batches: SoundRecord[][] = [];

  /** Leaves out the records that `coverage` has. */
  constructor(onLost: (line: string) => void, coverage?: Coverage) {
    this.#onLost = onLost;
    this.#coverage = coverage;
  }

  /** The position of the last record that was read. */
  get wseq(): number {
    return readSeqBe(this.#lastKey);
  }

  /** Whether the log still has what was read. Redating replaces records. */
  isPrefixOf(log: LogRows): boolean {
    if (this.#lastChainHash === undefined) return true;
    const record = decodeWitness(log.table("witness").get(this.#lastKey) ?? NOTHING);
    return record !== undefined && equalBytes(record.chainHash, this.#lastChainHash);
  }

  /** Reads some records, at most up to `lastWseq`. Returns whether there may be more. */
  read(log: LogRows, lastWseq?: number): boolean {
    const budget = new StepBudget();
    const range = { gt: this.#lastKey, ...(lastWseq !== undefined && { lte: u64be(lastWseq) }) };
    for (const [key, row] of log.table("witness").range(range)) {
      this.#noteMissing(readSeqBe(key) - 1);
      this.#lastKey = key;
      const record = this.#decode(log, key, row);
      if (record !== undefined) this.#add(record);
      budget.spendOnRow(row.length);
      if (record?.signature !== undefined) budget.spendOnSignature();
      if (budget.isSpent) break;
    }
    return budget.isSpent;
  }

  /** Completes the last batch. The log should have had records up to `lastWseq`. */
  end(lastWseq: number): void {
    this.#noteMissing(lastWseq);
    this.#dropUnproven();
    this.#endBatch();
  }

  #decode(log: LogRows, key: Uint8Array, row: Uint8Array): SoundRecord | undefined {
    const record = decodeWitness(row);
    this.#lastChainHash = record?.chainHash;
    const intention = record && decodeIntention(record.body);
    if (record === undefined || intention === undefined || typeof intention === "string") {
      this.#onLost(`witness ${toHex(key)}: unreadable`);
      return undefined;
    }
    if (this.#coverage?.covers(intention) === true) return undefined;
    const { id, hash, author, storePrev } = intention;
    const { body, wallMs } = record;
    const vouches = vouchesForPrev(intention) && this.#coverage?.covers(prevOf(intention)) !== true;
    // If a byte of the body changed, so did the hash, and the index does not have it. If the index or the
    // signature is damaged, the other one still proves the record.
    const isSigned = record.signature !== undefined && verifyIntention(author, hash, record.signature);
    if (isSigned || equalBytes(log.table("index").get(id) ?? NOTHING, key))
      return { body, signature: isSigned ? record.signature : undefined, id, storePrev, vouches, wallMs };
    this.#onLost(`witness ${toHex(key)}: damaged`);
    return undefined;
  }

  #add(record: SoundRecord): void {
    const batch = this.#batch;
    batch.add(record);
    if (batch.isProven && batch.bytes >= BATCH_BYTES) this.#endBatch();
    else if (batch.records.length >= VOUCHER_COUNT_MAX || batch.bytes >= VOUCHER_BYTES_MAX)
      this.#dropUnproven();
  }

  #endBatch(): void {
    if (this.#batch.records.length > 0) this.batches.push(this.#batch.records);
    this.#batch = new OpenBatch();
  }

  /** Removes records whose voucher was lost, and groups the others again. */
  #dropUnproven(): void {
    const vouched = new Set<string>();
    const kept: SoundRecord[] = [];
    for (const record of this.#batch.records.toReversed()) {
      if (record.signature === undefined && !vouched.has(bytesKey(record.id))) {
        this.#onLost(`${shortHash(idHash(record.id))}: its signature was lost`);
        continue;
      }
      if (record.vouches) vouched.add(bytesKey(record.storePrev));
      kept.push(record);
    }
    this.#batch = new OpenBatch();
    for (const record of kept.toReversed()) this.#add(record);
  }

  #noteMissing(lastWseq: number): void {
    if (lastWseq > this.wseq) this.#onLost(`witness ${this.wseq + 1} to ${lastWseq}: missing`);
  }
}

class OpenBatch {
  readonly #unproven = new Set<string>();
  readonly records: SoundRecord[] = [];
  bytes = 0;

  get isProven(): boolean {
    return this.#unproven.size === 0;
  }

  add(record: SoundRecord): void {
    this.records.push(record);
    this.bytes += record.body.length;
    if (record.vouches) this.#unproven.delete(bytesKey(record.storePrev));
    if (record.signature === undefined) this.#unproven.add(bytesKey(record.id));
  }
}
