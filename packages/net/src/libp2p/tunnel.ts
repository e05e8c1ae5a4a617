/** Runs a libp2p connection inside a channel to a relay. It uses Noise and yamux, like one over TCP. */
import type { Connection, PeerId } from "@libp2p/interface";
import { peerIdFromString } from "@libp2p/peer-id";
import { AbstractMultiaddrConnection, type SendResult } from "@libp2p/utils";
import { multiaddr } from "@multiformats/multiaddr";
import type { PubKey } from "@lattice/model";
import { Cancellation } from "../cancellation.ts";
import { HANDSHAKE_TIMEOUT_MS } from "../limits.ts";
import { Room } from "../room.ts";
import type { Channel } from "../channel.ts";
import type { Host } from "./host.ts";
import type { Libp2pNode } from "./libp2p-node.ts";
import { peerIdOf, pubKeyOf } from "./peer-key.ts";

const FRAME_BYTES = 64 << 10;
/** libp2p takes the last `/p2p` part of an address for the peer, so the relay is written as a label. */
const RELAY_LABEL = /^\/memory\/(\w+)\/p2p-circuit/;

/** The handshake fails if anybody but `peer` answers. */
export async function dialTunnel(
  node: Host,
  carrier: Channel,
  { peer, signal }: { peer: PeerId; signal: AbortSignal },
): Promise<Connection> {
  const tunnel = new TunnelConnection(node, carrier, peer);
  try {
    return await node.upgrader.upgradeOutbound(tunnel, { signal });
  } catch (error) {
    tunnel.abort(error as Error);
    throw error;
  }
}

/** Never rejects. */
export async function acceptTunnel(node: Libp2pNode, carrier: Channel): Promise<void> {
  const tunnel = new TunnelConnection(node, carrier, undefined);
  using call = new Cancellation({ timeoutMs: HANDSHAKE_TIMEOUT_MS });
  await node.upgrader
    .upgradeInbound(tunnel, { signal: call.signal })
    .catch((error: Error) => tunnel.abort(error));
}

/** Undefined for a direct connection. */
export function relayOf({ remoteAddr }: Connection): PubKey | undefined {
  const [, relay] = RELAY_LABEL.exec(remoteAddr.toString()) ?? [];
  return relay === undefined ? undefined : pubKeyOf(peerIdFromString(relay));
}

class TunnelConnection extends AbstractMultiaddrConnection {
  readonly #carrier: Channel;
  readonly #resumed = new Room();

  constructor({ libp2p }: Host, carrier: Channel, dialled: PeerId | undefined) {
    const target = dialled === undefined ? "" : `/p2p/${dialled.toString()}`;
    super({
      remoteAddr: multiaddr(`/memory/${peerIdOf(carrier.peer).toString()}/p2p-circuit${target}`),
      direction: dialled === undefined ? "inbound" : "outbound",
      log: libp2p.logger.forComponent("lattice:tunnel"),
      maxMessageSize: FRAME_BYTES,
    });
    this.#carrier = carrier;
    this.#read().catch((error: Error) => this.abort(error));
  }

  sendData(data: Parameters<AbstractMultiaddrConnection["sendData"]>[0]): SendResult {
    this.#carrier.send(data.subarray()).then(
      () => this.safeDispatchEvent("drain"),
      (error: Error) => this.abort(error),
    );
    return { sentBytes: data.byteLength, canSendMore: false };
  }

  sendClose(): Promise<void> {
    return this.#carrier.close();
  }

  sendReset(): void {
    this.#carrier.abort();
    this.#resumed.changed();
  }

  /** `#read` checks the status. */
  sendPause(): void {}

  sendResume(): void {
    this.#resumed.changed();
  }

  async #read(): Promise<void> {
    for await (const frame of this.#carrier.frames) {
      this.onData(frame);
      while (this.readStatus === "paused") await this.#resumed.wait();
    }
    this.abort(new Error("the relay has closed the tunnel"));
  }
}
