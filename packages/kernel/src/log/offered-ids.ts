/**
 * Keeps a fingerprint tree of all offered intentions, so that two nodes can find out quickly what one of them lacks. Core.
 *
 * Writes do not wait for the tree. It is brought up to date in steps before it is used. So it costs nothing in a store that is
 * never compared, and a log without a tree gets one.
 *
 * A row of `meta` says what the tree has: wseq u64 ‖ own seq u64 ‖ id [0 or 40]. These are all offered intentions up to
 * `wseq`, except those by this node from `own seq` on, which were not offered at the time. At first the tree is filled in the
 * order of ids, up to `id`. An intention may be added twice, which changes nothing.
 */
import {
  concatBytes,
  ID_BYTES,
  readSeqBe,
  u64be,
  utf8,
  ZERO_ID,
  compareBytes,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { Storage } from "@lattice/storage";
import { FingerprintTree, insertIds } from "./fingerprint-tree.ts";
import { INDEX_STEP_BYTES, INDEX_STEP_COUNT } from "../base/limits.ts";
import type { WitnessLog } from "./log.ts";
import type { OfferedLog } from "./offered-log.ts";
import type { Witnessed } from "./records.ts";
import { removeRows } from "../base/tables.ts";

const KEY = utf8("fingerprints");
const TREE_TABLE = "fingerprints";
const ALL_SEQS = Number.MAX_SAFE_INTEGER;

interface Progress {
  readonly wseq: number;
  readonly ownSeq: number;
  /** Undefined once everything from before the tree is in it. */
  readonly filledTo: IntentionId | undefined;
}

export interface OfferedIdsOptions {
  readonly storage: Storage;
  readonly log: WitnessLog;
  readonly offered: OfferedLog;
  readonly self: PubKey;
}

export class OfferedIds {
  readonly #options: OfferedIdsOptions;
  /** A tree that is wrong is built again once. If it stays wrong, the log itself is damaged. */
  #wasRebuilt = false;

  constructor(options: OfferedIdsOptions) {
    this.#options = options;
  }

  /** Whether the tree lacks so much that it should be brought up to date in advance. */
  get isFarBehind(): boolean {
    const progress = this.#progress();
    return progress.filledTo !== undefined || this.#options.log.head.wseq - progress.wseq >= INDEX_STEP_COUNT;
  }

  /** Adds a limited number of intentions. Returns the tree once it has all of them; it is valid until the next call. */
  advance(): FingerprintTree | undefined {
    const { storage, offered } = this.#options;
    if (this.#removeOldTree()) return undefined;
    const before = this.#progress();
    const { ids, progress } = this.#next(before);
    if (ids.length > 0 || !isSame(before, progress)) {
      storage.transaction((table) => {
        if (ids.length > 0) insertIds(table(TREE_TABLE), ids.toSorted(compareBytes));
        table("meta").put(KEY, encodeProgress(progress));
      });
    }
    if (!this.#hasAll(progress)) return undefined;
    const tree = new FingerprintTree(storage.table(TREE_TABLE));
    const isRight = tree.sum(undefined, undefined).equals(offered.setSum);
    if (isRight || this.#wasRebuilt) {
      this.#wasRebuilt = !isRight;
      return tree;
    }
    this.#wasRebuilt = true;
    storage.transaction((table) => table("meta").delete(KEY));
    return undefined;
  }

  /** Removes part of a tree that was given up. Returns false if nothing of it is left. */
  #removeOldTree(): boolean {
    const { storage } = this.#options;
    if (storage.table("meta").has(KEY)) return false;
    return storage.transaction((table) => removeRows(table(TREE_TABLE), INDEX_STEP_COUNT)) > 0;
  }

  #progress(): Progress {
    const row = this.#options.storage.table("meta").get(KEY);
    if (row !== undefined) return decodeProgress(row);
    return { wseq: this.#options.log.head.wseq, ownSeq: this.#hiddenSeq, filledTo: ZERO_ID };
  }

  /** This node's intentions from here on are not offered. */
  get #hiddenSeq(): number {
    return this.#options.offered.hidden?.seq ?? ALL_SEQS;
  }

  #hasAll({ wseq, ownSeq, filledTo }: Progress): boolean {
    return filledTo === undefined && ownSeq >= this.#hiddenSeq && wseq === this.#options.log.head.wseq;
  }

  #next(progress: Progress): { ids: IntentionId[]; progress: Progress } {
    if (progress.filledTo !== undefined) return this.#nextById(progress, progress.filledTo);
    if (progress.ownSeq < this.#hiddenSeq) return this.#nextReleased(progress);
    return this.#nextInLog(progress);
  }

  #nextById(progress: Progress, from: IntentionId): { ids: IntentionId[]; progress: Progress } {
    const { log, offered } = this.#options;
    const step = new Step();
    for (const id of log.ids(from)) {
      if (step.isFull) return { ids: step.ids, progress: { ...progress, filledTo: id } };
      // An id does not name its author, so the record must be read to see whether it is an unsent write.
      const mayBeHidden = offered.hidden !== undefined && log.wseqOf(id)! >= offered.hidden.wseq;
      if (mayBeHidden) step.read(log.get(id)!, offered);
      else step.add(id);
    }
    return { ids: step.ids, progress: { ...progress, filledTo: undefined } };
  }

  /** Own intentions that were offered since the tree went past them. */
  #nextReleased(progress: Progress): { ids: IntentionId[]; progress: Progress } {
    const { log, offered, self } = this.#options;
    const step = new Step();
    for (const { seq, wseq } of log.chain(self, progress.ownSeq)) {
      if (seq >= this.#hiddenSeq) break;
      if (step.isFull && seq > progress.ownSeq)
        return { ids: step.ids, progress: { ...progress, ownSeq: seq } };
      if (wseq > progress.wseq) step.add(undefined);
      else step.read(log.at(wseq), offered);
    }
    return { ids: step.ids, progress: { ...progress, ownSeq: this.#hiddenSeq } };
  }

  #nextInLog(progress: Progress): { ids: IntentionId[]; progress: Progress } {
    const { log, offered } = this.#options;
    const step = new Step();
    let { wseq } = progress;
    while (wseq < log.head.wseq && !step.isFull) step.read(log.at(++wseq), offered);
    return { ids: step.ids, progress: { ...progress, wseq, ownSeq: this.#hiddenSeq } };
  }
}

/** Collects ids until it has looked at enough for one turn. */
class Step {
  readonly ids: IntentionId[] = [];
  #count = 0;
  #bytes = 0;

  get isFull(): boolean {
    return this.#count >= INDEX_STEP_COUNT || this.#bytes >= INDEX_STEP_BYTES;
  }

  /** Counts an intention, which is left out if it has no `id`. */
  add(id: IntentionId | undefined): void {
    this.#count += 1;
    if (id !== undefined) this.ids.push(id);
  }

  read(witnessed: Witnessed, offered: OfferedLog): void {
    this.#bytes += witnessed.intention.body.length;
    this.add(offered.isOffered(witnessed) ? witnessed.intention.id : undefined);
  }
}

function isSame(a: Progress, b: Progress): boolean {
  return a.wseq === b.wseq && a.ownSeq === b.ownSeq && a.filledTo === b.filledTo;
}

function encodeProgress({ wseq, ownSeq, filledTo }: Progress): Uint8Array {
  return concatBytes(u64be(wseq), u64be(ownSeq), filledTo ?? new Uint8Array(0));
}

function decodeProgress(row: Uint8Array): Progress {
  const filledTo = row.length < 16 + ID_BYTES ? undefined : (row.slice(16, 16 + ID_BYTES) as IntentionId);
  return { wseq: readSeqBe(row, 0), ownSeq: readSeqBe(row, 8), filledTo };
}
