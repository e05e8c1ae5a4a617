/**
 * Syncs for a short time before a node's first call of a store, when a handle closes, and before the node stops. Without that, a
 * program that opens, reads, writes and closes would end before its first session, in every run. Service.
 *
 * A timeout fails nothing. A first sync ends after `BRIEF_SYNC_MS`, and a closing one when nothing has moved for that long.
 * A store without peers waits for nothing, and starts no network.
 */
import type { Store } from "@lattice/kernel";
import { isBuiltIn } from "@lattice/kernel/internal";
import { bytesKey, raceSignal, steadyNow, withTimeout, type PubKey } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import type { Logged } from "../../../error-log.ts";
import {
  BRIEF_DIAL_MS,
  BRIEF_PROGRESS_MS,
  BRIEF_SYNC_MS,
  FIRST_SYNC_DUE_MS,
  NEW_ROUTE_WAIT_MS,
  SILENT_PEER_MS,
} from "../../../limits.ts";
import type { Dialler } from "../../../reach/dialler.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { SessionTotals } from "../../../sessions/session-totals.ts";
import type { Startup } from "../../../stores/startup.ts";
import type { Holdings } from "../receipts/holdings.ts";
import { catchUp, type CatchUpPorts } from "./catch-up.ts";
import { familyOf } from "./family.ts";
import type { PartialJoins } from "./partial-joins.ts";
import { handOnFiles, syncFiles, type FileSyncPorts } from "./sync-files.ts";
import { withIdleTimeout } from "./with-idle-timeout.ts";

export interface BriefSyncPorts extends CatchUpPorts, Pick<FileSyncPorts, "fetchModes" | "files"> {
  readonly startup: Pick<Startup, "whenRootsOpen" | "whenNetworkStarted">;
  readonly dialler: Pick<Dialler, "awaitsNewRoute">;
  readonly holdings: Holdings;
  readonly totals: Pick<SessionTotals, "filePieceCount">;
  readonly partialJoins: PartialJoins;
  readonly peerStates: { differences(store: Store, reached: readonly PubKey[]): Promise<unknown> };
  readonly logged: Logged;
}

export class BriefSyncs {
  readonly #ports: BriefSyncPorts;
  readonly #startedMs: number;
  /** By the `bytesKey` of a store's id. Undefined once that sync is over. */
  readonly #firstSyncs = new Map<string, Promise<void> | undefined>();
  /** By the `bytesKey` of a peer that has answered no dial: until when no sync waits for another one. */
  readonly #silentUntilMs = new Map<string, number>();
  /** The `bytesKey` of each connected peer that has not finished an exchange yet, although its time is up. */
  readonly #stalled = new Set<string>();
  /** The `bytesKey` of the id of each root for which a sync has reached a peer. */
  readonly #reached = new Set<string>();
  readonly #hurries: (() => boolean)[] = [];

  constructor(ports: BriefSyncPorts) {
    this.#ports = ports;
    this.#startedMs = steadyNow(ports.clock);
  }

  /**
   * Gets the writes of a store, once. Undefined if there is no need to wait. The `Store` may be closed afterwards, by a switch.
   * Rejects only for a copy that a join has not completed.
   */
  first(store: Store): Promise<void> | undefined {
    const key = bytesKey(store.id);
    const sync = (): Promise<boolean> => this.#briefly(store, (signal) => this.#fetch(store, signal));
    const completion = this.#ports.partialJoins.whenWhole(store, sync);
    if (completion !== undefined) return completion;
    if (this.#firstSyncs.has(key)) return this.#firstSyncs.get(key);
    const isDue = steadyNow(this.#ports.clock) - this.#startedMs < FIRST_SYNC_DUE_MS && this.#hasPeers(store);
    // Calls queue up for one more turn, so that none overtakes those that have waited.
    const done = (isDue ? sync() : undefined)?.then(
      () => void this.#ports.clock.after(0, () => this.#firstSyncs.set(key, undefined)),
    );
    this.#firstSyncs.set(key, done);
    return done;
  }

  /** The states are compared at once, because after the program's first write no member has the same writes. */
  async #fetch(given: Store, signal: AbortSignal): Promise<void> {
    await catchUp(given, { ...this.#ports, signal }, "store");
    const store = this.#ports.catalog.get(given.id)?.store;
    if (store !== undefined) await this.#compareStates(store);
  }

  /** Also leaves the summary of this node's state with the peers, for the members that come later. */
  async #compareStates(store: Store): Promise<void> {
    const { connector, peerStates } = this.#ports;
    // Only the code of a user's type can differ between members, so other stores need no further round trip.
    if (!store.isOpen || isBuiltIn(store.type)) return;
    const same = connector.sessions(store).flatMap(({ peer, isSame }) => (isSame ? [peer] : []));
    const reached = same.filter((peer) => !this.#isStalled(peer));
    await peerStates.differences(store, reached);
  }

  /** Whether a peer of this root is connected, or has been for an earlier sync of this run. */
  hasReached(root: Store): boolean {
    return (
      this.#reached.has(bytesKey(root.id)) ||
      this.#ports.connector.sessions(root).some(({ isLive }) => isLive)
    );
  }

  /** While the condition holds, progress gives a closing sync no more time. */
  hurryIf(condition: () => boolean): void {
    this.#hurries.push(condition);
  }

  /** Exchanges the writes and files of these stores, and of the open ones below them. */
  last(tops: readonly Store[]): Promise<void> {
    return this.#closing(tops, (top, signal) => this.#exchange(top, signal));
  }

  /** Hands on the writes and files that only this node has of a store and those below it. Waits for nothing if there are none. */
  async handOn(store: Store, ended: AbortSignal): Promise<void> {
    if (!this.#hasPeers(store) || !(await this.#hasUnsent(store))) return;
    const send = async (top: Store, signal: AbortSignal): Promise<unknown> =>
      await handOnFiles(await this.#catchUp(top, signal), { ...this.#ports, signal });
    await this.#closing([store], send, ended);
  }

  /** The root counts too, because it lists a new child. */
  async #hasUnsent(top: Store): Promise<boolean> {
    const { catalog, holdings, files } = this.#ports;
    const stores = familyOf(catalog, top).open.map(({ store }) => store);
    if ([catalog.openRootOf(top), ...stores].some((store) => holdings.hasUnsentWrites(store))) return true;
    for (const store of stores)
      if ((await (await files?.ifUsed(store))?.copies.onlyHere())?.length) return true;
    return false;
  }

  async #closing(
    tops: readonly Store[],
    work: (top: Store, signal: AbortSignal) => Promise<unknown>,
    ended?: AbortSignal,
  ): Promise<void> {
    const shared = tops.filter((top) => this.#hasPeers(top));
    if (shared.length === 0) return;
    // A write that nobody has awaited may be on its way to a first sync, or wait for one. It must come before this sync.
    await pause(this.#ports.clock, 0);
    await Promise.all(this.#firstSyncs.values().filter((sync) => sync !== undefined));
    await pause(this.#ports.clock, 0);
    const sync = async (top: Store): Promise<void> => {
      const isLate = await this.#briefly(top, (signal) => work(top, signal), { isClosing: true, ended });
      if (isLate && ended?.aborted !== true) this.#noteStalled(top);
    };
    await Promise.all(shared.map(sync));
  }

  /** A peer that is suspended keeps its sessions for a while, and would hold up each close until then. */
  #noteStalled(top: Store): void {
    const { catalog, clock, connector } = this.#ports;
    const root = catalog.rootOf(top)?.store;
    if (root === undefined) return;
    const stores = [root, ...familyOf(catalog, top).open.map(({ store }) => store)];
    for (const { peer } of connector.sessions(root)) {
      const behind = stores.filter((store) => connector.session(store, peer)?.isSame !== true);
      if (behind.length === 0 || this.#isStalled(peer)) continue;
      this.#stalled.add(bytesKey(peer));
      const syncs = behind.map((store) => syncWithPeer(store, peer, { clock, connector, signal: undefined }));
      void Promise.all(syncs).then(() => this.#stalled.delete(bytesKey(peer)));
    }
  }

  readonly #isStalled = (peer: PubKey): boolean => this.#stalled.has(bytesKey(peer));

  /** Resolves with the store as it is open afterwards. */
  async #catchUp(given: Store, signal: AbortSignal): Promise<Store> {
    const { catalog } = this.#ports;
    await catchUp(given, { ...this.#ports, signal, isSilent: this.#isStalled }, "family");
    const top = catalog.get(given.id)?.store ?? given;
    await Promise.all(familyOf(catalog, top).open.map(({ store }) => this.#compareStates(store)));
    return top;
  }

  async #exchange(given: Store, signal: AbortSignal): Promise<void> {
    const { catalog, holdings } = this.#ports;
    const ports = { ...this.#ports, signal };
    const top = await this.#catchUp(given, signal);
    // The next run should know that these writes have a second copy, even if it is offline.
    const unconfirmed = familyOf(catalog, top).open.filter(
      ({ store }) => holdings.unconfirmedCount(store) > 0,
    );
    await Promise.all([syncFiles(top, ports), ...unconfirmed.map(({ store }) => holdings.refresh(store))]);
    // A file that has just arrived seems to be only here, until a peer has said that it holds it too.
    await handOnFiles(top, ports);
  }

  /** Runs `work` if a peer is reachable. Resolves with whether it was cut short. */
  async #briefly(
    store: Store,
    work: (signal: AbortSignal) => Promise<unknown>,
    { isClosing = false, ended }: { isClosing?: boolean; ended?: AbortSignal | undefined } = {},
  ): Promise<boolean> {
    const { clock, catalog, startup, logged } = this.#ports;
    await Promise.all([startup.whenRootsOpen(), startup.whenNetworkStarted()]);
    const hasMoved = isClosing ? this.#progressOf(store) : () => false;
    const limit = { clock, timeoutMs: BRIEF_SYNC_MS, checkMs: BRIEF_PROGRESS_MS, hasMoved, signal: ended };
    return await withIdleTimeout(limit, async (signal) => {
      const run = async (): Promise<void> => {
        const root = catalog.rootOf(store)?.store;
        if (root === undefined || !(await this.#reachesPeer(root, signal))) return;
        this.#reached.add(bytesKey(root.id));
        await work(signal);
      };
      await raceSignal(run(), { signal }).catch((error: unknown) => {
        // The next run goes on with a sync that the timeout or a closed store has ended.
        if (!signal.aborted && store.isOpen) logged("sync briefly")(error);
      });
      return signal.aborted;
    });
  }

  /** Returns a function that says whether writes or files have moved since its last call. */
  #progressOf({ id }: Store): () => boolean {
    const { catalog, connector, totals } = this.#ports;
    const count = (): number => {
      const top = catalog.get(id)?.store;
      return (top === undefined ? [] : familyOf(catalog, top).open)
        .flatMap(({ store }) => connector.sessions(store))
        .reduce((sum, { sent, received }) => sum + sent + received, totals.filePieceCount);
    };
    let last = count();
    return () => {
      const before = last;
      last = count();
      return last > before && !this.#hurries.some((isHurried) => isHurried());
    };
  }

  /**
   * One peer is enough, because the others that are online sync with it. But a member may be another short run that is just as far
   * behind, so the keepers get their time too.
   */
  async #reachesPeer(root: Store, signal: AbortSignal): Promise<boolean> {
    const { connector, membership } = this.#ports;
    connector.retrySoon(root);
    const reach = (peers: readonly PubKey[]): Promise<boolean> =>
      someIsTrue(peers.map((peer) => this.#reaches(root, peer, signal)));
    const members = reach(membership.peersOf(root).filter((peer) => !membership.isKeeper(root, peer)));
    return (await reach(membership.keepersOf(root))) || (await members);
  }

  /** A peer that has been silent since an earlier dial gets no further time. */
  async #reaches(root: Store, peer: PubKey, signal: AbortSignal): Promise<boolean> {
    const { clock, connector, dialler } = this.#ports;
    const key = bytesKey(peer);
    const isSilent = steadyNow(clock) < (this.#silentUntilMs.get(key) ?? -Infinity);
    if (this.#isStalled(peer) || (isSilent && !connector.session(root, peer))) return false;
    const endMs = steadyNow(clock) + BRIEF_DIAL_MS - connector.dialAgeMs(root, peer);
    while (connector.session(root, peer) === undefined) {
      const timeoutMs = Math.min(NEW_ROUTE_WAIT_MS, endMs - steadyNow(clock));
      if (timeoutMs <= 0) this.#silentUntilMs.set(key, steadyNow(clock) + SILENT_PEER_MS);
      if (timeoutMs <= 0 || signal.aborted) return false;
      const hasFailed = await withTimeout(
        { clock, timeoutMs, signal },
        async (over) => (await connector.attempt(root, peer, over)) === undefined && !over.aborted,
      );
      if (hasFailed || (dialler.awaitsNewRoute(peer) && !connector.session(root, peer))) return false;
    }
    this.#silentUntilMs.delete(key);
    // A session begins before the peer has accepted it.
    if (connector.session(root, peer)?.isLive === true) return true;
    return (await syncWithPeer(root, peer, { clock, connector, signal })).kind === "synced" || !root.isOpen;
  }

  #hasPeers(store: Store): boolean {
    return store.isOpen && this.#ports.membership.peersOf(store).length > 0;
  }
}

/** Resolves as soon as one of them is true. */
function someIsTrue(answers: readonly Promise<boolean>[]): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const noted = answers.map(async (answer) => (await answer) && resolve(true));
    Promise.all(noted).then(() => resolve(false), reject);
  });
}
