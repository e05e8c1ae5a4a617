/** Answers who holds which writes of a store, from the receipts of its present members (weaver.md §10). Service. */
import {
  equalBytes,
  hlcFromMs,
  hlcToMs,
  idTimestamp,
  u64be,
  type Clock,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { durableTips, type Store, type Tip } from "@lattice/kernel";
import type { Receipt } from "@lattice/sync";
import { Role, type Member } from "@lattice/systemstore";
import type { Connector } from "../connector.ts";
import type { Inventory } from "../inventory.ts";
import { AWAY_MS, RECEIPTS_REFRESH_MS } from "../limits.ts";
import type { Membership } from "../membership.ts";
import { commonFrontier, confirms, lackedCount, unconfirmedCount } from "./receipt-counts.ts";
import type { Receipts, WaitLimit } from "./receipts.ts";

export interface HoldingsOptions {
  readonly clock: Clock;
  readonly receipts: Receipts;
  readonly membership: Membership;
  readonly inventory: Inventory;
  readonly connector: Connector;
  readonly seenMs: (peer: PubKey) => number;
}

/** The part of this node's log that another member holds. */
export interface MemberHolding extends Member {
  /** Undefined if the member cannot confirm anything, because there is no receipt from it. */
  readonly lackedCount: number | undefined;
  /** It has confirmed all writes of this node. */
  readonly hasOwnWrites: boolean;
  /** Its software sends no receipts. */
  readonly isOutdated: boolean;
  readonly isOnline: boolean;
  /** Its last session, receipt or write; 0 if there was none. */
  readonly activeMs: number;
  /** It has been silent for so long that the stable frontier leaves it out. */
  readonly isAway: boolean;
}

/** The replication status of one store. */
export interface StoreHoldings {
  /** All members except this node. */
  readonly members: readonly MemberHolding[];
  /** The number of this node's writes that no other member has confirmed. */
  readonly unconfirmedCount: number;
  /** The latest intentions that this node and all members that are not away have on disk. */
  readonly stableFrontier: readonly Tip[];
}

export class Holdings {
  readonly #options: HoldingsOptions;

  constructor(options: HoldingsOptions) {
    this.#options = options;
  }

  /** A member is away after `awayMs` of silence. */
  of(store: Store, { awayMs = AWAY_MS }: { awayMs?: number | undefined } = {}): StoreHoldings {
    const { log, author, durableWseq } = store;
    const awayBeforeMs = Math.max(0, this.#options.clock.now() - awayMs);
    const awayBefore = u64be(hlcFromMs(awayBeforeMs)) as IntentionId;
    const roster = this.#options.membership.of(store);
    const writes = ownWrites(store);
    const members = this.#others(store).map((member): MemberHolding => {
      const holding = this.#holding(store, member, writes);
      const isSilent = !holding.isOnline && holding.activeMs < awayBeforeMs;
      return { ...holding, isAway: isSilent && roster.roleAt(member.key, awayBefore) !== Role.UNSPECIFIED };
    });
    const receipts = members.flatMap(({ key }) => this.#receipt(store, key) ?? []);
    const active = members
      .filter(({ isAway }) => !isAway)
      .map(({ key }) => this.#receipt(store, key)?.tips ?? []);
    return {
      members,
      unconfirmedCount: unconfirmedCount(log, author, receipts),
      stableFrontier: commonFrontier(log, [durableTips(log, log.tips(), durableWseq), ...active]),
    };
  }

  /** Whether this node has writes that no other member is known to hold. */
  hasUnsentWrites(store: Store): boolean {
    return this.#isUnconfirmed(store, store.log.tipsOf(store.author));
  }

  /** Whether deleting this copy could lose a write. Present members hold their own, and a step down is not worth keeping. */
  isOnlyHere(store: Store): boolean {
    const { log, system, author } = store;
    const members = this.#options.membership.of(store);
    const tips = log
      .tips()
      .filter((tip) => equalBytes(tip.author, author) || members.isFormerMember(tip.author));
    const isStepDown = ({ id }: Tip): boolean => system.op(id)?.op?.op.oneofKind === "stepDown";
    const before = ({ id }: Tip): Tip => log.get(log.get(id)!.intention.storePrev)!.intention;
    return this.#isUnconfirmed(
      store,
      tips.map((tip) => (isStepDown(tip) ? before(tip) : tip)),
    );
  }

  #isUnconfirmed(store: Store, tips: readonly Tip[]): boolean {
    if (
      this.#options.connector.sessions(store).some(({ isSame }) => isSame) &&
      store.replica.offered.unoffered === undefined
    )
      return false;
    const others = this.#others(store);
    return tips.some((tip) => tip.seq > 0 && !others.some(({ key }) => this.#confirms(store, key, [tip])));
  }

  /** Call this when somebody looks at the holdings, so that the next look is up to date even in a large store. */
  poll(store: Store): void {
    this.#options.receipts.exchangeOf(store).poll();
  }

  /** Gives connected members a moment to confirm recent writes, because receipts are usually delayed. */
  refresh(store: Store): Promise<void> {
    const { receipts, connector } = this.#options;
    const peers = connector.sessions(store).map(({ peer }) => peer);
    const isCurrent = (peer: PubKey): boolean => {
      const receipt = this.#receipt(store, peer);
      return receipt === undefined ? this.#isOutdated(store, peer) : lackedCount(store.log, receipt) === 0;
    };
    return receipts.until(store, () => peers.every(isCurrent), { timeoutMs: RECEIPTS_REFRESH_MS });
  }

  /**
   * Waits until enough members hold all writes that this node has acknowledged so far, or until the time is up. Returns
   * the members that hold them, with this node first.
   */
  async wait(
    store: Store,
    isEnough: (holders: readonly PubKey[]) => boolean,
    limit: WaitLimit,
  ): Promise<PubKey[]> {
    const { log, author } = store;
    // Positions stay the same if withheld writes are redated, but ids do not.
    const wseqs = ownWrites(store).map(({ id }) => log.wseqOf(id)!);
    let holders = [author];
    const isDone = (): boolean => {
      const writes = wseqs.map((wseq) => log.at(wseq).intention);
      const others = this.#others(store).map(({ key }) => key);
      holders = [author, ...others.filter((key) => this.#confirms(store, key, writes))];
      return isEnough(holders);
    };
    const { connector, receipts } = this.#options;
    if (!isEnough([author, ...connector.sessions(store).map(({ peer }) => peer)])) connector.retrySoon(store);
    await receipts.until(store, isDone, limit);
    return holders;
  }

  #holding(store: Store, member: Member, writes: readonly Tip[]): Omit<MemberHolding, "isAway"> {
    const { key } = member;
    const receipt = this.#receipt(store, key);
    return {
      ...member,
      lackedCount: receipt && lackedCount(store.log, receipt),
      hasOwnWrites: this.#confirms(store, key, writes),
      isOutdated: this.#isOutdated(store, key),
      isOnline: this.#options.connector.session(store, key) !== undefined,
      activeMs: this.#activeMs(store, key),
    };
  }

  #activeMs(store: Store, member: PubKey): number {
    const { receipts, seenMs, clock } = this.#options;
    const receipt = receipts.of(store, member);
    const wroteMs = store.log
      .tipsOf(member)
      .reduce((latest, { id }) => Math.max(latest, hlcToMs(idTimestamp(id))), 0);
    return Math.min(clock.now(), Math.max(seenMs(member), wroteMs, receipt ? receipts.signedMs(receipt) : 0));
  }

  #confirms(store: Store, member: PubKey, writes: readonly Tip[]): boolean {
    const receipt = this.#receipt(store, member);
    return receipt !== undefined && confirms(store.log, receipt, writes);
  }

  #receipt(store: Store, member: PubKey): Receipt | undefined {
    return this.#isOutdated(store, member) ? undefined : this.#options.receipts.of(store, member);
  }

  /** A member that went back to the first release cannot replace its last receipt, so that one does not count. */
  #isOutdated(store: Store, member: PubKey): boolean {
    const { inventory, receipts, seenMs } = this.#options;
    if (inventory.software(member)?.level !== 0) return false;
    const receipt = receipts.of(store, member);
    return receipt === undefined || receipts.signedMs(receipt) <= seenMs(member);
  }

  #others(store: Store): Member[] {
    const members = this.#options.membership.of(store).members();
    return members.filter(({ key, role }) => role !== Role.UNSPECIFIED && !equalBytes(key, store.author));
  }
}

/** This node's latest durable writes, including withheld ones. Every copy has the genesis, so it is left out. */
function ownWrites({ log, author, durableWseq }: Store): Tip[] {
  return durableTips(log, log.tipsOf(author), durableWseq).filter(({ seq }) => seq > 0);
}
