/** Puts together the transport of a node. */
import { isForBrowsers } from "../browser-address.ts";
import { Interfaces } from "../lan/interfaces.ts";
import { DIAL_SPREAD_MS, DIAL_STAGGER_MS } from "../limits.ts";
import type { Transport } from "../transport.ts";
import { dialAddress } from "./dial-address.ts";
import { startLibp2pNode } from "./libp2p-node.ts";
import { Libp2pTransport } from "./libp2p-transport.ts";
import { Libp2pTraversal } from "./libp2p-traversal.ts";
import type { Libp2pTransportOptions } from "../transport-options.ts";

export async function startNodeTransport(options: Libp2pTransportOptions): Promise<Transport> {
  const node = await startLibp2pNode(options.seed, options.connectionCountMax);
  const interfaces = new Interfaces();
  const transport = new Libp2pTransport({
    node,
    dialTimeoutMs: options.dialTimeoutMs,
    isOwnHost: (host) => interfaces.all.some((each) => each.host === host),
    dialling: {
      canDial: (address) => !isForBrowsers(address),
      choose: (addresses) => quicFirst(addresses.filter((address) => !isForBrowsers(address))),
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

/** QUIC connects twice as fast and survives a change of network. */
function quicFirst(addresses: readonly string[]): readonly string[] {
  const isQuic = (address: string): boolean => address.includes("/quic-v1");
  return [...addresses.filter(isQuic), ...addresses.filter((address) => !isQuic(address))];
}
