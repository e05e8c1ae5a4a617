/**
 * Stands in for libp2p's node in a page. It speaks the same protocols, with libp2p's Noise and yamux. The whole node would add
 * 35 kB to each page, gzipped, for a peer store, routing and DNS, which a page does not use.
 */
import { privateKeyFromRaw } from "@libp2p/crypto/keys";
import type {
  ComponentLogger,
  Connection,
  MessageStream,
  MultiaddrConnection,
  PeerId,
  PrivateKey,
  StreamHandler,
  Upgrader,
} from "@libp2p/interface";
import { select } from "@libp2p/multistream-select";
import { noise } from "@libp2p/noise";
import { peerIdFromPrivateKey } from "@libp2p/peer-id";
import type { Multiaddr } from "@multiformats/multiaddr";
import { concatBytes, signerFromSeed } from "@lattice/model";
import { limitedYamux } from "../libp2p/heartbeat.ts";
import { pubKeyOf } from "../libp2p/peer-key.ts";
import { SILENT_LOGGER } from "../libp2p/silent-logger.ts";
import { standIn } from "../stand-in.ts";
import { PageConnection } from "./page-connection.ts";

export class PageHost {
  readonly privateKey: PrivateKey;
  readonly peerId: PeerId;
  readonly logger: ComponentLogger = SILENT_LOGGER;
  readonly #handlers = new Map<string, StreamHandler>();
  readonly #connections = new Set<Connection>();

  constructor(seed: Uint8Array) {
    this.privateKey = privateKeyFromRaw(concatBytes(seed, signerFromSeed(seed).publicKey));
    this.peerId = peerIdFromPrivateKey(this.privateKey);
  }

  getConnections(peer?: PeerId): Connection[] {
    return [...this.#connections].filter(({ remotePeer }) => peer?.equals(remotePeer) ?? true);
  }

  handle(protocols: string | string[], handler: StreamHandler): Promise<void> {
    for (const protocol of [protocols].flat()) this.#handlers.set(protocol, handler);
    return Promise.resolve();
  }

  /** The transport has already aborted all connections. */
  stop(): void {}

  /** For a tunnel, whose address ends with the peer. */
  async upgradeOutbound(tunnel: MultiaddrConnection, options: { signal: AbortSignal }): Promise<Connection> {
    const connection = await this.secure(tunnel, tunnel.remoteAddr, options.signal);
    if (tunnel.remoteAddr.toString().endsWith(`/p2p/${connection.remotePeer.toString()}`)) return connection;
    throw new Error("another peer answers");
  }

  /** Runs the handshake. The caller checks who has answered, and aborts `bytes` after a failure. */
  async secure(bytes: MessageStream, remoteAddr: Multiaddr, signal: AbortSignal): Promise<Connection> {
    const yamux = limitedYamux()();
    const upgrader = standIn<Upgrader>({ getStreamMuxers: () => new Map([[yamux.protocol, yamux]]) });
    const { privateKey, peerId, logger } = this;
    const encrypter = noise()({ privateKey, peerId, logger, upgrader });
    await select(bytes, encrypter.protocol, { signal });
    const { connection: secured, remotePeer } = await encrypter.secureOutbound(bytes, { signal });
    if (pubKeyOf(remotePeer) === undefined || remotePeer.equals(peerId) || bytes.status !== "open")
      throw new Error("the peer is not accepted");
    const muxer = yamux.createStreamMuxer(secured);
    const parts = { bytes, muxer, remoteAddr, remotePeer, handlers: this.#handlers };
    const connection = new PageConnection(parts).asConnection();
    this.#connections.add(connection);
    bytes.addEventListener("close", () => this.#connections.delete(connection));
    return connection;
  }
}
