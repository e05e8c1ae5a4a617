/**
 * Compares this node's state with the summaries in receipts, so that members who never meet still find a difference. Core.
 *
 * A receipt gives a verdict only while this node has exactly its writes. Further writes do not mend a difference, so
 * it stands until a later receipt of that member shows the same state, or none. That may be after a restart.
 */
import { bytesKey, equalBytes, type PubKey } from "@lattice/model";
import type { MemberCode, SharedStore, StateSummary } from "@lattice/kernel/internal";
import { equalTips, fitTips, isWithdrawal, type Receipt } from "./receipt.ts";

/** Keeps the code of the members that have differed, by `bytesKey`. */
export interface SavedDifferences {
  load(): Map<string, MemberCode>;
  /** Without `code`, the difference has ended. */
  put(member: PubKey, code: MemberCode | undefined): void;
}

export class ReceiptStates {
  readonly #store: SharedStore;
  /** The latest receipt of each other member. */
  readonly #others: ReadonlyMap<string, Receipt>;
  readonly #opened = new WeakMap<Receipt, StateSummary>();
  readonly #differences: Map<string, MemberCode>;
  readonly #saved: SavedDifferences | undefined;

  constructor(store: SharedStore, others: ReadonlyMap<string, Receipt>, saved?: SavedDifferences) {
    this.#store = store;
    this.#others = others;
    this.#saved = saved;
    this.#differences = saved?.load() ?? new Map<string, MemberCode>();
  }

  /** The summary for this node's next receipt. Undefined if the state has writes that the receipt would not name. */
  own(): StateSummary | undefined {
    const { state, history, roster } = this.#store;
    if (state === undefined || !history.isDurable(history.end)) return undefined;
    if (!equalBytes(history.fingerprint(), history.local.summary().fingerprint)) return undefined;
    const waiting = [...this.#others.values()].filter(
      (receipt) => this.needsResults(receipt) && roster.can(receipt.member, "read"),
    );
    return state.summaries.own(waiting.map((receipt) => this.#summaryIn(receipt)!));
  }

  /** The code with which a member has differed from this node; undefined if no difference is known. */
  differenceWith(member: PubKey): MemberCode | undefined {
    return this.#differences.get(bytesKey(member));
  }

  /** The version of a member's code for the store type, if its latest receipt has a summary. */
  schemaOf(member: PubKey): number | undefined {
    const receipt = this.#others.get(bytesKey(member));
    return receipt && this.#summaryIn(receipt)?.schema;
  }

  /** Whether any member has differed. */
  get hasDifferences(): boolean {
    return this.#differences.size > 0;
  }

  /** Judges some receipts, or all. Returns whether a difference has appeared or gone. */
  compare(receipts: Iterable<Receipt> = this.#others.values()): boolean {
    const summaries = this.#store.state?.summaries;
    if (summaries === undefined) return false;
    let hasChanged = false;
    for (const receipt of receipts) {
      const key = bytesKey(receipt.member);
      const wasDifferent = this.#differences.has(key);
      const summary = this.#summaryIn(receipt);
      const verdict = summary && summaries.compare(summary);
      if (verdict === "different") this.#differences.set(key, summary!);
      else if (wasDifferent && (verdict === "same" || this.#showsNothing(receipt)))
        this.#differences.delete(key);
      if (wasDifferent === this.#differences.has(key)) continue;
      this.#saved?.put(receipt.member, this.#differences.get(key));
      hasChanged = true;
    }
    return hasChanged;
  }

  /** Whether the member waits for this node's results, because it has another layout. */
  needsResults(receipt: Receipt): boolean {
    const summary = this.#summaryIn(receipt);
    return summary !== undefined && this.#store.state?.summaries.needsResults(summary) === true;
  }

  /** The member has given up its copy, or has all writes and no complete state, as when it has paused. */
  #showsNothing(receipt: Receipt): boolean {
    if (isWithdrawal(receipt)) return true;
    return receipt.state === undefined && equalTips(receipt.tips, fitTips(this.#store.history.tips()));
  }

  /** A summary that does not open is tried again, because its key may come. */
  #summaryIn(receipt: Receipt): StateSummary | undefined {
    if (receipt.state === undefined) return undefined;
    const summary =
      this.#opened.get(receipt) ?? this.#store.state?.summaries.open(receipt.state, receipt.member);
    if (summary !== undefined) this.#opened.set(receipt, summary);
    return summary;
  }
}
