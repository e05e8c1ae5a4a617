/**
 * Gets this node connected to every member, without a server that all must know (docs/network.md). Service.
 *
 * Most members sit behind routers and change networks. So a node learns their addresses from wherever it can, tries the
 * cheapest route first, and uses other members where a public server would otherwise be needed:
 *
 *   where is it?    AddressBook   has the known addresses, which come from invites and from the next two
 *                   Directory     members tell each other where the others are
 *                   NearbySearch  beacons find members on the local network
 *   connect         Dialler       races the addresses, and a moment later the relays
 *                   Relay         a member that reaches both sides passes their frames
 *   improve         DirectPaths   keeps trying to replace a relayed connection with a direct one
 *                   HolePuncher   opens such a connection through two routers
 */
import {
  advice,
  bytesKey,
  LatticeError,
  reason,
  type Clock,
  type PubKey,
  type Random,
  type Signer,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import {
  attemptsText,
  parseAddresses,
  UnreachableError,
  type Channel,
  type Route,
  type Transport,
  type Traversal,
} from "@lattice/net";
import type { sync } from "@lattice/proto";
import type { SessionExtension, SessionPort, SyncSession } from "@lattice/sync";
import { sessionCode } from "#session-code";
import type { Connector } from "../sessions/connector.ts";
import type { Inventory } from "../stores/inventory.ts";
import { conditionOf } from "../features/joining/invites.ts";
import { ADDRESS_BOOK_PEERS_MAX } from "../limits.ts";
import { AddressBook, type Source, sourceOf } from "./address-book.ts";
import { Dialler } from "./dialler.ts";
import { DirectPaths } from "./direct-paths.ts";
import { Directory } from "./directory.ts";
import { HolePuncher, PUNCH_PROTOCOL } from "./hole-puncher.ts";
import { RELAY_QUOTA_BYTES } from "./limits.ts";
import { NearbySearch } from "./nearby-search.ts";
import { OwnAddresses } from "./own-addresses.ts";
import { Relay, RELAY_PROTOCOL, TUNNEL_PROTOCOL } from "./relay.ts";
import { shareStore, type RootStores } from "./root-stores.ts";
import type { NodeFeature } from "../feature.ts";

export interface ReachOptions {
  readonly transport: Transport;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly random: Random;
  readonly inventory: Inventory;
  readonly rootStores: RootStores;
  readonly connector: Connector;
  readonly relayQuotaBytes?: number | undefined;
  /** A keeper relays, although it needs no other means to get through routers. */
  readonly keeping?: unknown;
}

export class Reach implements NodeFeature {
  readonly #options: ReachOptions;
  readonly #nearby: NearbySearch | undefined;
  #isClosed = false;
  readonly book: AddressBook;
  readonly own: OwnAddresses;
  readonly directory: Directory;
  readonly dialler: Dialler;
  readonly directPaths: DirectPaths;
  readonly relay: Relay;

  constructor(options: ReachOptions) {
    const { transport, connector, relayQuotaBytes: quotaBytes = RELAY_QUOTA_BYTES } = options;
    const mayRelay = (transport.traversal ?? options.keeping) !== undefined;
    this.#options = options;
    this.book = new AddressBook({ ...options, onNews: (peer) => this.#tryAgain(peer) });
    this.own = new OwnAddresses(options);
    this.directory = new Directory({
      ...options,
      book: this.book,
      own: this.own,
      relays: quotaBytes > 0 && mayRelay,
      onOnline: (peer, { isFirstRelay }) => connector.redial(peer, { hasNewRoute: isFirstRelay }),
    });
    const parts = { ...options, book: this.book, directory: this.directory };
    this.dialler = new Dialler(parts);
    // Without traversal, as in a page, a node can only dial.
    const { traversal } = transport;
    const puncher = traversal && new HolePuncher({ ...parts, traversal, dialler: this.dialler });
    this.directPaths = new DirectPaths({ ...options, self: transport.self, dialler: this.dialler, puncher });
    this.relay = new Relay({ ...options, quotaBytes });
    this.#nearby = traversal && this.#nearbySearch();
    if (mayRelay) transport.handle(RELAY_PROTOCOL, (channel) => void this.relay.serve(channel));
    if (traversal && puncher) this.#serve(traversal, puncher);
  }

  onStarted(): void {
    this.evaluate();
  }

  onStoresChanged(): void {
    this.evaluate();
  }

  onMembersChanged({ parent }: Store): void {
    if (parent === undefined) this.evaluate();
  }

  /** Call this after stores, members or invites have changed. */
  evaluate(): void {
    if (this.#isClosed) return;
    const { rootStores, transport, connector, clock } = this.#options;
    const hasOpenInvite = ({ system }: Store): boolean =>
      system.invites().some((invite) => conditionOf(invite, clock.now()) === "open");
    connector.evaluate();
    this.directory.noteChange();
    try {
      this.#nearby?.evaluate();
      // The router's port stays closed until somebody has a reason to dial.
      if (rootStores.roots().some((store) => rootStores.peersOf(store).length > 0 || hasOpenInvite(store)))
        void transport.traversal?.mapPort();
    } catch (error) {
      // A store is damaged, which it reports itself.
      if (!(error instanceof LatticeError)) throw error;
    }
  }

  /** A child has the members of its root, so only the root's sessions say where they are. */
  extend(session: SessionPort, route: Route | undefined): SessionExtension[] {
    const { store, peer } = session;
    const isRoot = store.parent === undefined;
    const unsigned = sessionCode().addresses(session, {
      list: () => (isRoot ? this.addressList(store) : []),
      learn: (list) => this.learn(store, list, sourceOf({ peer, route })),
    });
    return isRoot ? [unsigned, this.directory.extend(session, route)] : [unsigned];
  }

  onSessionStarted({ store, peer, outbound }: SyncSession): void {
    const { route } = this.#options.connector.peeringWith(store, peer);
    if (route?.kind === "relayed" && !outbound) this.dialler.noteRelayed(peer, route.relay);
    this.directPaths.evaluate(peer);
  }

  onSessionEnded(session: SyncSession): void {
    this.directory.remove(session);
    this.directPaths.evaluate(session.peer);
  }

  /** The addresses of this node and the other members, without signatures, as all releases understand them. */
  addressList(store: Store): sync.PeerAddresses[] {
    const { rootStores, transport } = this.#options;
    const others = rootStores.peersOf(store).map((peer) => ({ peer, addresses: this.book.addresses(peer) }));
    const all = [{ peer: transport.self, addresses: this.own.list() }, ...others];
    return all.filter(({ addresses }) => addresses.length > 0).slice(0, ADDRESS_BOOK_PEERS_MAX);
  }

  /** Takes such a list. Ignores entries of non-members. */
  learn(store: Store, list: readonly sync.PeerAddresses[], source: Source): void {
    if (list.length === 0) return;
    const members = new Set(this.#options.rootStores.peersOf(store).map(bytesKey));
    for (const { peer, addresses } of list)
      if (members.has(bytesKey(peer))) this.book.learn(new Uint8Array(peer) as PubKey, addresses, source);
  }

  /** Dials an address from the user and remembers it. Returns the node that answers, which may be about to join. */
  async connect(text: string, signal?: AbortSignal): Promise<PubKey> {
    const { traversal } = this.#options.transport;
    const addresses = parseAddresses(text.trim());
    if (traversal === undefined)
      throw new LatticeError("unimplemented", "this transport cannot dial an address");
    if (addresses.some((address) => traversal.listening.includes(address)))
      throw new LatticeError(
        "invalid-argument",
        reason`${text} is this node; use an address from ${advice("show-node", "the status of the node")} on the other member`,
      );
    const found = await traversal.identify(addresses, signal).catch((error: unknown) => {
      if (!(error instanceof UnreachableError)) throw error;
      const remedy = reason`compare it with ${advice("show-node", "the status of the node")} there, and check its firewall and port forwarding`;
      throw new LatticeError(
        "unavailable",
        reason`cannot connect: ${attemptsText(error.attempts)}; ${remedy}`,
      );
    });
    const { peer } = found;
    this.book.prove(peer, addresses, sourceOf(found).scope);
    this.#tryAgain(peer);
    return peer;
  }

  stop(): void {
    this.#isClosed = true;
    this.#nearby?.close();
  }

  #nearbySearch(): NearbySearch {
    const { rootStores, connector } = this.#options;
    return new NearbySearch({
      ...this.#options,
      isAnybodyMissing: () =>
        rootStores.roots().some((store) =>
          rootStores
            .peersOf(store)
            .filter((peer) => !this.book.isPage(peer))
            .some((peer) => connector.session(store, peer) === undefined || connector.isRelayed(peer)),
        ),
      onFound: (peer, addresses) =>
        this.#tryAgain(peer, { hasNewRoute: this.book.noteNearby(peer, addresses) }),
    });
  }

  #serve(traversal: Traversal, puncher: HolePuncher): void {
    const { transport, rootStores } = this.#options;
    const forMembers =
      (serve: (channel: Channel) => unknown) =>
      (channel: Channel): void =>
        void (shareStore(rootStores, channel.peer) ? serve(channel) : channel.abort());
    transport.handle(
      TUNNEL_PROTOCOL,
      forMembers((channel) =>
        channel.route?.kind === "relayed" ? channel.abort() : traversal.acceptTunnel(channel),
      ),
    );
    transport.handle(
      PUNCH_PROTOCOL,
      forMembers((channel) => puncher.serve(channel)),
    );
    traversal.watch((change) => {
      this.directory.noteChange();
      if (change !== "network") return;
      this.book.forgetNearby();
      this.#nearby?.restart();
      this.#tryAgain(undefined);
    });
  }

  /** Without `peer`, tries all. */
  #tryAgain(peer: PubKey | undefined, { hasNewRoute } = { hasNewRoute: true }): void {
    this.#options.connector.redial(peer, { hasNewRoute });
    if (hasNewRoute) this.directPaths.retrySoon(peer);
  }
}
