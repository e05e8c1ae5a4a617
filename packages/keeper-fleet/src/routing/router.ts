/**
 * Connects each channel of a client with the process that *owns* the channel's team, in a *fleet*: a keeper on several
 * machines, behind a proxy that spreads the connections. Service.
 *
 *   client ══ connection ══ entrance ── link ── owner
 *
 * The *entrance* is whichever process has the client's connection. It reads the first frame of each channel to learn
 * the team, and then either delivers the channel to its own keeper or forwards it over a *link*. So the keeper of each
 * process gets only the channels of its own teams, and those that it must refuse.
 *
 * A process's *lease* shows that it lives, and lists the `others` that do. An owned team's `fence` is the right to
 * change it, and aborts its signal when the process loses or releases the team.
 */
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
import { KEEP_PROTOCOL, RELAY_PROTOCOL } from "@lattice/node/internal/keeper";
import { RELAY_SEARCHES_MAX } from "../limits.ts";
import type { Lease, Process, ProcessAddress } from "../owners/lease.ts";
import type { OwnedTeam } from "../owners/owned-team.ts";
import type { Owners, TeamTarget } from "./owners.ts";
import type { Peers } from "./peers.ts";
import type { Client } from "./requests.ts";
import { splice } from "./splice.ts";

interface RouterOptions extends ProcessParts {
  /** Clients connect to this. */
  readonly transport: Transport;
  readonly owners: Owners;
  readonly peers: Peers;
  readonly lease: Lease;
  readonly clock: Clock;
}

export class Router {
  readonly #options: RouterOptions;
  /** The handlers of this process's keeper. */
  readonly #handlerByProtocol = new Map<string, (channel: Channel) => void>();
  /** For each client's key in hex: the channels that this process forwards, and the owner that gets each. */
  readonly #forwardedByPeer = new Map<string, Map<Channel, ProcessAddress>>();
  /** How many searches for a relay are now asking all other processes. */
  #wideSearchCount = 0;

  constructor(options: RouterOptions) {
    this.#options = options;
  }

  get forwardedCount(): number {
    return this.#forwardedByPeer.values().reduce((sum, { size }) => sum + size, 0);
  }

  /** The keeper calls this in place of `Transport.handle`. */
  handle(protocol: string, accept: (channel: Channel) => void): void {
    this.#handlerByProtocol.set(protocol, accept);
    // After an error the channel is aborted, because a refusal would tell the client that the keeper lacks its team.
    this.#options.transport.handle(
      protocol,
      (channel) => void this.#route(channel).catch(() => channel.abort()),
    );
  }

  /**
   * Gives a channel to the keeper of this process. `owned` is its team, if that is known. `entrance` is the process
   * that has forwarded the channel, if any.
   */
  deliver(channel: Channel, owned?: OwnedTeam, entrance?: ProcessAddress): void {
    if (owned !== undefined) {
      owned.adopt(channel, entrance);
      owned.noteUse(this.#options.clock.now());
      // If the ownership has just ended, `adopt` has aborted the channel, and the client dials again.
      if (owned.hasEnded) return;
    }
    acceptChannel(this.#handlerByProtocol.get(channel.protocol)!, channel);
  }

  /** Passes frames between a client's channel and a link to the owner. Resolves when both have ended. */
  async forward(channel: Channel, link: Channel, owner: ProcessAddress): Promise<void> {
    const peer = toHex(channel.peer);
    const ownerByChannel = this.#forwardedByPeer.get(peer) ?? new Map<Channel, ProcessAddress>();
    ownerByChannel.set(channel, owner);
    this.#forwardedByPeer.set(peer, ownerByChannel);

    await splice(channel, link, this.#options.clock);

    ownerByChannel.delete(channel);
    if (ownerByChannel.size === 0) this.#forwardedByPeer.delete(peer);
  }

  /** Opens a channel from an owned team to a client, through the client's entrance if that is another process. */
  async open(owned: OwnedTeam, client: Client, options: OpenOptions = {}): Promise<Channel> {
    const { transport } = this.#options;
    owned.fence.signal.throwIfAborted();

    const entrance = owned.entranceOf(client.peer);
    // The transport obeys the caller's signal itself. A request to the entrance cannot be cancelled, so `raceSignal`
    // stops waiting for it: on the caller's signal if there is one, and otherwise when the ownership ends. The two
    // signals need not be combined, because `adopt` aborts any channel that opens after the ownership has ended.
    const opening =
      entrance === undefined
        ? transport.open(fromHex(client.peer) as PubKey, client.protocol, options)
        : raceSignal(this.#openThrough(entrance, client), {
            signal: options.signal ?? owned.fence.signal,
            discard: (late) => late.abort(),
          });
    const channel = await opening;
    owned.adopt(channel, entrance);
    return channel;
  }

  /**
   * Returns the id of this process's open team that would relay for `peer`. `first` is the frame with the peer's
   * request.
   */
  relayingTeam(peer: PubKey, first: Uint8Array): string | undefined {
    const request = relayRequestIn(first);
    for (const [id, team] of this.#options.teams.open) if (team.relays(peer, request)) return id;
    return undefined;
  }

  async #route(incoming: Channel): Promise<void> {
    const { transport, lease, owners, clock } = this.#options;
    // A process without a lease can serve nothing. When the client connects again, the proxy may choose one that works.
    if (lease.id === undefined) return await transport.disconnect(incoming.peer);
    // This protocol asks to add a team, which any process can judge. Its keeper then calls the owner itself.
    if (incoming.protocol === KEEP_PROTOCOL) return this.deliver(incoming);

    const { first, channel } = await peekFirst(incoming, clock);
    const target = await this.#targetOf(channel, first);
    if (target === undefined) return this.deliver(channel);

    await owners.run<void>({
      ...target,
      isWanted: () => !channel.closed,
      here: async (owned) => {
        this.deliver(channel, owned);
        return { result: undefined };
      },
      there: (owner, team) => this.#offer(channel, owner, team),
    });
  }

  /** Resolves with undefined if the first frame leads to no team. The keeper then gives its usual refusal. */
  async #targetOf(channel: Channel, first: Uint8Array): Promise<TeamTarget | undefined> {
    if (channel.protocol === RELAY_PROTOCOL) {
      const id =
        this.relayingTeam(channel.peer, first) ?? (await this.#findRelay(toHex(channel.peer), first));
      return id === undefined ? undefined : { by: "team", hash: id };
    }

    const wanted = wantedBy(channel, first);
    if (wanted === undefined) return undefined;
    // The client must show something that the team knows, or strangers could make processes load teams. `passes` are
    // its key, an invite's id or a recovery tag. `witnesses` are the authors of the ops in its appeal. They count too,
    // because the keeper may have forgotten the client's own key.
    return { by: "store", hash: wanted.genesisHash, passes: [...wanted.passes, ...wanted.witnesses] };
  }

  /**
   * A request for a relay names no team, so other processes must be asked for one. The owners of the client's other
   * channels come first. A client that has just joined or started has no such channel, so all other processes are asked
   * next. Strangers can cause such wide searches, so only a few run at once.
   */
  async #findRelay(peer: string, first: Uint8Array): Promise<string | undefined> {
    const { lease } = this.#options;
    const owners = this.#forwardedByPeer.get(peer)?.values();
    const likelyIds = new Set(owners?.map(({ id }) => id));

    const likely = lease.others.filter(({ id }) => likelyIds.has(id));
    const team = await this.#askForRelay(likely, peer, first);
    if (team !== undefined || this.#wideSearchCount >= RELAY_SEARCHES_MAX) return team;

    const rest = lease.others.filter(({ id }) => !likelyIds.has(id));
    this.#wideSearchCount += 1;
    try {
      return await this.#askForRelay(rest, peer, first);
    } finally {
      this.#wideSearchCount -= 1;
    }
  }

  /** Resolves as soon as one of the processes names a team, so that a silent one delays nothing. */
  #askForRelay(processes: readonly Process[], peer: string, first: Uint8Array): Promise<string | undefined> {
    const ask = async (other: Process): Promise<string> => {
      const request = { kind: "relay", peer, first: toHex(first) } as const;
      const answer = await this.#options.peers.ask<string | undefined>(other, request);
      if (answer?.result === undefined) throw new Error("not there");
      return answer.result;
    };
    // This rejects only if none of them has such a team.
    return Promise.any(processes.map(ask)).catch(() => undefined);
  }

  /**
   * Asks another process to serve the channel, and starts forwarding it. Resolves with undefined if that process does
   * not take it.
   */
  async #offer(channel: Channel, owner: Process, team: string): Promise<{ result: void } | undefined> {
    const client = { peer: toHex(channel.peer), protocol: channel.protocol, route: channel.route };
    const accepted = await this.#options.peers.open(owner, { kind: "serve", team, client });
    if (accepted === undefined) return undefined;

    void this.forward(channel, accepted.rest, owner);
    return { result: undefined };
  }

  async #openThrough(entrance: ProcessAddress, client: Client): Promise<Channel> {
    const opened = await this.#options.peers.open<Route | undefined>(entrance, { kind: "open", client });
    if (opened === undefined) throw new LatticeError("unavailable", "the connection to the peer broke");
    return asClient(opened.rest, { ...client, route: opened.result });
  }
}

/** Makes the rest of a link look like a direct channel of the client behind it, with that client's key and protocol. */
export function asClient(link: Channel, { peer, protocol, route }: Client): Channel {
  const frames = link.frames[Symbol.asyncIterator]();
  return continueChannel(link, frames, {
    peer: fromHex(peer) as PubKey,
    protocol,
    route,
    // The link has the channel's direction: the entrance opens it for a client's channel, and the owner for its own.
    outbound: link.outbound,
  });
}
