/** Runs a libp2p connection on a page's stream of bytes, whichever carrier brought it. */
import type { Duplex } from "node:stream";
import { multiaddr } from "@multiformats/multiaddr";
import { formatBrowserEndpoint, type BrowserEndpoint } from "../browser-address.ts";
import { Cancellation } from "../cancellation.ts";
import type { Libp2pNode } from "../libp2p/libp2p-node.ts";
import { HANDSHAKE_TIMEOUT_MS } from "../limits.ts";
import { SocketConnection } from "./socket-connection.ts";

/** Where a page dials from. */
export type Remote = Pick<BrowserEndpoint, "carrier" | "host" | "port">;

export type AcceptPage = (socket: Duplex, remote: Remote) => void;

/** Never rejects. */
export async function acceptPage(
  { libp2p, upgrader }: Libp2pNode,
  socket: Duplex,
  remote: Remote,
): Promise<void> {
  using call = new Cancellation({ timeoutMs: HANDSHAKE_TIMEOUT_MS });
  for (const event of ["error", "end"]) socket.on(event, () => socket.destroy());
  try {
    const host = remote.host.replace(/%.*/, "");
    const remoteAddr = multiaddr(formatBrowserEndpoint({ ...remote, host, suffix: "" }));
    const log = libp2p.logger.forComponent("lattice:page");
    const bytes = new SocketConnection(socket, { direction: "inbound", remoteAddr, log });
    await upgrader.upgradeInbound(bytes, { signal: call.signal });
  } catch {
    socket.destroy();
  }
}
