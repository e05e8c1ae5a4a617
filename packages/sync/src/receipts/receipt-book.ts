/**
 * The latest receipt of each member of one store, including this node's own. Core.
 *
 * Invariants
 *  1. This node's receipt names only intentions that are durable in its log.
 *  2. A receipt is passed on only after its signature was verified. One that comes from its own member needs no check
 *     before that, because the channel is authenticated.
 */
import { bytesKey, equalBytes, LatticeError, type Clock, type PubKey, type Signer } from "@lattice/model";
import type { SharedStore, StateSummary } from "@lattice/kernel/internal";
import { sync } from "@lattice/proto";
import { ReceiptStates, type SavedDifferences } from "./receipt-states.ts";
import { equalTips, fitTips, isLater, signReceipt, verifyReceipt, type Receipt } from "./receipt.ts";

export interface ReceiptBookOptions {
  readonly store: SharedStore;
  readonly signer: Signer;
  readonly clock: Clock;
  /** The receipts of other members from before the store was opened. */
  readonly saved: readonly Receipt[];
  readonly differences?: SavedDifferences;
  /** While this returns true, this node's receipt names nothing. */
  readonly isWithdrawn?: () => boolean;
}

export class ReceiptBook {
  readonly #options: ReceiptBookOptions;
  readonly #others = new Map<string, Receipt>();
  readonly #verified = new WeakSet<Receipt>();
  #own: Receipt | undefined;
  /** The summary in `#own`. */
  #ownSummary: StateSummary | undefined;
  /** The greatest serial with this node's key. After a restored backup, it comes from the lost log. */
  #serial = 0;
  /**
   * Whether a peer holds a receipt from an earlier copy of this node, such as one before a restored backup, that names
   * other tips and counts as later than `#own`. A new receipt must then replace it.
   */
  #isContradicted = false;
  readonly states: ReceiptStates;

  constructor(options: ReceiptBookOptions) {
    this.#options = options;
    this.states = new ReceiptStates(options.store, this.#others, options.differences);
    for (const receipt of options.saved) this.#others.set(bytesKey(receipt.member), receipt);
  }

  /** Undefined before the first session. */
  get own(): Receipt | undefined {
    return this.#own;
  }

  /** By `bytesKey` of the member. */
  get others(): ReadonlyMap<string, Receipt> {
    return this.#others;
  }

  /** Signs a new receipt unless the latest one describes the log and the state. Throws if the store is closed. */
  renew(): void {
    const { store, signer, clock, isWithdrawn } = this.#options;
    const tips = isWithdrawn?.() === true ? [] : fitTips(store.history.durableTips());
    const summary = tips.length === 0 ? undefined : this.states.own();
    // A node that has paused no longer shows what its summary says.
    const isRetracted = this.#ownSummary !== undefined && store.gate.find("needs-update") !== undefined;
    const isValid = !this.#isContradicted && !isRetracted && this.#ownNames(tips);
    if (isValid && !this.#isNew(summary)) return;
    const state = summary && store.state?.summaries.seal(summary);
    if (isValid && state === undefined) return;
    const timeMs = Math.max(0, Math.floor(clock.now()));
    // The time makes the first receipt after a restart or a restored backup the latest one, unless the clock went back.
    const serial = Math.min(Math.max(timeMs, this.#serial + 1), Number.MAX_SAFE_INTEGER);
    this.#own = signReceipt(signer, store.genesisHash, { copy: store.instance, serial, timeMs, tips, state });
    this.#ownSummary = state && summary;
    this.#serial = serial;
    this.#isContradicted = false;
  }

  /** Returns whether the receipt is later than the one kept for its member. Throws `invalid-argument` if the sender forged it. */
  add(receipt: Receipt, sender: PubKey): boolean {
    const key = bytesKey(receipt.member);
    const isOwn = equalBytes(receipt.member, this.#options.signer.publicKey);
    if (!isLater(receipt, isOwn ? this.#own : this.#others.get(key))) return false;
    if (!equalBytes(receipt.member, sender) && !this.#verify(receipt))
      throw new LatticeError("invalid-argument", "the peer sent a receipt with an invalid signature");
    if (isOwn) {
      this.#serial = Math.max(this.#serial, receipt.serial);
      this.#isContradicted ||= !this.#ownNames(receipt.tips);
    } else this.#others.set(key, receipt);
    return true;
  }

  /** Must be called before one of `others` is passed on. Drops it and returns false if its signature is invalid. */
  approve(receipt: Receipt): boolean {
    if (this.#verify(receipt)) return true;
    this.#others.delete(bytesKey(receipt.member));
    return false;
  }

  /** A state that is incomplete for a while is no news. */
  #isNew(summary: StateSummary | undefined): boolean {
    if (summary === undefined || this.#ownSummary === undefined) return summary !== undefined;
    return !equalBytes(sync.StateSummary.toBinary(summary), sync.StateSummary.toBinary(this.#ownSummary));
  }

  #ownNames(tips: Receipt["tips"]): boolean {
    return this.#own !== undefined && equalTips(this.#own.tips, tips);
  }

  #verify(receipt: Receipt): boolean {
    if (!this.#verified.has(receipt) && !verifyReceipt(receipt, this.#options.store.genesisHash))
      return false;
    this.#verified.add(receipt);
    return true;
  }
}
