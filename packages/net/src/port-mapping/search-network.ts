import { readFile } from "node:fs/promises";
import { scopeOfHost } from "../address.ts";
import { findGateways, type GatewaySearch } from "./find-gateways.ts";

/** Searches for gateways if the network is private and leads to the internet. */
export async function searchNetwork(search: Omit<GatewaySearch, "routers">): Promise<void> {
  const { network, onFound } = search;
  const scope = scopeOfHost(network.host);
  const routers = (await defaultRouters())?.filter(network.contains);
  if (scope === "public") onFound({ state: "not-needed", outsideHost: network.host });
  else if (scope === "private" && routers?.length !== 0)
    await findGateways({ ...search, routers: routers ?? [] });
}

async function defaultRouters(): Promise<string[] | undefined> {
  // Only Linux has this file.
  const table = await readFile("/proc/net/route", "utf8").catch(() => undefined);
  if (table === undefined) return undefined;
  const routers = [...table.matchAll(/^\S+\s+0{8}\s+([\dA-F]{8})/gm)].map(([, hex]) =>
    Buffer.from(hex!, "hex").reverse().join("."),
  );
  return [...new Set(routers)];
}
