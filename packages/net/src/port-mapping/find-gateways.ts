/** Asks the routers of one network in all protocols at once. */
import { Cancellation } from "../cancellation.ts";
import type { LocalNetwork } from "../lan/local-network.ts";
import type { Gateway, UdpAddress } from "./gateway.ts";
import { findNatPmp } from "./nat-pmp.ts";
import { obstacleOf, type MappingProtocol, type NotForwarded } from "./outcome.ts";
import { findPcp } from "./pcp.ts";
import { readDevice } from "./upnp/read-device.ts";
import { searchLocations } from "./upnp/ssdp.ts";

/** A UPnP device may wait a second before it answers. */
const SEARCH_MS = 1_500;
const DEVICE_TIMEOUT_MS = 4_000;

export interface GatewaySearch {
  readonly network: LocalNetwork;
  /** Empty if the system does not reveal them. */
  readonly routers: readonly string[];
  /** Private bytes that stay the same when the node restarts. */
  readonly secret: Uint8Array;
  readonly onFound: (result: Gateway | NotForwarded) => void;
  readonly signal: AbortSignal;
}

interface Protocols {
  /** For PCP and NAT-PMP. */
  readonly port: number;
  readonly group: UdpAddress;
  readonly searchMs: number;
}

const STANDARD: Protocols = {
  port: 5351,
  group: { host: "239.255.255.250", port: 1900 },
  searchMs: SEARCH_MS,
};

/** Resolves when nothing more can be found. Never rejects. */
export async function findGateways(
  search: GatewaySearch,
  { port, group, searchMs }: Protocols = STANDARD,
): Promise<void> {
  const { network, routers, secret, onFound } = search;
  using call = new Cancellation({ parents: [search.signal], timeoutMs: searchMs });
  const report = (
    found: Promise<Gateway>,
    source: { router: string; protocol: MappingProtocol },
  ): Promise<void> => found.then(onFound, (error: unknown) => onFound(obstacleOf(error, source)));
  await Promise.all([
    ...routers.flatMap((router) => {
      const route = { from: network.host, to: { host: router, port } };
      return [
        report(findPcp(route, secret, call.signal), { router, protocol: "PCP" }),
        report(findNatPmp(route, call.signal), { router, protocol: "NAT-PMP" }),
      ];
    }),
    findUpnp(search, group, call.signal),
  ]);
}

async function findUpnp(search: GatewaySearch, group: UdpAddress, listening: AbortSignal): Promise<void> {
  const { network, routers, onFound, signal } = search;
  const read = async (url: URL, isCertain: boolean): Promise<void> => {
    using call = new Cancellation({ parents: [signal], timeoutMs: DEVICE_TIMEOUT_MS });
    const source = { router: url.hostname, protocol: "UPnP" } as const;
    try {
      for (const each of await readDevice(url, network.host, call.signal))
        onFound(each.status === "fulfilled" ? each.value : obstacleOf(each.reason, source));
    } catch (error) {
      if (isCertain) onFound(obstacleOf(error, source));
    }
  };
  const reads: Promise<void>[] = [];
  try {
    const question = { from: network.host, contains: network.contains, routers, group };
    for await (const { url, isCertain } of searchLocations(question, listening))
      reads.push(read(url, isCertain));
  } catch {
    if (routers.length === 0) onFound({ state: "silent" });
  }
  await Promise.all(reads);
}
