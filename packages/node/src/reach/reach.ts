/** Finds a way to each member, and helps members to reach each other (docs/network.md). Service. */
import { bytesKey, type Clock, LatticeError, type PubKey, type Random, type Signer } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import {
  attemptsText,
  parseAddresses,
  UnreachableError,
  type Channel,
  type Transport,
  type Traversal,
} from "@lattice/net";
import type { sync } from "@lattice/proto";
import type { SyncSession } from "@lattice/sync";
import type { Connector } from "../connector.ts";
import type { Inventory } from "../inventory.ts";
import { conditionOf } from "../invites.ts";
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
import { shareStore, type Roster } from "./roster.ts";

export interface ReachOptions {
  readonly transport: Transport;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly random: Random;
  readonly inventory: Inventory;
  readonly roster: Roster;
  readonly connector: Connector;
  readonly relayQuotaBytes?: number | undefined;
}

export class Reach {
  readonly #options: ReachOptions;
  readonly #nearby: NearbySearch;
  #isClosed = false;
  readonly book: AddressBook;
  readonly own: OwnAddresses;
  readonly directory: Directory;
  readonly dialler: Dialler;
  readonly directPaths: DirectPaths;
  readonly relay: Relay;

  constructor(options: ReachOptions) {
    const { transport, connector, roster, relayQuotaBytes: quotaBytes = RELAY_QUOTA_BYTES } = options;
    this.#options = options;
    this.book = new AddressBook({ ...options, onNews: (peer) => this.#tryAgain(peer) });
    this.own = new OwnAddresses(options);
    this.directory = new Directory({
      ...options,
      book: this.book,
      own: this.own,
      relays: quotaBytes > 0 && transport.traversal !== undefined,
      onOnline: (peer, { isFirstRelay }) => connector.redial(peer, { hasNewWay: isFirstRelay }),
    });
    const parts = { ...options, book: this.book, directory: this.directory };
    this.dialler = new Dialler(parts);
    const puncher = new HolePuncher({ ...parts, dialler: this.dialler });
    this.directPaths = new DirectPaths({ ...options, self: transport.self, dialler: this.dialler, puncher });
    this.relay = new Relay({ ...options, quotaBytes });
    this.#nearby = new NearbySearch({
      ...options,
      isAnybodyMissing: () =>
        roster.roots().some((store) =>
          roster
            .peersOf(store)
            .filter((peer) => !this.book.isPage(peer))
            .some((peer) => connector.session(store, peer) === undefined || connector.isRelayed(peer)),
        ),
      onFound: (peer, addresses) =>
        this.#tryAgain(peer, { hasNewWay: this.book.noteNearby(peer, addresses) }),
    });
    if (transport.traversal !== undefined) this.#serve(transport.traversal, puncher);
  }

  /** Call this after stores, members or invites have changed. */
  evaluate(): void {
    if (this.#isClosed) return;
    const { roster, transport, connector, clock } = this.#options;
    const hasOpenInvite = ({ system }: Store): boolean =>
      system.invites().some((invite) => conditionOf(invite, clock.now()) === "open");
    connector.evaluate();
    this.directory.noteChange();
    try {
      this.#nearby.evaluate();
      // The router's port stays closed until somebody has a reason to dial.
      if (roster.roots().some((store) => roster.peersOf(store).length > 0 || hasOpenInvite(store)))
        void transport.traversal?.mapPort();
    } catch (error) {
      // A store is damaged, which it reports itself.
      if (!(error instanceof LatticeError)) throw error;
    }
  }

  noteSession(session: SyncSession, change: "started" | "ended"): void {
    const { store, peer } = session;
    const { route } = this.#options.connector.linkTo(store, peer);
    if (change === "ended") this.directory.remove(session);
    else if (route?.kind === "relayed" && !session.outbound) this.dialler.noteRelayed(peer, route.relay);
    this.directPaths.evaluate(peer);
  }

  /** The addresses of this node and the other members, without signatures, as all releases understand them. */
  addressList(store: Store): sync.PeerAddresses[] {
    const { roster, transport } = this.#options;
    const others = roster.peersOf(store).map((peer) => ({ peer, addresses: this.book.addresses(peer) }));
    const all = [{ peer: transport.self, addresses: this.own.list() }, ...others];
    return all.filter(({ addresses }) => addresses.length > 0).slice(0, ADDRESS_BOOK_PEERS_MAX);
  }

  /** Takes such a list. Ignores entries of non-members. */
  learn(store: Store, list: readonly sync.PeerAddresses[], source: Source): void {
    if (list.length === 0) return;
    const members = new Set(this.#options.roster.peersOf(store).map(bytesKey));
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
        `${text} is this node; use an address from "node status" on the other member`,
      );
    const found = await traversal.identify(addresses, signal).catch((error: unknown) => {
      if (!(error instanceof UnreachableError)) throw error;
      const remedy = 'compare it with "node status" there, and check its firewall and port forwarding';
      throw new LatticeError("unavailable", `cannot connect: ${attemptsText(error.attempts)}; ${remedy}`);
    });
    const { peer } = found;
    this.book.prove(peer, addresses, sourceOf(found).scope);
    this.#tryAgain(peer);
    return peer;
  }

  close(): void {
    this.#isClosed = true;
    this.#nearby.close();
  }

  #serve(traversal: Traversal, puncher: HolePuncher): void {
    const { transport, roster } = this.#options;
    const forMembers =
      (serve: (channel: Channel) => unknown) =>
      (channel: Channel): void =>
        void (shareStore(roster, channel.peer) ? serve(channel) : channel.abort());
    transport.handle(RELAY_PROTOCOL, (channel) => void this.relay.serve(channel));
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
      this.#nearby.restart();
      this.#tryAgain(undefined);
    });
  }

  /** Without `peer`, tries all. */
  #tryAgain(peer: PubKey | undefined, { hasNewWay } = { hasNewWay: true }): void {
    this.#options.connector.redial(peer, { hasNewWay });
    if (hasNewWay) this.directPaths.hasten(peer);
  }
}
