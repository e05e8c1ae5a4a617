/** Decides which plain requests a member accepts, and which web pages may read the answers. */
import type { HttpExchange } from "@lattice/grpc-front";
import { textReply, type Reply } from "./reply.ts";

export interface HttpAccess {
  /** The names that the Host header may have without TLS, like etcd's `--host-whitelist`. Default: all. */
  readonly hosts?: readonly string[] | undefined;
  /** The origins of web pages that may send requests, or `*`, like etcd's `--cors`. Default: none. */
  readonly origins?: readonly string[] | undefined;
  /** Whether the JSON gateway is served. Default: true. */
  readonly hasGateway?: boolean | undefined;
}

/** Returns undefined if the request is accepted. */
export function refuseAccess(
  exchange: HttpExchange,
  { hosts = [], origins = [] }: HttpAccess,
): Reply | undefined {
  const host = (exchange.headers.get("host") ?? "").replace(/:\d*$/, "").replace(/^\[(.*)\]$/, "$1");
  if (!exchange.isSecure && hosts.length > 0 && !includes(hosts, host)) {
    return textReply(
      421,
      `the host ${JSON.stringify(host)} is not allowed: add it to --host-whitelist, or use TLS`,
    );
  }
  // Browsers send a simple POST without asking first, so it is not enough to hide the answer.
  const origin = exchange.headers.get("origin");
  if (origin !== undefined && !includes(origins, origin)) {
    return textReply(403, `pages of ${JSON.stringify(origin)} are not allowed: add this origin to --cors`);
  }
  return undefined;
}

/** Adds the headers that browsers need to the response of an accepted request. */
export function withCors(exchange: HttpExchange, { origins = [] }: HttpAccess): HttpExchange {
  const origin = origins.includes("*") ? "*" : exchange.headers.get("origin");
  if (origin === undefined) return exchange;
  const cors = {
    "access-control-allow-headers": "accept, content-type, authorization",
    "access-control-allow-methods": "POST, GET, OPTIONS, PUT, DELETE",
    "access-control-allow-origin": origin,
  };
  const { method, target, headers, remote, isSecure, commonName, signal, body } = exchange;
  return {
    ...{ method, target, headers, remote, isSecure, commonName, signal, body },
    respond: (head) => exchange.respond({ status: head.status, headers: { ...cors, ...head.headers } }),
    send: (part) => exchange.send(part),
    drained: () => exchange.drained(),
    takeSlot: () => exchange.takeSlot(),
  };
}

function includes(list: readonly string[], name: string): boolean {
  return list.includes("*") || list.includes(name);
}
