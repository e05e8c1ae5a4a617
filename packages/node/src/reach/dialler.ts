/**
 * Opens a channel to a peer by every route that this node knows. The peer's addresses get a head start, then relays join
 * the race, and the first route that answers wins.
 */
import {
  bytesKey,
  equalBytes,
  LatticeError,
  steadyNow,
  type Clock,
  type Hash,
  type PubKey,
} from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import {
  type Channel,
  failedAttempt,
  type OpenOptions,
  type Scope,
  scopeOf,
  type Transport,
  type Tunnel,
  UnreachableError,
} from "@lattice/net";
import { sync } from "@lattice/proto";
import type { AddressBook } from "./address-book.ts";
import type { Directory } from "./directory.ts";
import { HEAD_START_MS, NEAR_HEAD_START_MS, RELAYS_COUNT_MAX, START_GRACE_MS } from "./limits.ts";
import { RELAY_PROTOCOL } from "./relay.ts";
import { ask } from "./requests.ts";

export interface DiallerOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly book: AddressBook;
  readonly directory: Directory;
}

/** A member as an invite names it. */
export interface Named {
  readonly peer: PubKey;
  readonly addresses: readonly string[];
  /** How near the host names in these addresses may lead. Default: public, since the inviter has only passed them on. */
  readonly nameScope?: Scope;
  /** An admin has published the addresses of a keeper, so `nameScope` is private by default. */
  readonly isKeeper?: boolean;
}

export class Dialler {
  readonly #options: DiallerOptions;
  #startedMs: number;
  /** How often each relay was used for each peer. Relays take turns, so a bad one is not chosen again at once. */
  readonly #useCounts = new Map<string, number>();
  /** See `awaitsNewRoute`. By `bytesKey`. */
  readonly #inGrace = new Set<string>();

  constructor(options: DiallerOptions) {
    this.#options = options;
    this.#startedMs = steadyNow(options.clock);
  }

  /** If the signal aborts, the error reports every route as unanswered. */
  async open(
    peer: PubKey,
    protocol: string,
    { signal, isDirect = false }: { signal: AbortSignal; isDirect?: boolean },
  ): Promise<Channel> {
    if (this.#options.book.isPage(peer)) return await this.#openToPage(peer, protocol, signal);
    const known = this.#knownRoutes(peer);
    const tunnels = (isDirect ? [] : this.#relaysTo(peer)).map((relay) =>
      this.#tunnel(relay, this.#knownRoutes(relay), { target: peer }),
    );
    const isNear =
      this.#options.book.nearby(peer).length > 0 ||
      known.addresses.some((address) => scopeOf(address) === "machine");
    try {
      return await this.#open(peer, protocol, {
        ...known,
        tunnels,
        isDirect,
        headStartMs: isNear ? NEAR_HEAD_START_MS : HEAD_START_MS,
        signal,
      });
    } catch (error) {
      if (tunnels.length === 0 && !signal.aborted) {
        this.#inGrace.add(bytesKey(peer));
        await this.#graceAfterStart(signal).finally(() => this.#inGrace.delete(bytesKey(peer)));
      }
      if (!signal.aborted) throw error;
      throw new UnreachableError(
        [...known.addresses, ...tunnels.map(({ relay }) => relay)].map((way) => failedAttempt(way, "silent")),
      );
    }
  }

  /** Like `open`, for a node that does not have the store yet. Relays serve it if it has an invite or is a member. */
  openInvited(
    admin: Named,
    protocol: string,
    invite: { relays: readonly Named[]; secretHash?: Hash; signal: AbortSignal },
  ): Promise<Channel> {
    const { relays, signal, ...proof } = invite;
    const routesTo = ({ peer, addresses, nameScope, isKeeper }: Named): OpenOptions => ({
      nameScope: nameScope ?? (isKeeper === true ? "private" : "public"),
      addresses: [...new Set([...addresses, ...this.#options.book.contact(peer).proven])],
    });
    const tunnels = relays.map((relay) =>
      this.#tunnel(relay.peer, routesTo(relay), { target: admin.peer, ...proof }),
    );
    return this.#open(admin.peer, protocol, {
      ...routesTo(admin),
      tunnels,
      headStartMs: 3 * HEAD_START_MS,
      signal,
    });
  }

  /** Whether all known routes to a peer have failed, and its dial goes on only because the node has just started. */
  awaitsNewRoute(peer: PubKey): boolean {
    return this.#inGrace.has(bytesKey(peer));
  }

  /** Begins the time after the start again, in which a failed dial waits for a new route. */
  noteStart(): void {
    this.#startedMs = steadyNow(this.#options.clock);
  }

  noteRelayed(peer: PubKey, relay: PubKey): void {
    this.#useCounts.set(bytesKey(peer) + bytesKey(relay), this.#useCount(peer, relay) + 1);
  }

  async #open(peer: PubKey, protocol: string, ways: OpenOptions): Promise<Channel> {
    const channel = await this.#options.transport.open(peer, protocol, ways);
    this.#options.book.noteReached(channel, ways.addresses ?? []);
    return channel;
  }

  /** A page cannot be dialled, so this works only over a connection that the page has opened. */
  async #openToPage(peer: PubKey, protocol: string, signal: AbortSignal): Promise<Channel> {
    try {
      return await this.#options.transport.open(peer, protocol, { signal });
    } catch (error) {
      if (!(error instanceof UnreachableError)) throw error;
      throw new LatticeError("unavailable", "it is a page, which syncs when it connects to a node");
    }
  }

  /**
   * Delays the failure of a dial shortly after the start. Otherwise a node that runs for one command would give up just
   * before a beacon or a relay offers a new route. A new route aborts the signal, and starts a new dial.
   */
  async #graceAfterStart(signal: AbortSignal): Promise<void> {
    const { transport, clock } = this.#options;
    const timeoutMs = START_GRACE_MS - Math.abs(steadyNow(clock) - this.#startedMs);
    if (
      timeoutMs > 0 &&
      transport.traversal?.listening.some((address) => scopeOf(address) !== "machine") === true
    ) {
      signal.throwIfAborted();
      await pause(clock, timeoutMs, signal);
    }
  }

  #knownRoutes(peer: PubKey): Required<Pick<OpenOptions, "addresses" | "nameScope">> {
    const { book } = this.#options;
    return {
      addresses: book.withinBudget(peer, book.candidates(peer)),
      nameScope: book.nameScopeOf(peer),
    };
  }

  #relaysTo(peer: PubKey): PubKey[] {
    const { book, directory } = this.#options;
    const offered = directory
      .neighbours(peer)
      .filter(({ relays }) => relays)
      .map((neighbour) => neighbour.peer);
    // A node that has just joined has no session with its relay yet, so no neighbour offers one. It uses the last relay
    // that worked.
    const { relay: last } = book.contact(peer);
    if (last !== undefined && offered.length === 0)
      return directory.neighbours().some((each) => equalBytes(each.peer, last)) ? [] : [last];
    return offered
      .sort((a, b) => this.#useCount(peer, a) - this.#useCount(peer, b))
      .slice(0, RELAYS_COUNT_MAX);
  }

  #tunnel(relay: PubKey, ways: OpenOptions, request: { target: PubKey; secretHash?: Hash }): Tunnel {
    const open = async (signal: AbortSignal): Promise<Channel> => {
      this.noteRelayed(request.target, relay);
      const channel = await this.#open(relay, RELAY_PROTOCOL, { ...ways, isDirect: true, signal });
      const bytes = sync.RelayRequest.toBinary(sync.RelayRequest.create(request));
      return (await ask(channel, bytes, { clock: this.#options.clock, signal })).rest;
    };
    return { relay, open };
  }

  #useCount(peer: PubKey, relay: PubKey): number {
    return this.#useCounts.get(bytesKey(peer) + bytesKey(relay)) ?? 0;
  }
}
