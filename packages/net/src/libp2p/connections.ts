/**
 * Knows the route of each connection and which ones to reuse, and closes those that nobody needs.
 *
 * An inbound connection is the last choice until its peer has opened a channel on it. Until then it may be a dial that lost
 * a race, or a probe, which the peer is about to close.
 */
import type { Connection, PeerId } from "@libp2p/interface";
import type { Libp2p } from "libp2p";
import { formatEndpoint, parseEndpoint, scopeOfHost } from "../address.ts";
import type { Interfaces } from "../lan/interfaces.ts";
import { UNUSED_MS } from "../limits.ts";
import type { Route } from "../transport.ts";
import { relayOf } from "./tunnel.ts";

interface Use {
  readonly route: Route;
  readonly number: number;
  heardCount: number;
  timer: NodeJS.Timeout | undefined;
}

export class Connections {
  readonly #libp2p: Libp2p;
  readonly #interfaces: Interfaces;
  readonly #uses = new WeakMap<Connection, Use>();
  #count = 0;

  constructor(libp2p: Libp2p, interfaces: Interfaces) {
    this.#libp2p = libp2p;
    this.#interfaces = interfaces;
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

  closeIfUnusedLater(connection: Connection, afterMs: number = UNUSED_MS): void {
    const use = this.#uses.get(connection)!;
    clearTimeout(use.timer);
    if (connection.status === "open") use.timer = setTimeout(closeIfUnused, afterMs, connection).unref();
  }

  #routeOf(connection: Connection, dialled: string | undefined): Route {
    const relay = relayOf(connection);
    if (relay !== undefined) return { kind: "relayed", relay };
    const remote = parseEndpoint(connection.remoteAddr.toString());
    // A link-local IPv6 address with its zone.
    if (remote === undefined)
      return { kind: "direct", address: connection.remoteAddr.toString(), scope: "private" };
    const address = dialled ?? formatEndpoint(remote);
    const isOwn =
      remote.host.startsWith("127.") || this.#interfaces.all.some(({ host }) => host === remote.host);
    if (isOwn) return { kind: "direct", address, scope: "machine" };
    const isPublic = scopeOfHost(remote.host) === "public" || remote.host.startsWith("64:ff9b:");
    return { kind: "direct", address, scope: isPublic ? "public" : "private" };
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
