import { isIP } from "node:net";
import type { Connection } from "@libp2p/interface";
import { parseEndpoint, scopeOfHost } from "../address.ts";
import { subnets } from "../ip.ts";
import { Cancellation } from "../cancellation.ts";
import type { InterfaceChange } from "../lan/interfaces.ts";
import { OBSERVE_TIMEOUT_MS } from "../limits.ts";
import { abortConnection, type Connections } from "./connections.ts";
import { observe } from "./observe.ts";

/** Ends the connections that a change of network has broken, long before they would time out. */
export function dropDeadConnections(
  connections: Connections,
  { lost, kept, hasSlept }: InterfaceChange,
): void {
  const wasNeighbour = subnets(...lost.map(({ cidr }) => cidr));
  const isNeighbour = subnets(...kept.map(({ cidr }) => cidr));
  for (const connection of connections.to(undefined, { isDirect: true })) {
    const host = parseEndpoint(connection.remoteAddr.toString())?.host ?? "";
    if (scopeOfHost(host) === "private" && wasNeighbour(host) && !isNeighbour(host))
      abortConnection(connection);
    else if (hasSlept || lost.some(({ family }) => family === `IPv${isIP(host)}`))
      void abortIfSilent(connections, connection);
  }
}

async function abortIfSilent(connections: Connections, connection: Connection): Promise<void> {
  const before = connections.heardCount(connection);
  using call = new Cancellation({ timeoutMs: OBSERVE_TIMEOUT_MS });
  // Anything counts as an answer, even other data or a refusal.
  await observe(connection, call.signal).catch(() => undefined);
  if (call.signal.aborted && connections.heardCount(connection) === before) abortConnection(connection);
}
