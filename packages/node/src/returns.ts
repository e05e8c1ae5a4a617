/**
 * Keeps a member that has lost its disk from writing until its earlier writes are back (weaver.md §7). Before that, it would
 * reuse a sequence number and fork its log. Service.
 *
 * Each store waits on its own, also across restarts, until
 *  1. one member that does not wait itself has sent what it has, and its receipts of the others, and
 *  2. no receipt names a write of this node that is missing here.
 *
 * The wait has no time limit. Only the user can end it early.
 */
import { equalBytes, LatticeError, type Clock, type PubKey } from "@lattice/model";
import type { Store, Tip } from "@lattice/kernel";
import type { SyncSession } from "@lattice/sync";
import type { Connector } from "./connector.ts";
import type { Membership } from "./membership.ts";
import type { NodeName } from "./node-name.ts";
import { askDigest, syncWithPeer } from "./peer-sync.ts";
import type { Receipts } from "./receipts/receipts.ts";
import type { StoreCatalog } from "./store-catalog.ts";
import type { Stores } from "./stores.ts";

export interface ReturnsOptions {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly membership: Membership;
  readonly connector: Connector;
  readonly receipts: Receipts;
  readonly name: NodeName;
}

const NAMES_MAX = 3;

export class Returns {
  readonly #options: ReturnsOptions;
  /** Stores that have met the first condition. */
  readonly #heard = new WeakSet<Store>();
  readonly #hearing = new WeakSet<SyncSession>();

  constructor(options: ReturnsOptions) {
    this.#options = options;
  }

  /** Call this when a store opens or begins to wait. */
  guard(store: Store): void {
    store.replica.whyWritesPause = this.#isWaiting(store) ? () => this.whyPaused(store) : undefined;
  }

  /** Why this node cannot write yet, and what to do; empty if the store does not wait. */
  whyPaused(store: Store): string {
    if (!this.#isWaiting(store)) return "";
    const { connector } = this.#options;
    const pause = "this node cannot write until its earlier writes are back";
    const fork = 'or run "store resume-writes" to continue with a fork of its log';
    const away = this.#holders(store).filter((peer) => connector.session(store, peer) === undefined);
    if (away.length > 0) return `${pause}: connect to ${this.#names(store, away)}, ${fork}`;
    if (connector.sessions(store).some(({ isLive }) => !isLive))
      return `${pause}: wait for the sync, or check it with "store why"`;
    return `${pause}: sync with a member that has the whole store, ${this.#knowsMembers(store) ? fork : "or join again with a link"}`;
  }

  /** Call this when a session starts or finds equal sets. Never rejects. */
  async note(session: SyncSession): Promise<void> {
    const { store, peer } = session;
    // Hearing a member compares with it, which leads here again.
    if (!this.#isWaiting(store) || (this.#hearing.has(session) && !this.#heard.has(store))) return;
    this.#hearing.add(session);
    // The next comparison tries again.
    await this.fetchFrom(store, peer, undefined).catch(() => undefined);
    this.#hearing.delete(session);
  }

  /** Fetches a store and those below it from one member, and ends the wait wherever that is enough. */
  async fetchFrom(store: Store, peer: PubKey, signal: AbortSignal | undefined): Promise<void> {
    const { catalog, stores, connector } = this.#options;
    const root = catalog.rootOf(store)?.store;
    // The root says whose receipts matter.
    if (root === undefined || (root !== store && !this.#isHeard(root))) return;
    if (!this.#isHeard(store)) await this.#hear(store, peer, signal);
    if (!this.#isHeard(store)) return;
    await stores.adoptChildren(store);
    connector.evaluate();
    if (this.#isWaiting(store) && this.#isWhole(store)) await this.#end(store);
    const children = catalog
      .entries()
      .filter(({ row }) => row.parentHash && equalBytes(row.parentHash, store.genesisHash));
    await Promise.all(
      children.flatMap(({ store: child }) => child ?? []).map((child) => this.fetchFrom(child, peer, signal)),
    );
  }

  /** Ends the wait of a store and those below it. Returns how many were waiting. */
  async resume(store: Store): Promise<number> {
    const { catalog } = this.#options;
    // The node would forget its only contact.
    if (this.#isWaiting(store) && !this.#knowsMembers(store))
      throw new LatticeError(
        "failed-precondition",
        "this node has not received the members yet: let it sync, or join again with a link",
      );
    const waiting = [store, ...catalog.below(store)].filter((each) => this.#isWaiting(each));
    for (const each of waiting) await this.#end(each);
    return waiting.length;
  }

  /** Warnings for the end of a return. A member that is away can have more than its last receipt says. */
  doubts(root: Store): string[] {
    const { catalog, connector, membership } = this.#options;
    const stores = [root, ...catalog.below(root)];
    const paused = stores
      .filter((store) => this.#isWaiting(store))
      .map(
        (store) =>
          (store === root ? "" : `store ${catalog.nameOf(catalog.entryOf(store)!)}: `) +
          this.whyPaused(store),
      );
    const away = membership.peersOf(root).filter((peer) => connector.session(root, peer) === undefined);
    if (paused.length > 0 || away.length === 0 || stores.every(({ replica }) => replica.ownTip().seq === 0))
      return paused;
    return [
      `not connected: ${this.#names(root, away)}; if your last writes went only there, wait until they are online before you write, or your log forks`,
    ];
  }

  async #hear(store: Store, peer: PubKey, signal: AbortSignal | undefined): Promise<void> {
    const { receipts, membership, connector, clock } = this.#options;
    // Otherwise two returning nodes would answer each comparison with another one.
    const wasSame = connector.session(store, peer)?.isSame === true;
    if (!wasSame && (await syncWithPeer(store, peer, { clock, connector, signal })).error !== "") return;
    await store.rebuilt();
    await store.reconsider();
    const session = connector.session(store, peer);
    if (session?.isLive !== true || !membership.mayRead(store, peer) || !this.#knowsMembers(store)) return;
    // The contact may be a new member that this one has not heard of.
    const contact = membership.unprovenContact(store);
    if (contact !== undefined && connector.session(store, contact)?.isLive === false) return;
    const exchange = receipts.exchangeOf(store);
    // The digest follows a frame of receipts, but they may need several frames.
    for (let count = -1; count < exchange.book.others.size;) {
      count = exchange.book.others.size;
      exchange.collect(peer);
      const digest = await askDigest(session, clock).catch(() => undefined);
      if (digest === undefined || digest.isReturning === true || (wasSame && !digest.sameSet)) return;
    }
    this.#heard.add(store);
  }

  async #end(store: Store): Promise<void> {
    const { catalog, stores, clock, connector, name } = this.#options;
    const row = { ...catalog.entryOf(store)!.row, isReturning: undefined, returnedMs: clock.now() };
    await stores.putRow(store, row).finally(() => this.guard(store));
    connector.evaluate();
    await name.restore(store).catch(() => undefined);
  }

  #knowsMembers(store: Store): boolean {
    const members = this.#options.membership.of(store);
    return members.memberCount() > 1 && members.admissionOf(store.author) !== undefined;
  }

  #isWaiting(store: Store): boolean {
    return this.#options.catalog.entryOf(store)?.row.isReturning === true;
  }

  #isHeard(store: Store): boolean {
    return !this.#isWaiting(store) || this.#heard.has(store);
  }

  #isWhole(store: Store): boolean {
    return !store.replica.waitsForOwnParents && this.#holders(store).length === 0;
  }

  /** The members that have confirmed writes of this node that are not on its disk. */
  #holders(store: Store): PubKey[] {
    const { membership, receipts } = this.#options;
    const isMissing = ({ author, id }: Tip): boolean =>
      equalBytes(author, store.author) && (store.log.wseqOf(id) ?? Infinity) > store.durableWseq;
    return membership.peersOf(store).filter((peer) => receipts.of(store, peer)?.tips.some(isMissing));
  }

  #names(store: Store, peers: readonly PubKey[]): string {
    const names = peers.slice(0, NAMES_MAX).map((peer) => this.#options.membership.labelOf(store, peer));
    return names.join(", ") + (peers.length > NAMES_MAX ? ` and ${peers.length - NAMES_MAX} more` : "");
  }
}
