/** Puts together the transport of a node. */
import { formatEndpoint, parseEndpoint } from "../address.ts";
import { canNodeDial, parseProxy } from "../browser-address.ts";
import { HostLimits } from "../host-limits.ts";
import { Interfaces } from "../lan/interfaces.ts";
import { DIAL_SPREAD_MS, DIAL_STAGGER_MS } from "../limits.ts";
import type { Transport } from "../transport.ts";
import { dialAddress } from "./dial-address.ts";
import { startLibp2pNode } from "./libp2p-node.ts";
import { Libp2pTransport } from "./libp2p-transport.ts";
import { Libp2pTraversal } from "./libp2p-traversal.ts";
import { isOnlyLoopback } from "./listening.ts";
import type { Libp2pTransportOptions } from "../transport-options.ts";

export async function startNodeTransport(options: Libp2pTransportOptions): Promise<Transport> {
  const node = await startLibp2pNode(options.seed, {
    maxConnections: options.connectionCountMax,
    hostLimits: new HostLimits(options),
    dialsQuic: options.dialsQuic ?? !(await isOnlyLoopback(options.listen)),
  });
  if (!node.carriers.includes("quic")) options.onWithoutQuic?.();
  const interfaces = new Interfaces();
  const transport = new Libp2pTransport({
    node,
    dialTimeoutMs: options.dialTimeoutMs,
    isOwnHost: (host) => interfaces.all.some((each) => each.host === host),
    dialling: {
      canDial: canNodeDial,
      choose: (addresses) => choose(node.dialsQuic ? addresses : addresses.map(overTcp)),
      staggerMs: (count) => Math.min(DIAL_STAGGER_MS, DIAL_SPREAD_MS / count),
      dial: (address, dial) => dialAddress(node, address, dial),
    },
    makeTraversal: (parts) => new Libp2pTraversal({ ...options, ...parts, node, interfaces }),
  });
  try {
    await transport.traversal!.start();
    return transport;
  } catch (error) {
    await transport.close();
    throw error;
  }
}

/** A node listens on the same port for both carriers, unless that was taken. */
function overTcp(address: string): string {
  const endpoint = parseEndpoint(address);
  return endpoint?.carrier === "quic" ? formatEndpoint({ ...endpoint, carrier: "tcp" }) : address;
}

/** If there is no usable address, returns another one, whose dial says why. */
function choose(addresses: readonly string[]): readonly string[] {
  const usable = [...new Set(addresses)].filter(canNodeDial);
  return usable.length === 0 ? addresses.slice(0, 1) : usable.sort((a, b) => rankOf(a) - rankOf(b));
}

/** QUIC connects twice as fast as TCP and survives a change of network. A proxy adds two handshakes to those of TCP. */
function rankOf(address: string): number {
  if (parseProxy(address) !== undefined) return 2;
  return address.includes("/quic-v1") ? 0 : 1;
}
