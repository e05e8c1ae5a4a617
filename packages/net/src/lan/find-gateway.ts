import { readFile } from "node:fs/promises";
import { isIPv4 } from "node:net";
import { scopeOfHost } from "../address.ts";
import type { Gateway } from "./gateway.ts";
import type { LocalNetwork } from "./local-network.ts";
import { findNatPmp } from "./nat-pmp.ts";
import { findUpnp } from "./upnp.ts";

/** Rejects unless the network is private, and its router forwards ports and is directly on the internet. */
export async function findGateway(
  { host: from, contains }: LocalNetwork,
  signal: AbortSignal,
): Promise<Gateway> {
  const routers = (await defaultRouters())?.filter(contains);
  if (scopeOfHost(from) !== "private" || routers?.length === 0)
    throw new Error("the network has no router with NAT");
  const gateway = await Promise.any([
    ...(routers ?? []).map((router) => findNatPmp({ from, router, signal })),
    findUpnp({ from, isRouter: (host) => routers?.includes(host) ?? contains(host), signal }),
  ]);
  if (isIPv4(gateway.outsideHost) && scopeOfHost(gateway.outsideHost) === "public") return gateway;
  throw new Error("the router is behind another one");
}

/** Undefined except on Linux. */
async function defaultRouters(): Promise<string[] | undefined> {
  const table = await readFile("/proc/net/route", "utf8").catch(() => undefined);
  if (table === undefined) return undefined;
  return [...table.matchAll(/^\S+\s+0{8}\s+([\dA-F]{8})/gm)].map(([, hex]) =>
    Buffer.from(hex!, "hex").reverse().join("."),
  );
}
