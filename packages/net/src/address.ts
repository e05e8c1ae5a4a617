/** Parses, formats and classifies the addresses of nodes, which are multiaddrs. Pure. */
import { advice, LatticeError, reason } from "@lattice/model";
import { hideTokens } from "@lattice/model/internal/pasted";
import { isForBrowsers, parseBrowserEndpoint, webSocketAddress } from "./browser-address.ts";
import { ipVersion, subnets } from "./ip.ts";

export type Carrier = "quic" | "tcp";

export interface Endpoint {
  readonly carrier: Carrier;
  /** An IP address or a name. */
  readonly host: string;
  readonly port: number;
}

/** Where an address is valid, from far to near. The positions are also used on the wire. */
export const SCOPES = ["public", "private", "machine"] as const;
export type Scope = (typeof SCOPES)[number];

const MULTIADDR =
  /^\/(ip4|ip6|dns[46]?)\/([^/]+)\/(?:udp\/(\d{1,5})\/quic-v1|tcp\/(\d{1,5}))(?:\/p2p\/\w+)?$/;
const HOST_AND_PORT = /^(?:\[([^\]]+)\]|([^:[\]]+))(?::(\d{1,5}))?$/;
/** The last label starts with a letter, because resolvers read names such as `127.1` as IP addresses. */
const NAME = /^(?=.{1,253}$)(?:[\w-]+\.)*[a-z][\w-]*\.?$/i;

const isPrivate = subnets(
  "10.0.0.0/8",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "100.64.0.0/10",
  "198.18.0.0/15",
  "fc00::/7",
  "fec0::/10",
);
/** Loopback, and all that no other machine may point to: unspecified, link-local, multicast and translated addresses. */
const isSpecial = subnets(
  "0.0.0.0/8",
  "127.0.0.0/8",
  "169.254.0.0/16",
  "224.0.0.0/3",
  "::/96",
  "64:ff9b::/32",
  "fe80::/10",
  "ff00::/8",
);

/** Returns undefined unless the address names a host, and a port for QUIC or TCP. */
export function parseEndpoint(address: string): Endpoint | undefined {
  const [, kind, host = "", udpPort, tcpPort] = MULTIADDR.exec(address) ?? [];
  const port = Number(udpPort ?? tcpPort);
  if (kind === undefined || port < 1 || port > 65_535 || host.includes("%")) return undefined;
  const isValid = kind.startsWith("dns") ? NAME.test(host) : kind === `ip${ipVersion(host)}`;
  return isValid ? { carrier: udpPort === undefined ? "tcp" : "quic", host, port } : undefined;
}

export function formatEndpoint({ carrier, host, port }: Endpoint): string {
  const kind = ipVersion(host) === 0 ? "dns" : `ip${ipVersion(host)}`;
  return `/${kind}/${host}/${carrier === "quic" ? `udp/${port}/quic-v1` : `tcp/${port}`}`;
}

/** Parses what people type: a multiaddr, or `HOST[:PORT]` for both carriers. Throws `invalid-argument`. */
export function parseAddresses(text: string, defaultPort?: number): string[] {
  const [, ipv6, name, port = defaultPort] =
    HOST_AND_PORT.exec(ipVersion(text) === 6 ? `[${text}]` : text) ?? [];
  const where = { host: ipv6 ?? name ?? "", port: Number(port) };
  const addresses = text.startsWith("/")
    ? // The status of a node lists its addresses with commas.
      [text.replace(/,$/, "")]
    : [formatEndpoint({ carrier: "quic", ...where }), formatEndpoint({ carrier: "tcp", ...where })];
  const endpoints = addresses.map(parseEndpoint).filter((endpoint) => endpoint !== undefined);
  if (isWildcard(endpoints[0]?.host ?? ""))
    throw new LatticeError(
      "invalid-argument",
      `nobody can dial "${text}"; use the address of the machine or its router`,
    );
  // A short token has the form of a name, and must not reach a name server.
  if (endpoints.length > 0 && hideTokens(text) === text) return endpoints.map(formatEndpoint);
  throw new LatticeError(
    "invalid-argument",
    reason`"${text}" is not the address of a node; write HOST:PORT or [IPV6]:PORT with a port from 1 to 65535, or an address from ${advice("show-node", "the status of the node")}`,
  );
}

/** Like `parseAddresses`, but also takes the `wss://` URL of a reverse proxy. */
export function parseAnnounced(text: string, defaultPort?: number): string[] {
  if (isForBrowsers(text)) return [text];
  if (!text.includes("://")) return parseAddresses(text, defaultPort);
  const address = webSocketAddress(text);
  if (address !== undefined) return [address];
  throw new LatticeError(
    "invalid-argument",
    `"${text}" is not the address of a WebSocket; write wss://HOST[:PORT][/PATH], without a query or a password`,
  );
}

/**
 * Puts the carriers of each host side by side, and lets addresses for nodes and for pages take turns. So a list that is
 * shortened still has all kinds.
 */
export function groupedByHost(addresses: Iterable<string>): string[] {
  const all = [...addresses];
  const forPages = all.filter(isForBrowsers);
  const forNodes = all.filter((address) => !forPages.includes(address));
  const hosts = [...Map.groupBy(forNodes, (address) => parseEndpoint(address)?.host ?? address).values()];
  return [...hosts.flatMap((ofHost) => [...ofHost, ...forPages.splice(0, 2)]), ...forPages];
}

export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || (ipVersion(host) === 4 && host.startsWith("127."));
}

export function isWildcard(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}

/** Names count as public until they are resolved. So do the addresses of other transports. */
export function scopeOf(address: string): Scope {
  return scopeOfHost((parseEndpoint(address) ?? parseBrowserEndpoint(address))?.host ?? "");
}

export function scopeOfHost(host: string): Scope {
  if (ipVersion(host) === 0) return "public";
  if (isSpecial(host)) return "machine";
  return isPrivate(host) ? "private" : "public";
}

/**
 * Whether a peer that connects from the scope `source` can know about addresses of `scope`: a local peer knows public
 * ones, but not the reverse.
 */
export function covers(source: Scope, scope: Scope): boolean {
  return SCOPES.indexOf(scope) <= SCOPES.indexOf(source);
}
