/** Searches for the descriptions of routers. Any device can answer and name any URL, so the host in a URL never counts. */
import { askByUdp } from "../ask-by-udp.ts";
import type { UdpAddress } from "../gateway.ts";

const TARGETS = [
  "urn:schemas-upnp-org:device:InternetGatewayDevice:1",
  "urn:schemas-upnp-org:device:InternetGatewayDevice:2",
  "urn:schemas-upnp-org:service:WANIPConnection:1",
  "urn:schemas-upnp-org:service:WANPPPConnection:1",
];
/** All devices would answer this, so only the router is asked. */
const ANY_DEVICE = "upnp:rootdevice";
const OF_GATEWAY = /:(?:InternetGatewayDevice|WAN(?:IP|PPP)Connection):/i;
/** For the routers and for all other devices, so that those cannot crowd out a router. */
const LOCATIONS_COUNT_MAX = 4;

export interface SsdpSearch {
  /** This machine's address. */
  readonly from: string;
  readonly contains: (host: string) => boolean;
  /** Empty if the system does not reveal them. */
  readonly routers: readonly string[];
  readonly group: UdpAddress;
}

export interface Location {
  readonly url: URL;
  /** Whether the device at `url` has itself claimed to be a gateway. */
  readonly isCertain: boolean;
}

/** Yields each location once. Throws when the signal aborts. */
export async function* searchLocations(search: SsdpSearch, signal: AbortSignal): AsyncGenerator<Location> {
  const { from, contains, routers, group } = search;
  // Some routers answer only one of unicast and multicast. Unicast also opens this machine's firewall for the answer.
  const datagrams = [
    ...routers.flatMap((host) =>
      [TARGETS[0]!, ANY_DEVICE].map((target) => ({
        to: { ...group, host },
        message: question(group, target),
      })),
    ),
    ...TARGETS.map((target) => ({ to: group, message: question(group, target) })),
  ];
  const ofRouters = new Set<string>();
  const ofOthers = new Set<string>();
  for await (const { packet, sender } of askByUdp({ from, datagrams, signal })) {
    const text = packet.toString();
    const isRouter = routers.includes(sender);
    const isGateway = OF_GATEWAY.test(text);
    const url = URL.parse(/^location[ \t]*:[ \t]*(\S+)/im.exec(text)?.[1] ?? "");
    if (url?.protocol !== "http:" || !(isRouter || (isGateway && contains(sender)))) continue;
    // Routers that share a floating address answer from their own.
    url.hostname = isRouter ? sender : (routers[0] ?? sender);
    const seen = isRouter ? ofRouters : ofOthers;
    if (seen.has(url.href) || seen.size >= LOCATIONS_COUNT_MAX) continue;
    seen.add(url.href);
    yield { url, isCertain: isGateway && url.hostname === sender };
  }
}

function question({ host, port }: UdpAddress, target: string): Buffer {
  return Buffer.from(
    `M-SEARCH * HTTP/1.1\r\nHOST: ${host}:${port}\r\nMAN: "ssdp:discover"\r\nMX: 1\r\nST: ${target}\r\n\r\n`,
  );
}
