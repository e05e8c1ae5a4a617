/** Opens the listeners of a node, and lists where they can be reached. */
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { multiaddr } from "@multiformats/multiaddr";
import { LatticeError } from "@lattice/model";
import {
  formatEndpoint,
  isLoopback as isLoopbackHost,
  isWildcard,
  parseEndpoint,
  scopeOfHost,
  type Endpoint,
} from "../address.ts";
import { subnets } from "../ip.ts";
import type { Interface } from "../lan/interfaces.ts";
import type { LocalNetwork } from "../lan/local-network.ts";
import type { Libp2pNode } from "./libp2p-node.ts";
import type { ListenAddress } from "../transport-options.ts";

/**
 * Listens on both carriers, with the same port everywhere if possible. If a port is taken, uses a free one. One carrier is
 * enough, because UDP may be forbidden.
 */
export async function listenOn(node: Libp2pNode, addresses: readonly ListenAddress[]): Promise<Endpoint[]> {
  const bound: Endpoint[] = [];
  for (const where of addresses) {
    const host = await resolveHost(where.host);
    let port = where.port || (bound[0]?.port ?? 0);
    const failures: unknown[] = [];
    for (const carrier of node.carriers) {
      try {
        port = await listen(node, { carrier, host, port }).catch(() =>
          listen(node, { carrier, host, port: 0 }),
        );
        if (port !== 0) bound.push({ carrier, host, port });
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length === node.carriers.length && where.isOptional !== true)
      throw new LatticeError("unavailable", `cannot listen on ${where.host}`, {
        cause: new AggregateError(failures),
      });
  }
  return bound;
}

/** False for a node that does not listen at all. */
export async function isOnlyLoopback(addresses: readonly ListenAddress[]): Promise<boolean> {
  const hosts = await Promise.all(addresses.map(({ host }) => resolveHost(host)));
  return hosts.length > 0 && hosts.every(isLoopbackHost);
}

/** Returns the port; 0 if it is unknown, because the machine has no such address at the moment. */
async function listen({ transports }: Libp2pNode, endpoint: Endpoint): Promise<number> {
  const before = new Set(transports.getAddrs().map(String));
  await transports.listen([multiaddr(formatEndpoint(endpoint))]);
  const added = transports
    .getAddrs()
    .map(String)
    .find((address) => !before.has(address));
  return endpoint.port || (parseEndpoint(added ?? "")?.port ?? 0);
}

/** A wildcard becomes the addresses of this machine that others should dial. */
export function expandWildcards(bound: readonly Endpoint[], interfaces: readonly Interface[]): Endpoint[] {
  const hasIpv4Loopback = bound.some(({ host }) => host === "0.0.0.0");
  return bound.flatMap((endpoint) => {
    if (!isWildcard(endpoint.host)) return [endpoint];
    return worthDialling(interfaces)
      .filter(
        ({ family, host }) => family === `IPv${isIP(endpoint.host)}` && !(host === "::1" && hasIpv4Loopback),
      )
      .map(({ host }) => ({ ...endpoint, host }));
  });
}

/** A deprecated address will soon end, so it counts only if no other address has as wide a scope. */
function worthDialling(interfaces: readonly Interface[]): Interface[] {
  const usable = interfaces.filter(({ state }) => state !== "tentative");
  const hasSuccessor = ({ family, host }: Interface): boolean =>
    usable.some(
      (other) =>
        other.state !== "deprecated" &&
        other.family === family &&
        scopeOfHost(other.host) === scopeOfHost(host),
    );
  return usable.filter((each) => each.state !== "deprecated" || !hasSuccessor(each));
}

export function localNetworks(bound: readonly Endpoint[], interfaces: readonly Interface[]): LocalNetwork[] {
  const all = expandWildcards(bound, interfaces);
  return interfaces
    .filter(({ family, isLoopback }) => family === "IPv4" && !isLoopback)
    .map(({ host, cidr }) => ({
      host,
      contains: subnets(cidr),
      endpoints: all.filter((each) => each.host === host),
    }))
    .filter(({ endpoints }) => endpoints.length > 0);
}

async function resolveHost(host: string): Promise<string> {
  if (isIP(host) !== 0) return host;
  try {
    return (await lookup(host)).address;
  } catch (cause) {
    throw new LatticeError("invalid-argument", `no such host: ${host}`, { cause });
  }
}
