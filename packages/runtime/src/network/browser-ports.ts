/** Pages remember the addresses of a node, so it keeps its ports for them across restarts. */
import {
  BROWSER_CARRIERS,
  parseAnnounced,
  parseBrowserEndpoint,
  type BrowserCarrier,
  type BrowserListening,
  type Transport,
} from "@lattice/net";
import type { Inventory } from "@lattice/node";

export interface BrowserOptions {
  /** For WebSocket (TCP) and WebTransport (UDP). WebRTC uses the next UDP port. Default: the ports used last. */
  readonly port?: number;
  /** Default: all three. */
  readonly carriers?: readonly BrowserCarrier[];
}

export function browserListening({ port, carriers }: BrowserOptions, inventory: Inventory): BrowserListening {
  if (port !== undefined)
    return { carriers, ports: { websocket: port, webtransport: port, webrtc: port + 1 } };
  const ports = BROWSER_CARRIERS.map(
    (carrier) => [carrier, Number(inventory.setting(`port/${carrier}`) ?? 0)] as const,
  );
  return { carriers, ports: Object.fromEntries(ports) };
}

export async function rememberBrowserPorts(
  transport: Transport,
  inventory: Inventory,
  announce: readonly string[],
): Promise<void> {
  const proxies = announce.flatMap((text) => parseAnnounced(text, 1));
  const own = transport.addresses().filter((address) => !proxies.includes(address));
  for (const { carrier, port } of own.flatMap((address) => parseBrowserEndpoint(address) ?? []))
    if (inventory.setting(`port/${carrier}`) !== String(port))
      await inventory.putSetting(`port/${carrier}`, String(port));
}
