/**
 * The receipts of all stores of a node: runs their exchanges, saves them, and lets callers wait for them. Service.
 *
 * A receipt is a member's signed statement of the tips that it has on disk. Each store has one `ReceiptExchange`, which all
 * its sessions share. This class keeps the latest receipt of each member, and notes members that refuse a store. It draws no
 * conclusions about writes: `Holdings` does that.
 */
import { bytesKey, equalBytes, LatticeError, type Clock, type PubKey, type Signer } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import {
  isWithdrawal,
  ReceiptExchange,
  type Receipt,
  type SessionExtension,
  type SessionPort,
  type SyncSession,
} from "@lattice/sync";
import type { Inventory } from "../../../stores/inventory.ts";
import { HURRY_AGAIN_MS, HURRY_AGAIN_MS_MAX, RECEIPTS_REFRESH_MS } from "../../../limits.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { SavedReceipts } from "./saved-receipts.ts";
import type { Logged } from "../../../error-log.ts";
import type { Features, NodeFeature } from "../../../feature.ts";

export interface ReceiptsOptions {
  /** See `NodeOptions`. */
  readonly receiptsSaveMs?: number | undefined;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly inventory: Inventory;
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly features: Features;
  readonly holderChanges: { note(store: Store, what: "writes"): void };
  readonly logged: Logged;
}

export interface WaitLimit {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

interface Waiter {
  readonly store: Store;
  check(): void;
  end(): void;
}

export class Receipts implements NodeFeature {
  readonly #options: ReceiptsOptions;
  readonly #saved: SavedReceipts;
  readonly #exchanges = new WeakMap<Store, ReceiptExchange>();
  /** See `Inventory.refusals`. */
  readonly #refusals = new WeakMap<Store, Map<string, number>>();
  /** The stores of each running `withdraw`. */
  readonly #withdrawals = new Set<ReadonlySet<Store>>();
  /** See `isDoubted`. */
  readonly #doubted = new WeakSet<Receipt>();
  readonly #waiters = new Set<Waiter>();
  /** These stores get no more receipts, although they stay open until all features have let go of them. */
  readonly #detached = new WeakSet<Store>();

  constructor(options: ReceiptsOptions) {
    this.#options = options;
    this.#saved = new SavedReceipts(options);
  }

  extend(session: SessionPort): SessionExtension {
    return this.exchangeOf(session.store).extend(session);
  }

  onHello({ store, peer, apart }: SyncSession): void {
    this.#noteAnswer(store, peer, "accepted");
    const receipt = apart && this.of(store, peer);
    if (receipt === undefined || isWithdrawal(receipt)) return;
    this.#saved.remove(store.id, peer);
    this.doubt(store, peer);
  }

  /** The member's receipt stops counting until the member repeats or replaces it. */
  doubt(store: Store, member: PubKey): void {
    const receipt = this.of(store, member);
    if (receipt === undefined || this.#doubted.has(receipt)) return;
    this.#doubted.add(receipt);
    this.#options.holderChanges.note(store, "writes");
    this.#checkWaiters(store);
  }

  #endDoubtIfRepeated(store: Store, member: PubKey): void {
    const receipt = this.of(store, member);
    if (receipt === undefined || !this.#doubted.has(receipt)) return;
    if (!this.exchangeOf(store).isFresh(member)) return;
    this.#doubted.delete(receipt);
    this.#saved.add(store.id, receipt);
    this.#options.holderChanges.note(store, "writes");
  }

  /**
   * Whether the member of a receipt has come back without repeating it: on another checkpoint, or silent when asked. It
   * may have been restored from a backup.
   */
  isDoubted(receipt: Receipt): boolean {
    return this.#doubted.has(receipt);
  }

  /** A member that has deleted a store can only refuse. */
  onRefused({ store, peer }: SyncSession): void {
    this.#noteAnswer(store, peer, "refused");
  }

  /** A receipt is stale only while its member is connected, so the end of a session may end a wait. */
  onSessionEnded({ store }: SyncSession): void {
    const { catalog } = this.#options;
    for (const waiter of this.#waiters) {
      const isAffected = waiter.store === store || catalog.rootOf(waiter.store)?.store === store;
      if (isAffected && waiter.store.isOpen) waiter.check();
    }
  }

  onMembersChanged(root: Store): void {
    if (root.parent !== undefined) return;
    for (const store of [root, ...this.#options.catalog.below(root)])
      this.#exchanges.get(store)?.noteMembersChanged();
  }

  exchangeOf(store: Store): ReceiptExchange {
    const known = this.#exchanges.get(store);
    if (known !== undefined) return known;
    const exchange = new ReceiptExchange({
      signer: this.#options.signer,
      clock: this.#options.clock,
      store,
      saved: this.#saved.load(store.id),
      differences: {
        load: () => this.#options.inventory.differences(store.id),
        put: (member, code) => this.#options.inventory.putDifference(store.id, member, code),
      },
      members: () => this.#options.membership.peersOf(store),
      isWithdrawn: () => this.isWithdrawn(store),
      onReceipt: (receipt) => {
        this.#saved.add(store.id, receipt);
        this.#options.holderChanges.note(store, "writes");
        if (!isWithdrawal(receipt)) return;
        // A withdrawal is saved at once. Otherwise the member's earlier receipt would count again after a crash.
        this.#saved.save();
        void this.#options.features.emit("onAbsent", store, receipt.member);
      },
      onDifference: () => {
        this.#options.holderChanges.note(store, "writes");
        // This node's code may have changed unnoticed. If the replay fails, the difference is still reported.
        store.checkCode().catch(() => undefined);
      },
      onFrame: (peer) => {
        this.#endDoubtIfRepeated(store, peer);
        this.#checkWaiters(store);
      },
    });
    this.#exchanges.set(store, exchange);
    return exchange;
  }

  /** The latest receipt of a member, which may be this node. */
  of(store: Store, member: PubKey): Receipt | undefined {
    if (equalBytes(member, store.author)) return this.#exchanges.get(store)?.book.own;
    return this.exchangeOf(store).book.others.get(bytesKey(member));
  }

  /** The members of which this node has a receipt or a refusal, by `bytesKey`. */
  heardFrom(store: Store): Set<string> {
    return new Set([...this.exchangeOf(store).book.others.keys(), ...this.#refusalsOf(store).keys()]);
  }

  /** Whether a member is known not to have a store: it has withdrawn its receipt, or has refused a session since. */
  isAbsent(store: Store, member: PubKey): boolean {
    return isWithdrawal(this.of(store, member)) || this.#hasRefused(store, member);
  }

  /** Like `isAbsent`, but not for a member that has had the store and only refuses: its copy may be closed for a repair. */
  isCertainlyAbsent(store: Store, member: PubKey): boolean {
    return this.isAbsent(store, member) && (this.of(store, member)?.tips.length ?? 0) === 0;
  }

  /**
   * Like `isCertainlyAbsent`, but not for a member that has only withdrawn. It does that before it hands its files over, and
   * may have failed in between.
   */
  hasNothingLeft(store: Store, member: PubKey): boolean {
    return this.isCertainlyAbsent(store, member) && this.#hasRefused(store, member);
  }

  /** Whether a member has refused a session, and has signed no receipt since. */
  #hasRefused(store: Store, member: PubKey): boolean {
    const serialAtRefusal = this.#refusalsOf(store).get(bytesKey(member));
    const latestSerial = this.of(store, member)?.serial ?? 0;
    return serialAtRefusal !== undefined && serialAtRefusal >= latestSerial;
  }

  #noteAnswer(store: Store, member: PubKey, answer: "refused" | "accepted"): void {
    const refusals = this.#refusalsOf(store);
    const serial = answer === "refused" ? (this.of(store, member)?.serial ?? 0) : undefined;
    if (serial === refusals.get(bytesKey(member))) return;
    if (serial === undefined) refusals.delete(bytesKey(member));
    else refusals.set(bytesKey(member), serial);
    this.#options.inventory.putRefusal(store.id, member, serial);
    this.#options.holderChanges.note(store, "writes");
    if (serial !== undefined) void this.#options.features.emit("onAbsent", store, member);
  }

  #refusalsOf(store: Store): Map<string, number> {
    if (!this.#refusals.has(store)) this.#refusals.set(store, this.#options.inventory.refusals(store.id));
    return this.#refusals.get(store)!;
  }

  /** Whether this node has stopped counting as a holder of a store. */
  isWithdrawn(store: Store): boolean {
    if (this.#withdrawals.values().some((stores) => stores.has(store))) return true;
    return this.#options.catalog.rootOf(store)?.row.leaving?.isHandedOver === true;
  }

  /** Withdraws this node's receipts while `work` runs. */
  async withdraw<T>(stores: readonly Store[], work: () => Promise<T>): Promise<T> {
    const withdrawal = new Set(stores);
    this.#withdrawals.add(withdrawal);
    try {
      this.announce(stores);
      return await work();
    } finally {
      this.#withdrawals.delete(withdrawal);
      this.announce(stores);
    }
  }

  /** Must be called when `isWithdrawn` may have changed. */
  announce(stores: readonly Store[]): void {
    for (const store of stores) if (store.isOpen) this.#exchanges.get(store)?.announce();
  }

  /** See `SavedReceipts.signedMs`. */
  signedMs(receipt: Receipt): number {
    return this.#saved.signedMs(receipt);
  }

  /**
   * Asks for receipts, and calls `isDone` after each one, and after the end of a session. Also resolves when the time is
   * up or the store closes.
   */
  async until(store: Store, isDone: () => boolean, { timeoutMs, signal }: WaitLimit): Promise<void> {
    if (signal?.aborted === true) throw LatticeError.from(signal.reason);
    if (isDone()) return;
    const { promise, resolve: end, reject } = Promise.withResolvers<void>();
    const check = (): void => {
      try {
        if (isDone()) end();
      } catch (error) {
        reject(error);
      }
    };
    const waiter = { store, check, end };
    const abort = (): void => reject(LatticeError.from(signal?.reason));
    const stopHurrying = this.#keepHurrying(store);
    // A detached store still gets a short wait, because a caller that repeats must leave it time to close.
    const waitMs = this.#detached.has(store) ? Math.min(timeoutMs, RECEIPTS_REFRESH_MS) : timeoutMs;
    const cancel = this.#options.clock.after(waitMs, end);
    this.#waiters.add(waiter);
    signal?.addEventListener("abort", abort);
    await promise.finally(() => {
      cancel();
      stopHurrying();
      this.#waiters.delete(waiter);
      signal?.removeEventListener("abort", abort);
    });
  }

  #checkWaiters(store: Store): void {
    for (const waiter of this.#waiters) if (waiter.store === store) waiter.check();
  }

  /** In a large store, members send receipts only while they are asked. Returns a function that stops asking. */
  #keepHurrying(store: Store): () => void {
    let cancel: () => void;
    const hurry = (count: number): void => {
      this.exchangeOf(store).hurry();
      cancel = this.#options.clock.after(Math.min(HURRY_AGAIN_MS * 1.1 ** count, HURRY_AGAIN_MS_MAX), () =>
        hurry(count + 1),
      );
    };
    hurry(0);
    return () => cancel();
  }

  detach(store: Store): void {
    this.#detached.add(store);
    for (const waiter of this.#waiters) if (waiter.store === store) waiter.end();
  }

  close(): void {
    for (const waiter of this.#waiters) waiter.end();
    this.#saved.save();
  }
}
