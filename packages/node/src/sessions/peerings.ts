/**
 * The table of `Connector`. A *peering* is its state for one store and one peer. There is one for each member of each root
 * store, and one for a child store once it is needed.
 *
 * A child store dials a member by itself only while the root has a session with it. So a member that is offline costs one
 * peering, however many stores there are.
 */
import { bytesKey, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { SyncSession } from "@lattice/sync";
import { disconnect, peeringKey, newPeering, type Peering } from "./peering.ts";

export interface PeeringsOptions {
  readonly stores: () => readonly Store[];
  /** The open root of a child store; undefined for a root. */
  readonly rootOf?: (store: Store) => Store | undefined;
  /** The open stores below a root. */
  readonly below?: (root: Store) => readonly Store[];
  /** The peers that need a session about a store. */
  readonly peersOf: (store: Store) => readonly PubKey[];
  /** Whether a peer is a web page. Nobody can dial a page, so the node waits for it to dial. */
  readonly isPage?: (peer: PubKey) => boolean;
}

export class Peerings {
  readonly #options: PeeringsOptions;
  readonly #peerings = new Map<string, Peering>();
  /** The peerings that have a session. In a large team, most have none. */
  readonly #connected = new Set<Peering>();
  /** A cache for `sessionsWith`. */
  #sessionsByPeer: Map<string, SyncSession[]> | undefined;
  /** A cache for `sessionsAbout`. */
  #sessionsByStore: Map<Store, SyncSession[]> | undefined;

  constructor(options: PeeringsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#peerings.size;
  }

  all(): Peering[] {
    return [...this.#peerings.values()];
  }

  get(store: Store, peer: PubKey): Peering | undefined {
    return this.#peerings.get(peeringKey(store, peer));
  }

  /** Creates the peering if necessary. */
  ensure(store: Store, peer: PubKey): Peering {
    const key = peeringKey(store, peer);
    let peering = this.#peerings.get(key);
    if (peering === undefined) {
      peering = newPeering(store, peer);
      this.#peerings.set(key, peering);
    }
    return peering;
  }

  /** Like `get`, but creates the peering of a child store if the peer is a member of its root. */
  demand(store: Store, peer: PubKey): Peering | undefined {
    return this.#inRoot(store, peer) !== undefined && store.isOpen
      ? this.ensure(store, peer)
      : this.get(store, peer);
  }

  /** Ends the pause of a peering, and of the root's peering that it waits for. */
  hurry(store: Store, peer: PubKey): void {
    for (const peering of [this.get(store, peer), this.#inRoot(store, peer)])
      if (peering !== undefined) peering.notBeforeMs = 0;
  }

  /** The peering that knows the last attempt. While a child waits for its root, that is the root's. */
  latest(store: Store, peer: PubKey): Peering | undefined {
    const peering = this.get(store, peer);
    const inRoot = this.#inRoot(store, peer);
    if (peering === undefined || inRoot === undefined) return peering ?? inRoot;
    const isWaiting = peering.session === undefined && inRoot.session === undefined;
    return isWaiting && inRoot.failure !== undefined && inRoot.dialedMs > peering.dialedMs ? inRoot : peering;
  }

  to(peer: PubKey): Peering[] {
    return this.#options.stores().flatMap((store) => this.get(store, peer) ?? []);
  }

  /** Returns the peerings of all child stores to the peer of a root's peering. Creates those that are missing. */
  below({ store: root, peer }: Peering): Peering[] {
    return this.#options.below?.(root).map((store) => this.ensure(store, peer)) ?? [];
  }

  sessions(): SyncSession[] {
    return Array.from(this.#connected, ({ session }) => session!);
  }

  sessionsWith(peer: PubKey): readonly SyncSession[] {
    this.#sessionsByPeer ??= Map.groupBy(this.sessions(), (session) => bytesKey(session.peer));
    return this.#sessionsByPeer.get(bytesKey(peer)) ?? [];
  }

  sessionsAbout(store: Store): readonly SyncSession[] {
    this.#sessionsByStore ??= Map.groupBy(this.sessions(), (session) => session.store);
    return this.#sessionsByStore.get(store) ?? [];
  }

  setSession(peering: Peering, session: SyncSession | undefined): void {
    this.#dropCaches();
    peering.session = session;
    if (session === undefined) this.#connected.delete(peering);
    else this.#connected.add(peering);
  }

  /** Whether the peering needs a dial, now or after its pause. */
  needsDial({ store, peer, session, dialing, awaited }: Peering): boolean {
    if (session !== undefined || dialing !== undefined) return false;
    const isRoot = this.#options.rootOf?.(store) === undefined;
    if (isRoot && this.#options.isPage?.(peer) === true) return awaited.length > 0;
    return isRoot || awaited.length > 0 || this.#inRoot(store, peer)?.session !== undefined;
  }

  /** Adds the peerings that are missing, and removes those to former members and of closed stores. */
  update(): void {
    const { rootOf, peersOf } = this.#options;
    const stores = new Set(this.#options.stores());
    const roots = [...stores].filter((store) => rootOf?.(store) === undefined);
    const wanted = new Set(roots.flatMap((store) => peersOf(store).map((peer) => this.ensure(store, peer))));
    for (const peering of wanted) if (peering.session !== undefined) this.below(peering);
    this.remove(
      (peering) =>
        !stores.has(peering.store) || !wanted.has(this.#inRoot(peering.store, peering.peer) ?? peering),
    );
  }

  /** Ends the sessions and dials of these peerings, and returns them. */
  remove(isUnwanted: (peering: Peering) => boolean): Peering[] {
    const removed = this.all().filter(isUnwanted);
    for (const peering of removed) {
      this.#peerings.delete(peeringKey(peering.store, peering.peer));
      if (this.#connected.delete(peering)) this.#dropCaches();
      disconnect(peering);
    }
    return removed;
  }

  #dropCaches(): void {
    this.#sessionsByPeer = undefined;
    this.#sessionsByStore = undefined;
  }

  /** For a child store, the peering of its root with the same peer. */
  #inRoot(store: Store, peer: PubKey): Peering | undefined {
    const root = this.#options.rootOf?.(store);
    return root && this.get(root, peer);
  }
}
