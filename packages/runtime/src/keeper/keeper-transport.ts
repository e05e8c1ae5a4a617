/**
 * Opens the transport on which a keeper listens: for nodes, and on further ports for pages in browsers.
 *
 * A node whose port is taken moves to a free one, and dials its peers from there. A keeper never dials, and its teams
 * know only the addresses in its tokens. So here a taken port is an error. The transport has no option for that, so
 * this file looks afterwards where it listens, and closes it again if that is wrong.
 */
import { KEEPER_PORT } from "@lattice/keeper";
import { advice, adviceIn, LatticeError, reason, type Reason } from "@lattice/model";
import {
  openLibp2pTransport,
  parseEndpoint,
  type ConnectionRefusal,
  type ListenAddress,
  type Transport,
} from "@lattice/net";
import type { NetworkOptions } from "../network/open-transport.ts";
import { WITHOUT_QUIC } from "../network/port-warnings.ts";

/** Each member that is online has one connection, so this also limits how many of them the process serves at once. */
const CONNECTIONS_COUNT_MAX = 5_000;
/** This port lets the system choose a free one. */
const ANY_PORT = 0;
/** IPv6 is optional, because a machine may lack it. */
const ALL_INTERFACES = [{ host: "0.0.0.0" }, { host: "::", isOptional: true }];
/** Matches an address whose host is `localhost` or a name below it. */
const LOCALHOST = /(^|[/.])localhost($|[:/])/i;

interface KeeperTransportOptions extends Pick<NetworkOptions, "listen" | "announce" | "browsers"> {
  /** The addresses or subnets of reverse proxies. */
  readonly trustProxy?: readonly string[];
  /** Called for each connection that exceeds a limit. */
  readonly onRefusal: (refusal: ConnectionRefusal) => void;
  /** Problems that do not prevent the start are added here. */
  readonly warnings: Reason[];
}

/** The port of each carrier that pages can use. */
interface PagePorts {
  readonly websocket: number;
  readonly webtransport: number;
  readonly webrtc: number;
}

/** `seed` is the keeper's private key. Throws `in-use` if a port is taken. */
export async function openKeeperTransport(
  seed: Uint8Array,
  options: KeeperTransportOptions,
): Promise<Transport> {
  const { announce = [], browsers = true, trustProxy, onRefusal, warnings } = options;
  const hosts: NonNullable<NetworkOptions["listen"]> = options.listen ?? ALL_INTERFACES;
  const addresses = hosts.map((address) => ({ ...address, port: address.port ?? KEEPER_PORT }));
  // `browsers: true` means the defaults. With `false`, the transport does not get these values.
  const { port: pagePort = KEEPER_PORT + 1, carriers } = typeof browsers === "boolean" ? {} : browsers;
  const pagePorts = pagePortsFrom(pagePort);
  const onWarning = (warning: Reason): void => {
    warnings.push(warning);
  };

  if (announce.some((address) => LOCALHOST.test(address)))
    onWarning(
      "nodes do not reconnect to a name that leads to the loopback: announce 127.0.0.1 instead of localhost",
    );

  const transport = await openLibp2pTransport({
    seed,
    listen: addresses,
    announce,
    // This takes effect only if all of `announce` are `wss://` URLs, which means a proxy. The keeper's own addresses
    // are then internal, and must not get into tokens and invites.
    hidesBehindProxy: true,
    trustProxy,
    onRefusal,
    browsers: browsers === false ? undefined : { carriers, ports: pagePorts, onWarning },
    onWithoutQuic: () => onWarning(WITHOUT_QUIC),
    connectionCountMax: CONNECTIONS_COUNT_MAX,
  });

  const problem = findTakenPort(addresses, transport) ?? findTakenPagePort(pagePorts, warnings);
  if (problem === undefined) return transport;
  await transport.close();
  throw new LatticeError("in-use", problem);
}

/** WebSocket uses TCP and WebTransport uses UDP, so they share a number. WebRTC needs a second port of UDP. */
function pagePortsFrom(port: number): PagePorts {
  return { websocket: port, webtransport: port, webrtc: port === ANY_PORT ? ANY_PORT : port + 1 };
}

/** A port was taken if the transport listens on one that was not asked for. */
function findTakenPort(wanted: readonly ListenAddress[], { traversal }: Transport): Reason | undefined {
  const ports = new Set(wanted.map(({ port }) => port));
  const isWanted = (address: string): boolean => {
    const endpoint = parseEndpoint(address);
    // Only plain addresses of QUIC and TCP can be parsed. Any other is no proof that a port was taken.
    return endpoint === undefined || ports.has(endpoint.port);
  };
  // If one address may have any port, no port is unexpected. `traversal` has the addresses on which the transport
  // listens, and is optional only for other kinds of transports.
  if (ports.has(ANY_PORT) || traversal!.listening.every(isWanted)) return undefined;
  return reason`cannot listen on port ${[...ports].join(" or ")}, which is taken or reserved: free it, or ${advice("other-port", "choose another port")}`;
}

/** The transport reports a taken port for pages only as a warning, whose advice is to choose another. */
function findTakenPagePort(ports: PagePorts, warnings: readonly Reason[]): Reason | undefined {
  const isTaken = warnings.flatMap(adviceIn).some(({ kind }) => kind === "other-browser-port");
  if (!isTaken) return undefined;
  return reason`cannot listen for pages on port ${ports.websocket} or ${ports.webrtc}, which is taken or reserved: free it, or ${advice("other-browser-port", "choose another port for pages")}`;
}
