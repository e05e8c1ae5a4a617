/**
 * Keeps a member that has lost its disk or a log from writing until its earlier writes are back (weaver.md §7). Before that, it would
 * reuse a sequence number and fork its log. Service.
 *
 * Each store waits on its own, also across restarts, until
 *  1. one member that does not wait itself has sent what it has, and its receipts of the others, and
 *  2. no receipt names a write of this node that is missing here.
 *
 * The wait has no time limit. Only the user can end it early.
 */
import { reason, equalBytes, LatticeError, type PubKey, type Reason } from "@lattice/model";
import type { Store, Tip } from "@lattice/kernel";
import { blockReason, listNames, type BlockOf } from "@lattice/kernel/internal";
import type { SyncSession } from "@lattice/sync";
import type { NodeName } from "../../../stores/node-name.ts";
import { askDigest, syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Adoption } from "../../../stores/adoption.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { NodeFeature } from "../../../feature.ts";
import type { RebuildHolds } from "./rebuild-holds.ts";
import type { Logged } from "../../../error-log.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";

export interface ReturnsOptions extends MemberPorts {
  readonly stores: Stores;
  readonly adoption: Adoption;
  readonly rebuildHolds: RebuildHolds;
  readonly name: NodeName;
  readonly logged: Logged;
}

const CLONED =
  "another running node or page has written with this identity: stop one of the two, and let it join with an empty data directory and an invite";

export class Returns implements NodeFeature {
  readonly #options: ReturnsOptions;
  /** The stores for which one member has sent what it has (condition 1 above). */
  readonly #heard = new WeakSet<Store>();
  readonly #fetching = new WeakSet<SyncSession>();

  constructor(options: ReturnsOptions) {
    this.#options = options;
  }

  /** Also call this when a store begins to wait. */
  attach(store: Store): void {
    store.gate.set("returning", this.#isWaiting(store) ? () => this.#block(store) : undefined);
  }

  /** The problems of a restored or cloned identity. */
  findings(store: Store): Reason[] {
    const lines = [blockReason(this.#block(store)), store.ownChain.isCloned ? CLONED : ""];
    return lines.filter((line) => line !== "");
  }

  #block(store: Store): BlockOf<"returning"> | undefined {
    if (!this.#isWaiting(store)) return undefined;
    const { connector } = this.#options;
    const kind = "returning";
    const away = this.#holders(store).filter((peer) => connector.session(store, peer) === undefined);
    const holders = this.#names(store, away);
    if (away.length > 0) return { kind, waitsFor: "holders", holders };
    if (connector.sessions(store).some(({ isLive }) => !isLive)) return { kind, waitsFor: "sync", holders };
    return { kind, waitsFor: this.#knowsMembers(store) ? "whole-copy" : "members", holders };
  }

  onSessionStarted(session: SyncSession): Promise<void> {
    return this.onSessionSame(session);
  }

  async onSessionSame(session: SyncSession): Promise<void> {
    const { store, peer } = session;
    // A fetch from a member includes a comparison, which calls this handler again.
    if (!this.#isWaiting(store) || (this.#fetching.has(session) && !this.#heard.has(store))) return;
    this.#fetching.add(session);
    // If this fails, the next comparison tries again.
    await this.fetchFrom(store, peer, undefined).finally(() => this.#fetching.delete(session));
  }

  /** Fetches a store and those below it from one member, and ends the wait wherever that is enough. */
  async fetchFrom(store: Store, peer: PubKey, signal: AbortSignal | undefined): Promise<void> {
    const { catalog, adoption, connector } = this.#options;
    const root = catalog.rootOf(store)?.store;
    // A child waits for its root, because only the root lists the members whose receipts count.
    if (root === undefined || (root !== store && !this.#isHeard(root))) return;
    if (!this.#isHeard(store)) {
      const hasSentAll = await this.#fetchAndCheck(store, peer, signal);
      if (hasSentAll) this.#heard.add(store);
    }
    if (!this.#isHeard(store)) return;
    await this.noteRestored(store);
    await adoption.adoptChildren(store);
    connector.evaluate();
    if (this.#isWaiting(store) && this.#isWhole(store)) await this.#end(store);
    const children = catalog
      .entries()
      .filter(({ row }) => row.parentHash && equalBytes(row.parentHash, store.genesisHash));
    await Promise.all(
      children.flatMap(({ store: child }) => child ?? []).map((child) => this.fetchFrom(child, peer, signal)),
    );
  }

  /** Fetches a store from one member. Returns whether both conditions above hold then, even if the store does not wait. */
  async isWholeBy(store: Store, peer: PubKey): Promise<boolean> {
    return (await this.#fetchAndCheck(store, peer, undefined)) && this.#isWhole(store);
  }

  /** Notes that a member or a backup has sent what it has of a lost log. Without other members, nobody can have more. */
  async noteRestored(store: Store): Promise<void> {
    const { catalog, stores, membership } = this.#options;
    const row = catalog.entryOf(store)?.row;
    if (!row?.isRestoring) return;
    const isReturning = membership.peersOf(store).length > 0 ? row.isReturning : undefined;
    await stores.putRow(store, { ...row, isRestoring: undefined, isReturning });
    await stores.followRoot(row);
  }

  /** Ends the wait of a store and those below it, also the wait after a rebuild. Returns how many were waiting. */
  async resume(store: Store): Promise<number> {
    const { catalog, rebuildHolds } = this.#options;
    // Ending the wait would drop the peer through which this node returns, and it knows no other member yet.
    const hasContact = catalog.rootOf(store)?.row.inviter !== undefined;
    if (hasContact && this.#isWaiting(store) && !this.#knowsMembers(store))
      throw new LatticeError(
        "failed-precondition",
        "this node has not received the members yet: let it sync, or join again with a link",
      );
    const waiting = [store, ...catalog.below(store)].filter(
      (each) => this.#isWaiting(each) || rebuildHolds.isHeld(each) || each.ownChain.waitsForParents,
    );
    for (const each of waiting) {
      each.ownChain.giveUpParents();
      await rebuildHolds.end(each);
      if (this.#isWaiting(each)) await this.#end(each);
    }
    return waiting.length;
  }

  /** Warnings for the end of a return. A member that is offline can have more than its last receipt says. */
  caveats(root: Store): Reason[] {
    const { catalog, connector, membership } = this.#options;
    const stores = [root, ...catalog.below(root)];
    const paused = stores.flatMap((store) => {
      const block = this.#block(store);
      if (block === undefined) return [];
      const prefix = store === root ? "" : `store ${catalog.nameOf(catalog.entryOf(store)!)}: `;
      return reason`${prefix}${blockReason(block)}`;
    });
    const away = membership.peersOf(root).filter((peer) => connector.session(root, peer) === undefined);
    if (paused.length > 0 || away.length === 0) return paused;
    const hasNeverWritten = stores.every(({ history }) => history.local.ownTip().seq === 0);
    if (hasNeverWritten) return [];
    return [
      `not connected: ${listNames(this.#names(root, away))}; if your last writes went only there, wait until they are online before you write, or your log forks`,
    ];
  }

  /** Returns whether the member has sent what it has (condition 1 above). */
  async #fetchAndCheck(store: Store, peer: PubKey, signal: AbortSignal | undefined): Promise<boolean> {
    const { catalog, receipts, membership, connector, clock } = this.#options;
    // Otherwise two returning nodes would answer each comparison with another one.
    const wasSame = connector.session(store, peer)?.isSame === true;
    if (!wasSame) {
      const outcome = await syncWithPeer(store, peer, { clock, connector, signal });
      if (outcome.kind === "failed") return false;
    }
    await store.state?.rebuilt();
    await store.reconsider();
    const session = connector.session(store, peer);
    if (session?.isLive !== true || !this.#knowsMembers(store)) return false;
    // A child may know of a revocation that a root from a backup lacks.
    if (![store, ...catalog.below(store)].every((each) => membership.mayRead(each, peer))) return false;
    // The contact may be a new member that this one has not heard of.
    const contact = membership.unprovenContact(store);
    if (contact !== undefined && connector.session(store, contact)?.isLive === false) return false;
    const exchange = receipts.exchangeOf(store);
    // The digest follows a frame of receipts, but they may need several frames.
    let knownBefore: number;
    do {
      knownBefore = exchange.book.others.size;
      exchange.collect(peer);
      // If the peer does not answer, the store goes on waiting.
      const digest = await askDigest(session, clock).catch(() => undefined);
      if (digest === undefined || digest.isReturning === true || (wasSame && !digest.sameSet)) return false;
    } while (exchange.book.others.size > knownBefore);
    return true;
  }

  async #end(store: Store): Promise<void> {
    const { catalog, stores, clock, connector, name } = this.#options;
    await this.noteRestored(store);
    const row = { ...catalog.entryOf(store)!.row, isReturning: undefined, returnedMs: clock.now() };
    await stores.putRow(store, row).finally(() => this.attach(store));
    connector.evaluate();
    await name.restore(store).catch(this.#options.logged("restore the node's name"));
  }

  #knowsMembers(store: Store): boolean {
    const { membership } = this.#options;
    const members = membership.of(store);
    return (
      members.memberCount() + membership.keepersOf(store).length > 1 &&
      members.admissionOf(store.author) !== undefined
    );
  }

  #isWaiting(store: Store): boolean {
    return this.#options.catalog.entryOf(store)?.row.isReturning === true;
  }

  #isHeard(store: Store): boolean {
    return !this.#isWaiting(store) || this.#heard.has(store);
  }

  #isWhole(store: Store): boolean {
    return !store.ownChain.waitsForParents && this.#holders(store).length === 0;
  }

  /** The members that have confirmed writes of this node that are not on its disk. */
  #holders(store: Store): PubKey[] {
    const { membership, receipts } = this.#options;
    const isMissing = (tip: Tip): boolean =>
      equalBytes(tip.author, store.author) && !store.history.local.isOnDisk(tip);
    return membership.peersOf(store).filter((peer) => receipts.of(store, peer)?.tips.some(isMissing));
  }

  #names(store: Store, peers: readonly PubKey[]): string[] {
    return peers.map((peer) => this.#options.membership.labelOf(store, peer));
  }
}
