/**
 * Answers who holds which writes of one store, from the receipts of its present members (weaver.md §10). Service.
 *
 * Every write has a node that answers for its second copy. That is its author, as long as the author holds it. After that,
 * it is every node that has the write. These are a node's *entrusted* writes.
 *
 * A member may come back with less than it has confirmed. So its receipt is *stale* from when it connects until it has
 * repeated or replaced it. A stale receipt still shows, or "saved" would flicker at each reconnect. But `wait` and
 * `refresh` do not rely on it.
 */
import {
  bytesFromKey,
  bytesKey,
  equalBytes,
  hlcFromMs,
  hlcToMs,
  idTimestamp,
  u64be,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { Store, Tip } from "@lattice/kernel";
import { fitTips, type Receipt } from "@lattice/sync";
import type { Member } from "@lattice/systemstore";
import type { Inventory } from "../../../stores/inventory.ts";
import { AWAY_MS, CONFIRM_MS, RECEIPT_LAG_MS, RECEIPTS_REFRESH_MS } from "../../../limits.ts";
import { commonFrontier, confirmedSeqs, confirms, lackedCount, unconfirmedCount } from "./receipt-counts.ts";
import type { WaitLimit } from "./receipts.ts";
import type { LastSeen } from "../../../sessions/last-seen.ts";
import type { MemberPorts } from "./member-ports.ts";

export interface HoldingsOptions extends MemberPorts {
  readonly inventory: Inventory;
  readonly lastSeen: LastSeen;
}

/** What another member is known to hold of one store. */
export interface Copy {
  /** Undefined if the member cannot confirm anything, because there is no receipt from it. */
  readonly lackedCount: number | undefined;
  /** It has confirmed all writes of this node. */
  readonly hasOwnWrites: boolean;
  /** It is known not to have the store. */
  readonly isAbsent: boolean;
}

/** The part of this node's log that another member holds. */
export interface MemberHolding extends Member, Copy {
  /** It has a session about the store or about its root. */
  readonly isOnline: boolean;
  /** Its last session, receipt or write; 0 if there was none. */
  readonly activeMs: number;
  /** It has been silent for so long that the stable frontier leaves it out. */
  readonly isAway: boolean;
}

/** The replication status of one store. */
export interface StoreHoldings {
  /** All members except this node, and the keepers. */
  readonly members: readonly MemberHolding[];
  /** The number of entrusted writes that no other member has confirmed. */
  readonly unconfirmedCount: number;
  /** The latest intentions that this node and all members that have the store and are not away have on disk. */
  readonly stableFrontier: readonly Tip[];
}

export class Holdings {
  readonly #options: HoldingsOptions;

  constructor(options: HoldingsOptions) {
    this.#options = options;
  }

  /** A member is away after `awayMs` of silence. */
  of(store: Store, { awayMs = AWAY_MS }: { awayMs?: number | undefined } = {}): StoreHoldings {
    const { local } = store.history;
    const awayBeforeMs = Math.max(0, this.#options.clock.now() - awayMs);
    const awayBefore = u64be(hlcFromMs(awayBeforeMs)) as IntentionId;
    const writes = ownWrites(store);
    const members = this.#others(store).map((member): MemberHolding => {
      const holding = this.#holding(store, member, writes);
      const isSilent = !holding.isOnline && holding.activeMs < awayBeforeMs;
      return { ...holding, isAway: isSilent && store.roster.can(member.key, "read", awayBefore) };
    });
    const active = members
      .filter(({ isAway, isAbsent }) => !isAway && !isAbsent)
      .map(({ key }) => this.#receipt(store, key)?.tips ?? []);
    return {
      members,
      unconfirmedCount: this.unconfirmedCount(store),
      stableFrontier: commonFrontier(local, [local.durableTips(), ...active]),
    };
  }

  /** The copies of the members that this node has heard from, by `bytesKey`. In a large team, that is far cheaper than `of`. */
  copies(store: Store): Map<string, Copy> {
    const writes = ownWrites(store);
    return new Map(this.#heardFrom(store).map((key) => [bytesKey(key), this.#copy(store, key, writes)]));
  }

  /** The copy of one member or keeper. */
  holdingOf(store: Store, member: PubKey): Copy {
    return this.#copy(store, member, ownWrites(store));
  }

  /** The members whose receipts name writes that this node lacks, by `bytesKey`. */
  ahead(store: Store): Set<string> {
    const { local } = store.history;
    const tips = new Set(local.tips().map(({ id }) => bytesKey(id)));
    const isMissing = (tip: Tip): boolean => !tips.has(bytesKey(tip.id)) && !store.history.holds(tip);
    return new Set(
      this.#heardFrom(store)
        .filter((key) => this.#receipt(store, key)?.tips.some(isMissing))
        .map(bytesKey),
    );
  }

  /** What each present member has confirmed; see `confirmedSeqs`. */
  confirmed(store: Store): { member: PubKey; seqs: Pick<Tip, "author" | "seq">[] }[] {
    return this.#heardFrom(store).flatMap((member) => {
      const receipt = this.#receipt(store, member);
      return receipt === undefined ? [] : [{ member, seqs: confirmedSeqs(store.history.local, receipt) }];
    });
  }

  /** The members that are known to have a write on disk, this node included. */
  holdersOf(store: Store, write: Tip): PubKey[] {
    const others = this.#heardFrom(store).filter((key) => this.#confirms(store, key, [write]));
    return store.history.local.isOnDisk(write) ? [store.author, ...others] : others;
  }

  /** The other members whose last receipts confirm all entrusted writes. */
  confirmers(store: Store): PubKey[] {
    const writes = this.entrusted(store);
    return this.#heardFrom(store).filter((key) => this.#confirms(store, key, writes));
  }

  /** See `StoreHoldings`. */
  unconfirmedCount(store: Store): number {
    const receipts = this.#heardFrom(store).flatMap((key) => this.#receipt(store, key) ?? []);
    const open = this.entrusted(store).filter(
      (tip) => !receipts.some((each) => confirms(store.history.local, each, [tip])),
    );
    const authors = new Map(
      [store.author, ...open.map(({ author }) => author)].map((key) => [bytesKey(key), key]),
    );
    return authors
      .values()
      .reduce((sum, author) => sum + unconfirmedCount(store.history.local, author, receipts), 0);
  }

  /** The latest entrusted writes that are durable. */
  entrusted(store: Store): Tip[] {
    const { receipts } = this.#options;
    const isOrphan = (tip: Tip): boolean => {
      if (tip.seq === 0 || equalBytes(tip.author, store.author)) return false;
      if (!store.roster.can(tip.author, "read") || receipts.isAbsent(store, tip.author)) return true;
      // The author has lost its disk, or has deleted the store and fetches it again.
      const receipt = this.#receipt(store, tip.author);
      return (
        receipt !== undefined &&
        receipt.timeMs > hlcToMs(idTimestamp(tip.id)) + RECEIPT_LAG_MS &&
        !confirms(store.history.local, receipt, [tip])
      );
    };
    return [...ownWrites(store), ...fitTips(store.history.durableTips()).filter(isOrphan)];
  }

  /** Whether this node has had the writes of a child at some time: it has created the store, or has got them from somebody. */
  isFetched(store: Store): boolean {
    const { catalog, membership, receipts } = this.#options;
    const { history, author, parent } = store;
    const row = catalog.entryOf(store)?.row;
    if (parent === undefined || row === undefined) return true;
    // This node's own writes prove nothing, because it writes some unasked. A snapshot comes before the writes that follow it.
    const isFromOthers = (tip: Tip): boolean =>
      tip.seq > 0 && !equalBytes(tip.author, author) && !history.snapshot?.coverage.covers(tip);
    if (history.local.tips().some(isFromOthers)) return true;
    const creator =
      catalog.parentOf(row)?.store?.system.child(row.genesisHash)?.addedBy ??
      history.genesis.intention.author;
    if (equalBytes(creator, author) && row.isReturning !== true && row.returnedMs === undefined) return true;
    const holders = membership.peersOf(store).filter((peer) => !receipts.isCertainlyAbsent(store, peer));
    const isHeldHere = (peer: PubKey): boolean =>
      receipts.of(store, peer)?.tips.every((tip) => history.holds(tip)) === true;
    // A member with an empty copy proves little, because it may be just as far behind. The store's creator proves more.
    const provesMore = (peer: PubKey): boolean =>
      equalBytes(peer, creator) ||
      receipts.of(store, peer)!.tips.some((tip) => tip.seq > 0 && !equalBytes(tip.author, peer));
    const same = holders.filter(isHeldHere);
    return same.length > 0 && (same.length === holders.length || same.some(provesMore));
  }

  /** Whether this node has just begun its copy of a child, and a member or keeper may have writes of it that have not arrived. */
  isBehind(store: Store): boolean {
    const { membership, receipts } = this.#options;
    return (
      !this.isFetched(store) &&
      membership.peersOf(store).some((peer) => !receipts.isCertainlyAbsent(store, peer))
    );
  }

  /** Whether this node has writes that no other member is known to hold. */
  hasUnsentWrites(store: Store): boolean {
    const isSame = this.#options.connector.sessions(store).some((session) => session.isSame);
    if (isSame && store.history.unsent.isEmpty) return false;
    const others = this.#heardFrom(store);
    return ownWrites(store).some((tip) => !others.some((key) => this.#confirms(store, key, [tip])));
  }

  /** Call this when the holdings are shown, so that the next report is up to date even in a large store. */
  poll(store: Store): void {
    this.#options.receipts.exchangeOf(store).poll();
  }

  /** Asks the members to send their receipts without the usual delay, for a short time. */
  hurry(store: Store): void {
    this.#options.receipts.exchangeOf(store).hurry();
  }

  /** Gives connected members a moment to confirm recent writes, because receipts are usually delayed. */
  async refresh(store: Store): Promise<void> {
    await this.renewStale(store);
    if (!store.isOpen) return;
    const { receipts, connector } = this.#options;
    const peers = connector.sessions(store).map(({ peer }) => peer);
    const isCurrent = (peer: PubKey): boolean => {
      if (receipts.isAbsent(store, peer)) return true;
      const receipt = this.#receipt(store, peer);
      return receipt !== undefined && lackedCount(store.history.local, receipt) === 0;
    };
    await receipts.until(store, () => peers.every(isCurrent), { timeoutMs: RECEIPTS_REFRESH_MS });
  }

  /** Waits until no receipt is stale. Those that stay so stop counting. */
  async renewStale(store: Store, signal?: AbortSignal): Promise<void> {
    const { receipts, connector } = this.#options;
    const staleMembers = (): PubKey[] =>
      store.isOpen ? this.#heardFrom(store).filter((key) => this.#isStale(store, key)) : [];
    if (staleMembers().length === 0) return;

    // A member that is connected about the root may have no session about this store yet.
    connector.retrySoon(store);
    await receipts.until(store, () => staleMembers().length === 0, { timeoutMs: CONFIRM_MS, signal });
    for (const member of staleMembers()) receipts.doubt(store, member);
  }

  /**
   * Waits until enough members hold the writes that are entrusted to this node now, or until the time is up. Returns
   * the members that hold them, with this node first.
   */
  async wait(
    store: Store,
    isEnough: (holders: readonly PubKey[]) => boolean,
    limit: WaitLimit,
  ): Promise<PubKey[]> {
    const { history, author } = store;
    const entrusted = history.local.track(this.entrusted(store));
    let holders = [author];
    const isDone = (): boolean => {
      const writes = entrusted();
      const holds = (key: PubKey): boolean =>
        this.#confirms(store, key, writes) && !this.#isStale(store, key);
      holders = [author, ...this.#heardFrom(store).filter(holds)];
      return isEnough(holders);
    };
    const { connector, receipts } = this.#options;
    if (!isEnough([author, ...connector.sessions(store).map(({ peer }) => peer)])) connector.retrySoon(store);
    await receipts.until(store, isDone, limit);
    return holders;
  }

  #holding(store: Store, member: Member, writes: readonly Tip[]): Omit<MemberHolding, "isAway"> {
    const { key } = member;
    return {
      ...member,
      ...this.#copy(store, key, writes),
      isOnline: this.#isOnline(store, key),
      activeMs: this.activeMs(store, key),
    };
  }

  #isStale(store: Store, member: PubKey): boolean {
    return (
      this.#isOnline(store, member) &&
      this.#receipt(store, member) !== undefined &&
      !this.#options.receipts.exchangeOf(store).isFresh(member)
    );
  }

  #isOnline(store: Store, member: PubKey): boolean {
    const { catalog, connector } = this.#options;
    const root = catalog.rootOf(store)?.store ?? store;
    return [store, root].some((each) => connector.session(each, member) !== undefined);
  }

  #copy(store: Store, member: PubKey, writes: readonly Tip[]): Copy {
    const receipt = this.#receipt(store, member);
    return {
      lackedCount: receipt && lackedCount(store.history.local, receipt),
      hasOwnWrites: receipt !== undefined && confirms(store.history.local, receipt, writes),
      isAbsent: this.#options.receipts.isAbsent(store, member),
    };
  }

  /** The last sign of a member: a session, a write or a receipt. 0 if there is none. */
  activeMs(store: Store, member: PubKey): number {
    const { receipts, lastSeen, clock } = this.#options;
    const receipt = receipts.of(store, member);
    const wroteMs = store.history
      .tips(member)
      .reduce((latest, { id }) => Math.max(latest, hlcToMs(idTimestamp(id))), 0);
    return Math.min(
      clock.now(),
      Math.max(lastSeen.heardMs(member), wroteMs, receipt ? receipts.signedMs(receipt) : 0),
    );
  }

  #confirms(store: Store, member: PubKey, writes: readonly Tip[]): boolean {
    const receipt = this.#receipt(store, member);
    return receipt !== undefined && confirms(store.history.local, receipt, writes);
  }

  #receipt(store: Store, member: PubKey): Receipt | undefined {
    const { receipts } = this.#options;
    const receipt = receipts.isAbsent(store, member) ? undefined : receipts.of(store, member);
    return receipt && receipts.isDoubted(receipt) ? undefined : receipt;
  }

  /**
   * The present members and keepers among `Receipts.heardFrom`. While this node is refused as removed, a peer that may
   * have been removed with it is left out, because the writes that it holds would reach nobody else.
   */
  #heardFrom(store: Store): PubKey[] {
    const { catalog, membership, receipts } = this.#options;
    const { store: root, row } = catalog.rootOf(store) ?? {};
    const refuser = row?.leaving === undefined ? row?.removalSource?.peer : undefined;
    const counts = (peer: PubKey): boolean =>
      root === undefined || refuser === undefined || membership.outweighs(root, { peer, refuser });
    const keys = [...receipts.heardFrom(store)].sort().map((key) => bytesFromKey(key) as PubKey);
    return keys.filter((key) => membership.isHolder(store, key) && counts(key));
  }

  #others(store: Store): Member[] {
    return this.#options.membership.holdersOf(store).filter(({ key }) => !equalBytes(key, store.author));
  }
}

/** This node's latest durable writes, including withheld ones. Every copy has the genesis, so it is left out. */
function ownWrites({ history, author }: Store): Tip[] {
  return history.local.durableTips(author).filter(({ seq }) => seq > 0);
}
