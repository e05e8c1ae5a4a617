/** The part of `Reach` that a page lacks: relaying, holes through routers, the search on the local network, and port mapping. Service. */
import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason, type PubKey } from "@lattice/model";
import { unwrap } from "@lattice/model/internal/pasted";
import { attemptsText, parseAnnounced, UnreachableError, type Channel, type Traversal } from "@lattice/net";
import type { NodeFeature } from "../feature.ts";
import { conditionOf } from "../stores/invite-condition.ts";
import { sourceOf } from "./address-book.ts";
import { HolePuncher, PUNCH_PROTOCOL } from "./hole-puncher.ts";
import { RELAY_QUOTA_BYTES } from "./limits.ts";
import { NearbySearch } from "./nearby-search.ts";
import type { Reach } from "./reach.ts";
import { Relay, RELAY_PROTOCOL, TUNNEL_PROTOCOL } from "./relay.ts";
import { shareStore } from "../sessions/root-stores.ts";

export class ReachServer implements NodeFeature {
  readonly #reach: Reach;
  readonly #nearby: NearbySearch | undefined;
  readonly puncher: HolePuncher | undefined;
  readonly relay: Relay;

  constructor({ reach }: { readonly reach: Reach }) {
    const { options, book, directory, dialler } = reach;
    const { transport, keeping, relayQuotaBytes: quotaBytes = RELAY_QUOTA_BYTES } = options;
    const { traversal } = transport;
    this.#reach = reach;
    this.puncher = traversal && new HolePuncher({ ...options, book, directory, traversal, dialler });
    this.relay = new Relay({ ...options, quotaBytes });
    this.#nearby = traversal && this.#nearbySearch();
    if ((traversal ?? keeping) !== undefined)
      transport.handle(RELAY_PROTOCOL, (channel) => void this.relay.serve(channel));
    if (traversal && this.puncher) this.#serve(traversal, this.puncher);
    reach.server = this;
  }

  evaluate(): void {
    const { rootStores, transport, clock } = this.#reach.options;
    const hasOpenInvite = ({ system }: Store): boolean =>
      system.invites().some((invite) => conditionOf(invite, clock.now()) === "open");
    // While a new root has only its genesis, the recovery key that signed it looks like another device.
    const hasPeers = (store: Store): boolean =>
      store.history.local.summary().count > 1 && rootStores.peersOf(store).length > 0;
    try {
      this.#nearby?.evaluate();
      // The router's port stays closed until somebody has a reason to dial.
      if (rootStores.roots().some((store) => hasPeers(store) || hasOpenInvite(store)))
        void transport.traversal?.mapPort();
    } catch (error) {
      // A store is damaged, which it reports itself.
      if (!(error instanceof LatticeError)) throw error;
    }
  }

  /** Dials an address from the user and remembers it. Returns the node that answers, which may be about to join. */
  async connect(text: string, signal?: AbortSignal): Promise<PubKey> {
    const { transport } = this.#reach.options;
    const { traversal } = transport;
    const addresses = parseAnnounced(unwrap(text));
    if (traversal === undefined || transport.identify === undefined)
      throw new LatticeError("unimplemented", "this transport cannot dial an address");
    if (addresses.some((address) => traversal.listening.includes(address)))
      throw new LatticeError(
        "invalid-argument",
        reason`${text} is this node; use an address from ${advice("show-node", "the status of the node")} on the other member`,
      );
    const found = await transport.identify(addresses, signal).catch((error: unknown) => {
      if (!(error instanceof UnreachableError)) throw error;
      const remedy = reason`compare it with ${advice("show-node", "the status of the node")} there, and check its firewall and port forwarding`;
      throw new LatticeError(
        "unavailable",
        reason`cannot connect: ${attemptsText(error.attempts)}; ${remedy}`,
      );
    });
    const { peer } = found;
    this.#reach.book.prove(peer, addresses, sourceOf(found).scope);
    this.#reach.tryAgain(peer);
    return peer;
  }

  stop(): void {
    this.#nearby?.close();
  }

  #nearbySearch(): NearbySearch {
    const { rootStores, connector } = this.#reach.options;
    return new NearbySearch({
      ...this.#reach.options,
      isAnybodyMissing: () =>
        rootStores.roots().some((store) =>
          rootStores
            .peersOf(store)
            .filter((peer) => !this.#reach.book.isPage(peer))
            .some((peer) => connector.session(store, peer) === undefined || connector.isRelayed(peer)),
        ),
      onFound: (peer, addresses) =>
        this.#reach.tryAgain(peer, { hasNewRoute: this.#reach.book.noteNearby(peer, addresses) }),
    });
  }

  #serve(traversal: Traversal, puncher: HolePuncher): void {
    const { transport, rootStores } = this.#reach.options;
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
      this.#reach.directory.noteChange();
      if (change !== "network") return;
      this.#reach.book.forgetNearby();
      this.#nearby?.restart();
      this.#reach.tryAgain(undefined);
    });
  }
}
