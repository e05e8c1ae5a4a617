/**
 * Everything in this node's log, including its unsent writes. Driver.
 *
 * It answers this node's own user, and compares the log with receipts. Writes leave the node only through `export`.
 */
import {
  concatBytes,
  equalBytes,
  ID_BYTES,
  LatticeError,
  readSeqBe,
  u64be,
  type Hash,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { FOUND_COUNT_MAX, LOOKUP_STEP_COUNT } from "../base/limits.ts";
import { StepBudget } from "../base/step-budget.ts";
import type { Tip } from "../base/tips.ts";
import { inPastOf } from "../log/causal-past.ts";
import { durableTips } from "../log/durable-tips.ts";
import type { Fork, WitnessLog } from "../log/log.ts";
import type { Witnessed } from "../log/records.ts";
import { commonPart, descendsFrom, type CommonPart } from "./common-part.ts";
import { ExportContent } from "./export-content.ts";
import type { HistoryPorts } from "./ports.ts";
import type { Unsent } from "./unsent.ts";

/** A write, and when this node accepted it. */
export interface HistoryRecord {
  readonly intention: Intention;
  readonly wallMs: number;
  /** Counts the writes in the order of their arrival on this node, from 1. Other nodes count differently, so no method takes it. */
  readonly ordinal: number;
}

/** A write on a walk backwards through the log. */
export interface HistoryStep extends HistoryRecord {
  /** The cursor that continues after it. */
  readonly next: Uint8Array;
  /** It has arrived after the end of the range. The walk returns it anyway, so that each step takes little time. */
  readonly isLater: boolean;
}

export interface HistorySummary {
  /** Includes the genesis, and the writes that a snapshot covers. */
  readonly count: number;
  readonly fingerprint: Uint8Array;
  /** Changes whenever a write is added, redated or taken back. */
  readonly version: Hash;
  readonly maxTimestamp: bigint;
}

export class LocalHistory {
  readonly #ports: HistoryPorts;
  readonly #log: WitnessLog;
  readonly #unsent: Unsent;

  constructor(ports: HistoryPorts, unsent: Unsent) {
    this.#ports = ports;
    this.#log = ports.replica.log;
    this.#unsent = unsent;
  }

  summary(): HistorySummary {
    const { wseq, setSum, chainHash, maxTimestamp } = this.#log.head;
    const count = wseq + (this.#log.coverage?.count ?? 0);
    return { count, fingerprint: setSum.encode(), version: chainHash, maxTimestamp };
  }

  /** Returns undefined if the write is not here. */
  get(id: IntentionId): HistoryRecord | undefined {
    const witnessed = this.#log.get(id);
    return witnessed && toRecord(witnessed);
  }

  /** Whether the write is covered, or in the log with this author and sequence number. */
  holds(write: Tip): boolean {
    if (this.#log.coverage?.covers(write) === true) return true;
    const isWrite = ({ seq, id }: Tip): boolean => seq === write.seq && equalBytes(id, write.id);
    if (this.#log.cachedTipsOf(write.author).some(isWrite)) return true;
    const intention = this.#log.get(write.id)?.intention;
    return intention?.seq === write.seq && equalBytes(intention.author, write.author);
  }

  isOnDisk(write: Tip): boolean {
    if (this.#log.coverage?.covers(write) === true) return true;
    return (this.#log.wseqOf(write.id) ?? Infinity) <= this.#ports.commits.durableWseq;
  }

  /** The latest write of each author, or of one. An author that forked has several. */
  tips(author?: PubKey): Tip[] {
    return author ? [...this.#log.cachedTipsOf(author)] : this.#log.tips();
  }

  /** Like `tips`, for the writes that are on disk. */
  durableTips(author?: PubKey): readonly Tip[] {
    return durableTips(this.#log, this.tips(author), this.#ports.commits.durableWseq);
  }

  /** The write that this node's next one continues. */
  ownTip(): Tip {
    return this.#ports.replica.ownChain.tip();
  }

  forks(): Fork[] {
    return this.#log.forks();
  }

  /** Returns a function that gives the present form of these writes. Their ids change if they are redated. */
  track(writes: readonly Tip[]): () => Tip[] {
    const positions = writes.map(({ id }) => this.#log.wseqOf(id));
    return () =>
      positions.map((wseq, at) => (wseq === undefined ? writes[at]! : this.#log.at(wseq).intention));
  }

  /** Returns those candidates that the author of `id` had seen; undefined if the search would take too long. */
  inPastOf(id: IntentionId, candidates: readonly IntentionId[]): readonly IntentionId[] | undefined {
    return inPastOf(this.#log, id, candidates);
  }

  /** Whether `tip` is `earlier` or follows it in their author's chain. Both must be here. */
  descendsFrom(tip: Tip, earlier: Tip): boolean {
    return descendsFrom(this.#log, tip, earlier);
  }

  /** The part of an author's chain that all holders have. Each holder is a list of that author's tips, which must be here. */
  commonPart(author: PubKey, holders: readonly (readonly Tip[])[]): CommonPart {
    return commonPart(this.#log, author, holders);
  }

  /**
   * Yields the writes in the order of their arrival, or in reverse. Each comes with the cursor that starts a list at it.
   * An empty cursor starts at the first one.
   */
  *list(
    cursor: Uint8Array,
    { reverse }: { reverse: boolean },
  ): Generator<HistoryRecord & { cursor: Uint8Array }, undefined> {
    const log = this.#log;
    const from = cursor.length > 0 ? positionOf(cursor) : reverse ? Infinity : 1;
    const isHere = (wseq: number): boolean => wseq >= 1 && wseq <= log.head.wseq;
    for (let wseq = reverse ? Math.min(from, log.head.wseq) : from; isHere(wseq); wseq += reverse ? -1 : 1)
      yield { ...toRecord(log.at(wseq)), cursor: u64be(wseq) };
  }

  /** Names the writes that are on disk now. It is valid only for this copy of the log, and until one of them is redated. */
  position(): Uint8Array {
    return this.#positionAt(Math.min(this.#ports.commits.durableWseq, this.#log.head.wseq));
  }

  hasPosition(position: Uint8Array): boolean {
    if (position.length !== 16) return false;
    const wseq = readSeqBe(position);
    return wseq <= this.#log.head.wseq && equalBytes(position, this.#positionAt(wseq));
  }

  /**
   * Returns the next write of a walk backwards from `until`; undefined at the end. An empty cursor starts the walk. It goes by time,
   * or with `since` by arrival, down to that position. An empty `since` is the start of the log. Both must pass `hasPosition`.
   */
  stepBack(
    { since, until }: { since: Uint8Array | undefined; until: Uint8Array },
    cursor: Uint8Array,
  ): HistoryStep | undefined {
    const log = this.#log;
    const end = readSeqBe(until);
    if (since !== undefined) {
      const wseq = cursor.length === 0 ? end : Math.min(end, positionOf(cursor) - 1);
      if (wseq <= (since.length === 0 ? 0 : readSeqBe(since))) return undefined;
      return { ...toRecord(log.at(wseq)), next: u64be(wseq), isLater: false };
    }
    if (cursor.length !== 0 && cursor.length !== ID_BYTES) throw invalidCursor();
    const [id] = log.idsBackwards(cursor.length === 0 ? undefined : cursor);
    const found = id && log.get(id);
    return found && { ...toRecord(found), next: found.intention.id, isLater: found.wseq > end };
  }

  /** Finds ids that start with `prefix`, or whose hash does. Works in steps, because no index is sorted by hash. */
  async search(prefix: Uint8Array, signal?: AbortSignal): Promise<IntentionId[]> {
    const pacer = this.#ports.store.pacer(signal);
    const found: IntentionId[] = [];
    let from: IntentionId | undefined;
    do {
      await pacer.pause();
      const step = this.#log.searchByPrefix(prefix, { from, count: LOOKUP_STEP_COUNT });
      found.push(...step.found);
      from = step.next;
    } while (from !== undefined && found.length < FOUND_COUNT_MAX);
    return found;
  }

  /**
   * Yields the present writes in the order of their ids, in steps of about a millisecond. Throws `unavailable` if one of them is
   * redated or taken back between two steps, because the walk could then miss it.
   */
  *inIdOrder(): Iterable<Intention[]> {
    const log = this.#log;
    const { wseq: lastWseq, chainHash } = log.head;
    for (let step = nextStep(log); step.length > 0; step = nextStep(log, step.at(-1)!.intention.id)) {
      yield step.filter(({ wseq }) => wseq <= lastWseq).map(({ intention }) => intention);
      if (log.head.wseq < lastWseq || !equalBytes(log.chainHashAt(lastWseq), chainHash))
        throw new LatticeError(
          "unavailable",
          "writes were redated or taken back during the copy: copy the store again",
        );
    }
  }

  /**
   * Selects the present writes for an export that continues one with the tips `since`. Resolves when they count as sent, on disk,
   * so that they are never redated after they have left.
   */
  async export(since: readonly IntentionId[]): Promise<ExportContent> {
    const content = new ExportContent(this.#ports, since);
    await Promise.all([this.#unsent.releaseAll(), this.#unsent.noteExported()]);
    return content;
  }

  #positionAt(wseq: number): Uint8Array {
    return concatBytes(u64be(wseq), this.#log.chainHashAt(wseq).subarray(0, 8));
  }
}

function toRecord({ intention, wallMs, wseq }: Witnessed): HistoryRecord {
  return { intention, wallMs, ordinal: wseq };
}

function positionOf(cursor: Uint8Array): number {
  const wseq = cursor.length === 8 ? readSeqBe(cursor) : 0;
  if (wseq > 0 && Number.isSafeInteger(wseq)) return wseq;
  throw invalidCursor();
}

function invalidCursor(): LatticeError {
  return new LatticeError("invalid-argument", "invalid cursor; pass `next` of the previous page");
}

function nextStep(log: WitnessLog, after?: IntentionId): Witnessed[] {
  const budget = new StepBudget();
  const step: Witnessed[] = [];
  for (const id of log.ids(after)) {
    if (after !== undefined && equalBytes(id, after)) continue;
    const record = log.get(id)!;
    step.push(record);
    budget.spendOnRow(record.intention.body.length);
    if (budget.isSpent) break;
  }
  return step;
}
