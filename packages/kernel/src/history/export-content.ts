/** Selects the records of one store that go into an export. It keeps one bit per record and no open range scan. */
import { advice, bytesKey, LatticeError, reason, type IntentionId } from "@lattice/model";
import { EXPORT_STEP_BYTES } from "../base/limits.ts";
import type { Tip } from "../base/tips.ts";
import type { Offered } from "../ingest/ingest-context.ts";
import { prevOf } from "../log/citations.ts";
import type { WitnessLog } from "../log/log.ts";
import { toBatches } from "../log/outgoing.ts";
import type { Witnessed } from "../log/records.ts";
import type { HistoryPorts } from "./ports.ts";

/** The genesis is record 1, and goes into the header. */
const FIRST_WSEQ = 2;

export class ExportContent {
  readonly #store: HistoryPorts["store"];
  readonly #log: WitnessLog;
  readonly tips: readonly Tip[];
  /** These intentions and the earlier ones of their authors are left out. */
  readonly base: readonly IntentionId[];
  readonly #lastWseq: number;
  readonly #leftOut: Uint8Array;
  #firstWseq = FIRST_WSEQ;
  #leftOutCount = 0;

  /** Takes the log as it is now. Ignores ids in `since` that it lacks, because they may be on another branch. */
  constructor({ store, replica: { log } }: HistoryPorts, since: readonly IntentionId[]) {
    this.#store = store;
    this.#log = log;
    this.tips = log.tips();
    this.base = since.filter((id) => log.has(id));
    this.#lastWseq = log.head.wseq;
    this.#leftOut = new Uint8Array((this.#lastWseq >>> 3) + 1);
  }

  get count(): number {
    return this.#lastWseq - this.#firstWseq + 1 - this.#leftOutCount;
  }

  /** Follows all chains backwards until each has met the base. Unlike sequence numbers, this is exact for forks. */
  async leaveOutBase(signal: AbortSignal): Promise<void> {
    if (this.base.length === 0) return;
    const genesis = bytesKey(this.#log.at(1).intention.id);
    const old = new Set([genesis, ...this.base.map(bytesKey)]);
    const isCovered = (write: Tip): boolean => this.#log.coverage?.covers(write) === true;
    const fresh = new Set(this.tips.flatMap((tip) => (isCovered(tip) ? [] : bytesKey(tip.id)))).difference(
      old,
    );
    const pacer = this.#store.pacer(signal);
    let bytes = 0;
    let wseq = this.#lastWseq;
    for (; fresh.size > 0; wseq--) {
      const { intention } = this.#intactRecord(wseq);
      const { id, storePrev, body } = intention;
      // A chain ends at the snapshot as it does at the genesis.
      const prev = isCovered(prevOf(intention)) ? genesis : bytesKey(storePrev);
      if (old.delete(bytesKey(id))) {
        this.#leaveOut(wseq);
        old.add(prev);
        fresh.delete(prev);
      } else {
        fresh.delete(bytesKey(id));
        if (!old.has(prev)) fresh.add(prev);
      }
      bytes += body.length;
      if (bytes < EXPORT_STEP_BYTES) continue;
      await pacer.pause();
      bytes = 0;
    }
    this.#firstWseq = wseq + 1;
  }

  /** Lets other work run between two batches. */
  async *batches(): AsyncIterable<readonly Offered[]> {
    for (const { items } of toBatches(this.#log, this.#records())) {
      yield items;
      await this.#store.turn();
    }
  }

  *#records(): Iterable<Witnessed> {
    for (let wseq = this.#firstWseq; wseq <= this.#lastWseq; wseq++)
      if ((this.#leftOut[wseq >>> 3]! & (1 << (wseq & 7))) === 0) yield this.#intactRecord(wseq);
  }

  /** A changed record has another id. Without this check, the damage would show only when the backup is needed. */
  #intactRecord(wseq: number): Witnessed {
    const record = this.#log.at(wseq);
    if (this.#log.has(record.intention.id)) return record;
    throw new LatticeError(
      "corrupt",
      reason`log.db is damaged at record ${wseq}: ${advice("rebuild", "rebuild the store")}, then export again`,
    );
  }

  #leaveOut(wseq: number): void {
    this.#leftOut[wseq >>> 3]! |= 1 << (wseq & 7);
    this.#leftOutCount += 1;
  }
}
