/**
 * Opens holes in this node's router for QUIC.
 *
 * The QUIC library cannot send from a listener's port. So a plain UDP socket takes a new port first. It learns its outside address
 * by carrying one QUIC connection to an observer, sends a few packets to the peer, and then hands the port to a listener.
 */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { isIPv4 } from "node:net";
import type { Listener, MultiaddrConnection, Upgrader } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import { LatticeError } from "@lattice/model";
import { formatEndpoint, parseEndpoint, type Endpoint } from "../address.ts";
import { Cancellation } from "../cancellation.ts";
import { OBSERVE_TIMEOUT_MS, UNUSED_MS } from "../limits.ts";
import type { Hole, PeerAddress } from "../traversal.ts";
import { abortConnection } from "./connections.ts";
import { dialAddress, resolveAddress } from "./dial-address.ts";
import type { Libp2pNode } from "./libp2p-node.ts";
import { observe } from "./observe.ts";
import { peerIdOf } from "./peer-key.ts";

/** Too short for a QUIC packet, so the peer ignores it. */
const PUNCH = Uint8Array.of(0);
const PUNCH_COUNT = 3;

export class Holes {
  readonly #node: Libp2pNode;
  readonly #closed: AbortSignal;
  readonly #listeners = new Set<Listener>();

  constructor(node: Libp2pNode, closed: AbortSignal) {
    this.#node = node;
    this.#closed = closed;
  }

  /**
   * Asks an observer where this node's QUIC dials come from. They all leave from one socket, so a new connection shows
   * the router's present mapping.
   */
  async outsideAddress({ peer, address }: PeerAddress): Promise<string> {
    if (!this.#node.dialsQuic) throw new LatticeError("failed-precondition", "this node dials only by TCP");
    using call = new Cancellation({ parents: [this.#closed], timeoutMs: OBSERVE_TIMEOUT_MS });
    const { signal } = call;
    const connection = await dialAddress(this.#node, address, {
      peer: peerIdOf(peer),
      nameScope: "public",
      signal,
    });
    try {
      const outside = await observe(connection, signal);
      // Wait until the observer has closed the connection, because it limits the connections of each peer.
      // If it does not in time, the connection is aborted below.
      if (connection.status === "open") await once(connection, "close", { signal }).catch(() => undefined);
      return outside;
    } finally {
      abortConnection(connection);
    }
  }

  /** `host` is the address of this machine to listen on. */
  async open(hole: Hole, host: string): Promise<string> {
    const { port, outside } = await this.#punch(hole, host);
    this.#closed.throwIfAborted();
    await this.#listen({ carrier: "quic", host, port });
    return outside;
  }

  async close(): Promise<void> {
    // One listener that fails to close must not keep the transport open.
    await Promise.allSettled([...this.#listeners].map((listener) => listener.close()));
  }

  async #punch({ observer, from, hopCount }: Hole, host: string): Promise<{ port: number; outside: string }> {
    const peer = parseEndpoint(from);
    if (peer === undefined || !isIPv4(peer.host))
      throw new LatticeError("invalid-argument", "a hole needs an IPv4 address");
    await using socket = await bind(host);
    const outside = await this.#observeThrough(socket, observer);
    socket.setTTL(hopCount);
    for (let count = 0; count < PUNCH_COUNT; count++)
      await new Promise((resolve) => socket.send(PUNCH, peer.port, peer.host, resolve));
    return { port: socket.address().port, outside };
  }

  async #observeThrough(outer: Socket, { peer, address }: PeerAddress): Promise<string> {
    const { host, port } = (await resolveAddress(address, { nameScope: "public", signal: this.#closed }))[0]!;
    await using inner = await bind("127.0.0.1");
    inner.on("message", (packet) => outer.send(packet, port, host));
    inner.once("message", (_, client) =>
      outer.on("message", (packet) => inner.send(packet, client.port, client.address)),
    );
    const proxy = formatEndpoint({ carrier: "quic", host: "127.0.0.1", port: inner.address().port });
    return await this.outsideAddress({ peer, address: proxy }).finally(() => {
      for (const socket of [inner, outer]) socket.removeAllListeners("message");
    });
  }

  /** The listener closes once it has no connection. */
  async #listen(endpoint: Endpoint): Promise<void> {
    const { transports, upgrader } = this.#node;
    const accepted = new Set<MultiaddrConnection>();
    const closeIfUnused = (): void => {
      // The listener is unused, so a failure affects no connection.
      if (accepted.size === 0 && this.#listeners.delete(listener)) listener.close().catch(() => undefined);
    };
    const upgradeInbound: Upgrader["upgradeInbound"] = (connection, options) => {
      accepted.add(connection);
      connection.addEventListener("close", () => accepted.delete(connection) && closeIfUnused());
      return upgrader.upgradeInbound(connection, options);
    };
    const address = multiaddr(formatEndpoint(endpoint));
    const counting = Object.assign(Object.create(upgrader) as Upgrader, { upgradeInbound });
    const listener = transports.listenTransportForMultiaddr(address)!.createListener({ upgrader: counting });
    this.#listeners.add(listener);
    setTimeout(closeIfUnused, UNUSED_MS).unref();
    await listener.listen(address);
  }
}

async function bind(host: string): Promise<Socket> {
  // A packet that cannot be sent counts as lost.
  const socket = createSocket("udp4").on("error", () => undefined);
  try {
    await once(socket.bind({ address: host, port: 0, exclusive: true }), "listening");
    return socket;
  } catch (error) {
    socket.close();
    throw error;
  }
}
