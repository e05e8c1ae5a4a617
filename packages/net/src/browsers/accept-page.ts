/** Runs a libp2p connection on a page's stream of bytes, whichever carrier brought it. */
import type { Duplex } from "node:stream";
import { AbstractMultiaddrConnection, type SendResult } from "@libp2p/utils";
import { multiaddr } from "@multiformats/multiaddr";
import { ipVersion } from "../ip.ts";
import { Cancellation } from "../cancellation.ts";
import type { Libp2pNode } from "../libp2p/libp2p-node.ts";
import { HANDSHAKE_TIMEOUT_MS, WEBSOCKET_MESSAGE_BYTES_MAX } from "../limits.ts";
import type { BrowserCarrier } from "../browser-address.ts";

export interface Remote {
  readonly carrier: BrowserCarrier;
  readonly host: string;
  readonly port: number;
}

export type AcceptPage = (socket: Duplex, remote: Remote) => void;

/** Never rejects. */
export async function acceptPage(node: Libp2pNode, socket: Duplex, remote: Remote): Promise<void> {
  using call = new Cancellation({ timeoutMs: HANDSHAKE_TIMEOUT_MS });
  socket.on("error", () => socket.destroy());
  try {
    await node.upgrader.upgradeInbound(new SocketConnection(node, socket, remote), { signal: call.signal });
  } catch {
    socket.destroy();
  }
}

class SocketConnection extends AbstractMultiaddrConnection {
  readonly #socket: Duplex;

  constructor({ libp2p }: Libp2pNode, socket: Duplex, { carrier, host, port }: Remote) {
    const rest = {
      websocket: `tcp/${port}/ws`,
      webtransport: `udp/${port}/quic-v1/webtransport`,
      webrtc: `udp/${port}/webrtc-direct`,
    }[carrier];
    const ip = host.replace(/%.*/, "");
    super({
      remoteAddr: multiaddr(`/ip${ipVersion(ip)}/${ip}/${rest}`),
      direction: "inbound",
      log: libp2p.logger.forComponent("lattice:page"),
      maxMessageSize: WEBSOCKET_MESSAGE_BYTES_MAX,
    });
    this.#socket = socket;
    socket.on("data", (chunk: Buffer) => this.onData(chunk));
    socket.on("drain", () => this.safeDispatchEvent("drain"));
    for (const event of ["end", "close"]) socket.on(event, () => this.abort(new Error("the page has left")));
    socket.resume();
  }

  sendData(data: Parameters<AbstractMultiaddrConnection["sendData"]>[0]): SendResult {
    return { sentBytes: data.byteLength, canSendMore: this.#socket.write(data.subarray()) };
  }

  sendClose(): Promise<void> {
    this.#socket.end(() => this.#socket.destroy());
    return Promise.resolve();
  }

  sendReset(): void {
    this.#socket.destroy();
  }

  sendPause(): void {
    this.#socket.pause();
  }

  sendResume(): void {
    this.#socket.resume();
  }
}
