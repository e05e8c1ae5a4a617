/**
 * Connects each channel of a client with the owner of its team. Service.
 *
 *   client ══ connection ══ entrance ── link ── owner
 *
 * The *entrance* is whichever process has the connection. The keeper of each process then gets only the channels of its own
 * teams, and those that it must refuse.
 */
import { KEEP_PROTOCOL, RELAY_PROTOCOL } from "@lattice/node/internal/keeper";
import { peekFirst, relayRequestIn, wantedBy, type ProcessParts } from "@lattice/keeper/internal";
import { fromHex, LatticeError, raceSignal, toHex, type Clock, type PubKey } from "@lattice/model";
import {
  acceptChannel,
  continueChannel,
  type Channel,
  type OpenOptions,
  type Route,
  type Transport,
} from "@lattice/net";
import { RELAY_SEARCHES_MAX } from "../limits.ts";
import type { Lease, Process } from "../owners/lease.ts";
import type { Entrance, OwnedTeam } from "../owners/owned-team.ts";
import type { OwnedTeams } from "../owners/owned-teams.ts";
import type { TeamTask, Owners } from "./owners.ts";
import type { Peers } from "./peers.ts";
import { splice, type Client } from "./requests.ts";

interface RouterOptions extends ProcessParts {
  /** The one that clients connect to. */
  readonly transport: Transport;
  readonly ownedTeams: OwnedTeams;
  readonly owners: Owners;
  readonly peers: Peers;
  readonly lease: Lease;
  readonly clock: Clock;
}

export class Router {
  readonly #options: RouterOptions;
  readonly #handlers = new Map<string, (channel: Channel) => void>();
  /** By client. */
  readonly #forwarded = new Map<string, Map<Channel, Entrance>>();
  #searchCount = 0;

  constructor(options: RouterOptions) {
    this.#options = options;
  }

  get forwardedCount(): number {
    return this.#forwarded.values().reduce((sum, { size }) => sum + size, 0);
  }

  handle(protocol: string, accept: (channel: Channel) => void): void {
    this.#handlers.set(protocol, accept);
    // A refusal would say that the team is not here.
    this.#options.transport.handle(
      protocol,
      (channel) => void this.#route(channel).catch(() => channel.abort()),
    );
  }

  /** Gives a channel to the keeper of this process. */
  deliver(channel: Channel, owned?: OwnedTeam, entrance?: Entrance): void {
    owned?.adopt(channel, entrance);
    if (owned !== undefined) owned.usedMs = this.#options.clock.now();
    if (owned?.hasEnded !== true) acceptChannel(this.#handlers.get(channel.protocol)!, channel);
  }

  /** Resolves when the channel has ended. */
  async forward(channel: Channel, link: Channel, owner: Entrance): Promise<void> {
    const peer = toHex(channel.peer);
    const channels = this.#forwarded.get(peer) ?? new Map<Channel, Entrance>();
    this.#forwarded.set(peer, channels.set(channel, owner));
    await splice(channel, link, this.#options.clock);
    if (channels.delete(channel) && channels.size === 0) this.#forwarded.delete(peer);
  }

  /** Opens a channel from a team to a client, through its entrance. */
  async open(owned: OwnedTeam, client: Client, options: OpenOptions = {}): Promise<Channel> {
    const { transport } = this.#options;
    owned.fence.signal.throwIfAborted();
    const entrance = owned.entranceOf(client.peer);
    const channel = await (entrance === undefined
      ? transport.open(fromHex(client.peer) as PubKey, client.protocol, options)
      : raceSignal(this.#openThrough(entrance, client), {
          signal: options.signal ?? owned.fence.signal,
          discard: (late) => late.abort(),
        }));
    owned.adopt(channel, entrance);
    return channel;
  }

  /** The id of the open team that relays for this request. */
  relayingTeam(peer: PubKey, first: Uint8Array): string | undefined {
    const request = relayRequestIn(first);
    return this.#options.teams.open.entries().find(([, team]) => team.relays(peer, request))?.[0];
  }

  async #route(given: Channel): Promise<void> {
    const { transport, lease, owners, clock } = this.#options;
    // The proxy may have a process that works.
    if (lease.id === undefined) return await transport.disconnect(given.peer);
    if (given.protocol === KEEP_PROTOCOL) return this.deliver(given);
    const { first, channel } = await peekFirst(given, clock);
    const target = await this.#targetOf(channel, first);
    if (target === undefined) return this.deliver(channel);
    await owners.run<void>({
      ...target,
      isWanted: () => !channel.closed,
      here: async (owned) => ({ result: this.deliver(channel, owned) }),
      there: (owner, team) => this.#offer(channel, owner, team),
    });
  }

  async #targetOf(
    channel: Channel,
    first: Uint8Array,
  ): Promise<Pick<TeamTask<void>, "by" | "hash" | "passes"> | undefined> {
    if (channel.protocol === RELAY_PROTOCOL) {
      const hash =
        this.relayingTeam(channel.peer, first) ?? (await this.#findRelay(toHex(channel.peer), first));
      return hash === undefined ? undefined : { by: "team", hash };
    }
    const wanted = wantedBy(channel, first);
    return (
      wanted && { by: "store", hash: wanted.genesisHash, passes: [...wanted.passes, ...wanted.witnesses] }
    );
  }

  /** The request names no team. Most clients have other channels to its owner, but one that has just joined or started has none. */
  async #findRelay(peer: string, first: Uint8Array): Promise<string | undefined> {
    const { lease, peers } = this.#options;
    const known = new Set(
      this.#forwarded
        .get(peer)
        ?.values()
        .map(({ id }) => id),
    );
    const ask = async (other: Process): Promise<string> =>
      (await peers.ask<string | undefined>(other, { kind: "relay", peer, first: toHex(first) }))?.result ??
      Promise.reject(new Error("not there"));
    // None of them has such a team.
    const search = (among: readonly Process[]): Promise<string | undefined> =>
      Promise.any(among.map(ask)).catch(() => undefined);
    const team = await search(lease.others.filter(({ id }) => known.has(id)));
    if (team !== undefined || this.#searchCount >= RELAY_SEARCHES_MAX) return team;
    this.#searchCount += 1;
    return await search(lease.others.filter(({ id }) => !known.has(id))).finally(
      () => (this.#searchCount -= 1),
    );
  }

  async #offer(channel: Channel, owner: Process, team: string): Promise<{ result: void } | undefined> {
    const client = { peer: toHex(channel.peer), protocol: channel.protocol, route: channel.route };
    const accepted = await this.#options.peers.open(owner, { kind: "serve", team, client });
    return accepted && { result: void this.forward(channel, accepted.rest, owner) };
  }

  async #openThrough(entrance: Entrance, client: Client): Promise<Channel> {
    const opened = await this.#options.peers.open<Route | undefined>(entrance, { kind: "open", client });
    if (opened === undefined) throw new LatticeError("unavailable", "the connection to the peer broke");
    return asClient(opened.rest, { ...client, route: opened.result });
  }
}

/** The rest of a link, as a channel of the client behind it. */
export function asClient(link: Channel, { peer, protocol, route }: Client): Channel {
  const frames = link.frames[Symbol.asyncIterator]();
  return continueChannel(link, frames, {
    peer: fromHex(peer) as PubKey,
    protocol,
    route,
    outbound: link.outbound,
  });
}
