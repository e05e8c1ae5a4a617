/**
 * Knows the route of each connection and which ones to reuse, and closes those that nobody needs.
 *
 * An inbound connection is the last choice until its peer has opened a channel on it. Until then it may be a dial that lost
 * a race, or a probe, which the peer is about to close.
 */
import type { Connection, PeerId } from "@libp2p/interface";
import { equalBytes, type PubKey } from "@lattice/model";
import { formatEndpoint, isLoopback, parseEndpoint, scopeOfHost, type Scope } from "../address.ts";
import { parseBrowserEndpoint } from "../browser-address.ts";
import { UNUSED_MS } from "../limits.ts";
import type { Route } from "../channel.ts";
import { unref } from "../unref.ts";
import type { Host } from "./host.ts";
import { relayOf } from "./tunnel.ts";

const PAGE_ADDRESS = /^.*\/(?:ws|webtransport|webrtc-direct)(?=\/|$)/;

interface Use {
  readonly route: Route;
  readonly number: number;
  heardCount: number;
  timer: NodeJS.Timeout | undefined;
}

export class Connections {
  readonly #libp2p: Host["libp2p"];
  readonly #isOwnHost: (host: string) => boolean;
  readonly #uses = new WeakMap<Connection, Use>();
  #count = 0;

  constructor(libp2p: Host["libp2p"], isOwnHost: (host: string) => boolean) {
    this.#libp2p = libp2p;
    this.#isOwnHost = isOwnHost;
  }

  /** Makes a connection available for reuse. `dialled` is the address before its name was resolved. */
  adopt(connection: Connection, dialled?: string): Route {
    if (!this.#uses.has(connection)) {
      this.#uses.set(connection, {
        route: this.#routeOf(connection, dialled),
        number: ++this.#count,
        heardCount: 0,
        timer: undefined,
      });
      this.closeIfUnusedLater(connection);
    }
    return this.#uses.get(connection)!.route;
  }

  noteHeard(connection: Connection): void {
    this.#uses.get(connection)!.heardCount++;
  }

  /** How often data has arrived on the channels of a connection. */
  heardCount(connection: Connection): number {
    return this.#uses.get(connection)?.heardCount ?? 0;
  }

  isAdopted(connection: Connection): boolean {
    return this.#uses.has(connection);
  }

  /** Newest first, because a peer that was killed or has moved reconnects before its old connection times out. */
  to(peer: PeerId | undefined, { isDirect = false }: { isDirect?: boolean } = {}): Connection[] {
    const numberOf = (connection: Connection): number => this.#uses.get(connection)?.number ?? 0;
    return this.#libp2p
      .getConnections(peer)
      .filter(
        (connection) =>
          connection.status === "open" && (connection.direction === "inbound" || this.#uses.has(connection)),
      )
      .filter((connection) => !isDirect || relayOf(connection) === undefined)
      .sort((a, b) => numberOf(b) - numberOf(a));
  }

  /** Cheaper than `to`, because it needs no peer id. */
  hasAny(peer: PubKey): boolean {
    return this.#libp2p
      .getConnections()
      .some(({ remotePeer: { publicKey } }) => publicKey !== undefined && equalBytes(publicKey.raw, peer));
  }

  closeIfUnusedLater(connection: Connection, afterMs: number = UNUSED_MS): void {
    const use = this.#uses.get(connection)!;
    clearTimeout(use.timer);
    if (connection.status === "open") use.timer = unref(setTimeout(closeIfUnused, afterMs, connection));
  }

  #routeOf(connection: Connection, dialled: string | undefined): Route {
    const relay = relayOf(connection);
    if (relay !== undefined) return { kind: "relayed", relay };
    // A page gets no near scope: behind a reverse proxy every page would seem to be on this machine, and a page has no
    // addresses that need such trust.
    const page = PAGE_ADDRESS.exec(connection.remoteAddr.toString())?.[0];
    if (page !== undefined && connection.direction === "inbound")
      return { kind: "direct", address: page, scope: "public" };
    const remote = parseEndpoint(connection.remoteAddr.toString());
    const node = parseBrowserEndpoint(dialled ?? "");
    if (node !== undefined) return { kind: "direct", address: dialled!, scope: this.#scopeOf(node.host) };
    // A link-local IPv6 address with its zone.
    if (remote === undefined)
      return { kind: "direct", address: connection.remoteAddr.toString(), scope: "private" };
    return { kind: "direct", address: dialled ?? formatEndpoint(remote), scope: this.#scopeOf(remote.host) };
  }

  #scopeOf(host: string): Scope {
    if (isLoopback(host) || this.#isOwnHost(host)) return "machine";
    return scopeOfHost(host) === "public" || host.startsWith("64:ff9b:") ? "public" : "private";
  }
}

export function closeIfUnused(connection: Connection): void {
  if (connection.streams.length === 0) abortConnection(connection);
}

export function abortConnection(connection: Connection): void {
  try {
    connection.abort(new Error("disconnected"));
  } catch {
    // The connection was already closing.
  }
}
