/** The members' side of joining: makes invites and links, and answers newcomers (weaver.md §7). Service. */
import { type Clock, equalBytes, type PubKey, type Random, toHex, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import {
  isForBrowsers,
  parseBrowserEndpoint,
  scopeOf,
  SCOPES,
  type Channel,
  type Transport,
} from "@lattice/net";
import type { sync } from "@lattice/proto";
import { JOIN_PROTOCOL, type JoinGrant } from "@lattice/sync";
import { sessionCode } from "#session-code";
import { encodeStoreLink } from "@lattice/systemstore";
import type { NodeEvents } from "../../events.ts";
import { InviteRateLimiter } from "./invite-rate-limiter.ts";
import { createInvite, secondUses, type MadeInvite, type NewInvite } from "./invites.ts";
import type { Membership } from "../../stores/membership.ts";
import { sourceOf } from "../../reach/address-book.ts";
import type { Named } from "../../reach/dialler.ts";
import { INVITE_ADDRESSES_MAX, INVITE_BROWSER_ADDRESSES_MAX, INVITE_RELAYS_MAX } from "../../reach/limits.ts";
import type { Reach } from "../../reach/reach.ts";
import type { RootClocks } from "../clocks/root-clocks.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import type { LastSeen } from "../../sessions/last-seen.ts";
import type { Features, NodeFeature } from "../../feature.ts";

export interface AdmissionsOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly membership: Membership;
  readonly reach: Reach;
  readonly events: NodeEvents;
  readonly features: Features;
  readonly lastSeen: LastSeen;
}

export class Admissions implements NodeFeature {
  readonly #options: AdmissionsOptions;
  readonly #limiter: InviteRateLimiter;

  constructor(options: AdmissionsOptions) {
    const { transport, clock } = options;
    this.#options = options;
    this.#limiter = new InviteRateLimiter(clock);
    transport.handle(
      JOIN_PROTOCOL,
      (channel) =>
        void sessionCode().serveJoin(channel, { clock, grant: (request) => this.#grant(channel, request) }),
    );
  }

  findings(store: Store): Reason[] {
    return secondUses(store).map(({ member, invite }) => {
      const names = [invite.usedBy as PubKey, member].map((key) =>
        this.#options.membership.labelOf(store, key),
      );
      return `${names.join(" and ")} have joined with the same invite; check that both belong here`;
    });
  }

  invite(store: Store, invite: NewInvite): Promise<MadeInvite> {
    const { transport, reach, features } = this.#options;
    return createInvite(store, invite, {
      ...this.#options,
      contacts: async ({ membersAdmit }) => {
        await features.emit("onInvited", store);
        const helpers = this.#contacts(store)
          // Nobody can dial a page, and it would take the place of a node.
          .filter(({ peer }) => !reach.book.isPage(peer))
          .map((contact) => ({
            ...contact,
            admits: contact.isKeeper === true || store.roster.canGrant(contact.peer, invite.role),
          }))
          .filter(
            ({ admits, peer }, at) =>
              admits || at < INVITE_RELAYS_MAX || (membersAdmit && store.roster.can(peer, "write")),
          );
        await transport.traversal?.mapPort();
        return { addresses: reach.own.list(), helpers };
      },
    });
  }

  /** Returns the link to a store's root. */
  link(store: Store): string {
    const { catalog, reach } = this.#options;
    const root = catalog.openRootOf(store);
    const { intention, signature } = root.history.genesis;
    return encodeStoreLink({
      genesis: { body: intention.body, signature },
      members: [{ peer: root.author, addresses: reach.own.list() }, ...this.#contacts(root)],
    });
  }

  /** The keepers, the members that are easiest to reach, then those that were seen last. */
  #contacts(store: Store): Named[] {
    const {
      membership,
      reach: { book },
      lastSeen,
    } = this.#options;
    const nearness = (address: string): number => SCOPES.indexOf(scopeOf(address));
    return membership
      .peersOf(store)
      .map((peer) => ({
        peer,
        isKeeper: membership.isKeeper(store, peer),
        isPublic: book.contact(peer).proven.some((address) => scopeOf(address) === "public"),
        seenMs: lastSeen.heardMs(peer),
      }))
      .sort(
        (a, b) =>
          Number(b.isKeeper) - Number(a.isKeeper) ||
          Number(b.isPublic) - Number(a.isPublic) ||
          b.seenMs - a.seenMs,
      )
      .map(({ peer, isKeeper }) => {
        const all = [...book.candidates(peer), ...book.addresses(peer)].sort(
          (a, b) => nearness(a) - nearness(b),
        );
        const best = [...new Set([...book.contact(peer).proven.slice(0, 1), ...all])];
        const forNodes = best.filter((address) => !isForBrowsers(address)).slice(0, INVITE_ADDRESSES_MAX);
        return {
          peer,
          ...(isKeeper && { isKeeper }),
          addresses: [...forNodes, ...best.filter(isLasting).slice(0, INVITE_BROWSER_ADDRESSES_MAX)],
        };
      });
  }

  async #grant(channel: Channel, request: sync.JoinRequest): Promise<JoinGrant> {
    const { catalog, clock, clocks, reach, events } = this.#options;
    const { genesisHash, addresses, nodeName, timeMs } = request;
    const { peer } = channel;
    const store = catalog.open().find((candidate) => equalBytes(candidate.genesisHash, genesisHash));
    const grant = await sessionCode().grantJoin(store, request, {
      peer,
      clock,
      limiter: this.#limiter,
      peers: () => reach.addressList(store!),
    });
    if (grant.enrol !== undefined) return grant;
    await this.#options.features.emit("onAdmitted", store!, { peer, level: request.level });
    reach.book.learn(peer, addresses, sourceOf(channel));
    if (timeMs !== undefined) clocks.checkOf(store!)?.note(peer, timeMs - clock.now());
    const text = `${nodeName || toHex(peer).slice(0, 8)} has joined`;
    events.publish({ kind: "member-joined", text, storeId: store!.id, peer });
    return grant;
  }
}

/** An address for pages that does not expire, and is short. */
function isLasting(address: string): boolean {
  const carrier = parseBrowserEndpoint(address)?.carrier;
  return carrier === "webrtc" || carrier === "websocket";
}
