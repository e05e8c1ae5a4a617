/**
 * Configures the libp2p node and limits what strangers can use. It runs none of libp2p's services, so it contacts
 * nobody by itself. A peer learns our protocols by requesting one, and our addresses from the application.
 */
import { getCiphers } from "node:crypto";
import type { ListenOptions } from "node:net";
import { privateKeyFromRaw } from "@libp2p/crypto/keys";
import { noise, pureJsCrypto } from "@libp2p/noise";
import { tcp, type TCPSocketOptions } from "@libp2p/tcp";
import type { Connection, MultiaddrConnection, PeerId, Transport, Upgrader } from "@libp2p/interface";
import { getNetConfig, isNetworkAddress } from "@libp2p/utils";
import type { Multiaddr } from "@multiformats/multiaddr";
import { createLibp2p, type Libp2p, type Libp2pOptions } from "libp2p";
import { concatBytes, signerFromSeed } from "@lattice/model";
import type { Carrier } from "../address.ts";
import type { HostLimits } from "../host-limits.ts";
import {
  CONNECTION_WINDOW_BYTES,
  CONNECTIONS_COUNT_MAX,
  CONNECTIONS_PER_PEER_COUNT_MAX,
  HANDSHAKE_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  NEGOTIATION_TIMEOUT_MS,
  PENDING_CONNECTIONS_COUNT_MAX,
  STREAM_WINDOW_BYTES,
  STREAMS_PER_CONNECTION_COUNT_MAX,
} from "../limits.ts";
import { limitedYamux } from "./heartbeat.ts";
import { pubKeyOf } from "./peer-key.ts";

export interface Libp2pNode {
  readonly libp2p: Libp2p;
  readonly transports: TransportManager;
  readonly upgrader: Upgrader;
  readonly hostLimits: HostLimits;
  /** Preferred carrier first. */
  readonly carriers: readonly Carrier[];
  readonly dialsQuic: boolean;
}

/** The part of libp2p's transport manager that we use. */
interface TransportManager {
  listen(addresses: Multiaddr[]): Promise<void>;
  dial(
    address: Multiaddr,
    options: { signal: AbortSignal; onProgress: (event: { type: string }) => void },
  ): Promise<Connection>;
  getAddrs(): Multiaddr[];
  listenTransportForMultiaddr(address: Multiaddr): Transport | undefined;
}

interface ConnectionManager {
  acceptIncomingConnection(connection: MultiaddrConnection): boolean;
}

type TransportFactory = NonNullable<Libp2pOptions["transports"]>[number];

/** Under `node:cluster`, any other listener belongs to the primary. The library passes this to Node, but has no type for it. */
const OWN_LISTENER: TCPSocketOptions & ListenOptions = { exclusive: true };

interface Libp2pNodeOptions {
  readonly maxConnections?: number | undefined;
  readonly hostLimits: HostLimits;
  readonly dialsQuic: boolean;
}

/** The node does not listen yet. */
export async function startLibp2pNode(seed: Uint8Array, options: Libp2pNodeOptions): Promise<Libp2pNode> {
  const quic = await quicFactory(options);
  // QUIC opens its sockets at the start, with options that a system may refuse.
  const node = quic && (await start(seed, options, quic).catch(() => undefined));
  return node ?? (await start(seed, { ...options, dialsQuic: false }));
}

async function start(
  seed: Uint8Array,
  { maxConnections = CONNECTIONS_COUNT_MAX, hostLimits, dialsQuic }: Libp2pNodeOptions,
  quic?: TransportFactory,
): Promise<Libp2pNode> {
  // Deriving the public key with libp2p takes about 80 ms.
  const privateKey = privateKeyFromRaw(concatBytes(seed, signerFromSeed(seed).publicKey));
  const isRefused = (peer: PeerId): boolean =>
    pubKeyOf(peer) === undefined || libp2p.getConnections(peer).length >= CONNECTIONS_PER_PEER_COUNT_MAX;
  const libp2p = await createLibp2p({
    privateKey,
    start: false,
    addresses: { listen: [] },
    transports: [...(quic === undefined ? [] : [quic]), tcp({ maxConnections, listenOpts: OWN_LISTENER })],
    // Bun and Electron lack the cipher, which the library would ask them for at the first large frame.
    connectionEncrypters: [noise(getCiphers().includes("chacha20-poly1305") ? {} : { crypto: pureJsCrypto })],
    streamMuxers: [limitedYamux()],
    connectionGater: {
      denyInboundEncryptedConnection: isRefused,
      denyOutboundEncryptedConnection: isRefused,
    },
    connectionManager: {
      maxConnections,
      maxIncomingPendingConnections: PENDING_CONNECTIONS_COUNT_MAX,
      // See `limitHosts`.
      inboundConnectionThreshold: Infinity,
      inboundUpgradeTimeout: HANDSHAKE_TIMEOUT_MS,
      inboundStreamProtocolNegotiationTimeout: NEGOTIATION_TIMEOUT_MS,
      outboundStreamProtocolNegotiationTimeout: NEGOTIATION_TIMEOUT_MS,
    },
    // See heartbeat.ts.
    connectionMonitor: { enabled: false },
    services: {
      // libp2p gives these parts only to its services, so a service passes them on.
      parts: (all: { transportManager: TransportManager; upgrader: Upgrader }) => ({
        transports: all.transportManager,
        upgrader: all.upgrader,
      }),
      connections: (all: { connectionManager: ConnectionManager }) => ({ manager: all.connectionManager }),
    },
  });
  libp2p.addEventListener("peer:disconnect", ({ detail }) => {
    // The peer store keeps every identity that ever connected, so strangers could fill it.
    libp2p.peerStore.delete(detail).catch(() => undefined);
  });
  limitHosts(libp2p.services.connections.manager, hostLimits);
  await libp2p.start();
  const carriers: readonly Carrier[] = quic === undefined ? ["tcp"] : ["quic", "tcp"];
  return { libp2p, ...libp2p.services.parts, hostLimits, carriers, dialsQuic };
}

/** libp2p reports no refusal, and can free a proxy only from all of its limits at once. */
function limitHosts(manager: ConnectionManager, limits: HostLimits): void {
  const accept = manager.acceptIncomingConnection.bind(manager);
  manager.acceptIncomingConnection = (connection) => {
    const host = isNetworkAddress(connection.remoteAddr) ? getNetConfig(connection.remoteAddr).host : "";
    if (host !== "" && !limits.mayConnect(host)) return false;
    if (accept(connection)) return true;
    limits.noteRefusal({ limit: "total", host });
    return false;
  };
}

/** Undefined if there is no native library for this platform. */
async function quicFactory({ dialsQuic }: Libp2pNodeOptions): Promise<TransportFactory | undefined> {
  try {
    const { quicWithFlowControl } = await import("./quic-flow-control.ts");
    return quicWithFlowControl({
      // These two only open the sockets for dialling.
      ipv4: dialsQuic,
      ipv6: dialsQuic,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      maxIdleTimeout: IDLE_TIMEOUT_MS,
      keepAliveInterval: IDLE_TIMEOUT_MS / 2,
      maxConcurrentStreamLimit: STREAMS_PER_CONNECTION_COUNT_MAX,
      maxStreamData: STREAM_WINDOW_BYTES,
      maxConnectionData: CONNECTION_WINDOW_BYTES,
    });
  } catch {
    return undefined;
  }
}
