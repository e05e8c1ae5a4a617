import { isIP } from "node:net";
import { LatticeError, type Reason } from "@lattice/model";
import { openLibp2pTransport, parseEndpoint, type ListenAddress, type Transport } from "@lattice/net";
import type { Inventory } from "@lattice/node";
import { browserListening, rememberBrowserPorts, type BrowserOptions } from "./browser-ports.ts";
import type { NetworkReport } from "./network-report.ts";
import { portWarnings, WITHOUT_QUIC } from "./port-warnings.ts";

/** How a node meets other members (docs/run/network.md). */
export interface NetworkOptions {
  /** Default: all interfaces, with IPv4 and IPv6, on the port used last. */
  readonly listen?: readonly ListenAddress[];
  /** Outside addresses that lead to this node, such as a forwarded port, as `HOST[:PORT]`, multiaddrs or `wss://` URLs. */
  readonly announce?: readonly string[];
  /** Whether pages may connect as members. Default: false. */
  readonly browsers?: boolean | BrowserOptions;
  /** Whether to find members on the local network by multicast. Default: true, unless `LATTICE_DISCOVERY` is `off`. */
  readonly discovery?: boolean;
  /** Whether to ask the router to forward the node's port. Default: true, unless `LATTICE_PORT_MAPPING` is `off`. */
  readonly portMapping?: boolean;
  /** How much this node relays for each member in a day. Default: 1 GiB. With 0, it does not relay. */
  readonly relayQuotaBytes?: number;
}

const EVERYWHERE: readonly ListenAddress[] = [{ host: "0.0.0.0" }, { host: "::", isOptional: true }];

export function listeningHosts({ listen = EVERYWHERE }: NetworkOptions): string[] {
  return [...new Set(listen.map(({ host }) => host))];
}

/**
 * Whether the transport may start after the first call. It may not if the user has named a host, a port or anything else
 * that can be wrong or taken, because that call must report it.
 */
export function mayStartLater({
  listen = EVERYWHERE,
  announce = [],
  browsers = false,
}: NetworkOptions): boolean {
  const isCertain = ({ host, port = 0, isOptional = false }: ListenAddress): boolean =>
    port === 0 && (host === "0.0.0.0" || host === "127.0.0.1" || (isOptional && isIP(host) !== 0));
  return listen.every(isCertain) && announce.length === 0 && browsers === false;
}

/** Fills in what the environment decides. Throws `invalid-argument` if a variable is invalid. */
export function networkSwitches({
  discovery = isOn("LATTICE_DISCOVERY"),
  portMapping = isOn("LATTICE_PORT_MAPPING"),
}: NetworkOptions): { discovery: boolean; portMapping: boolean } {
  return { discovery, portMapping };
}

export async function openTransport(
  seed: Uint8Array,
  inventory: Inventory,
  options: NetworkOptions & { readonly onWarning: (warning: Reason) => void; readonly report: NetworkReport },
): Promise<Transport> {
  const { listen = EVERYWHERE, announce = [], browsers = false, onWarning, report } = options;
  const { discovery, portMapping } = networkSwitches(options);
  // Peers remember the node's address, so it tries to keep its port.
  const port = Number(inventory.setting("port") ?? 0);
  let hasQuic = true;
  const transport = await openLibp2pTransport({
    seed,
    listen: listen.map((address) => ({ port, ...address })),
    announce,
    browsers:
      browsers === false
        ? undefined
        : { ...browserListening(browsers === true ? {} : browsers, inventory), onWarning },
    onWithoutQuic: () => {
      hasQuic = false;
      onWarning(WITHOUT_QUIC);
    },
    discovery,
    onDiscovery: (outcome) => report.noteDiscovery(outcome),
    portMapping,
    onPortMapping: (outcome) => report.notePortMapping(outcome),
  });
  const listening = transport.traversal?.listening ?? [];
  portWarnings(listen, listening, hasQuic).forEach(onWarning);
  try {
    const bound = parseEndpoint(listening[0] ?? "")?.port;
    if (bound !== undefined && bound !== port) await inventory.putSetting("port", String(bound));
    await rememberBrowserPorts(transport, inventory, announce);
    return transport;
  } catch (error) {
    await transport.close();
    throw error;
  }
}

function isOn(variable: string): boolean {
  const value = process.env[variable] || "on";
  if (value === "on" || value === "off") return value === "on";
  throw new LatticeError("invalid-argument", `${variable} is "${value}"; use "on" or "off"`);
}
