/** Decides whether the token from one member may be sent to another that it has reported. */
import { BlockList, isIP } from "node:net";
import { isTls, type ClientTls } from "./connection.ts";
import { endpointText, parseEndpoint, type Endpoint } from "./endpoint.ts";

/** Whether a client that logs in at the `given` endpoints may also send its password to a `reported` one. */
export function mayLogInAt(
  reported: string,
  { endpoints: given, tls }: { readonly endpoints: readonly string[]; readonly tls?: ClientTls | undefined },
): boolean {
  return given.some((from) => mayShareToken(parseEndpoint(from), parseEndpoint(reported), tls));
}

export function mayShareToken(from: Endpoint, to: Endpoint, tls: ClientTls | undefined): boolean {
  if (isTls(from, tls) && !isTls(to, tls)) return false;
  // A remote member means its own machine by such an address. Here, any program could listen there.
  return isLocal(from) || isRemote(to);
}

function isLocal(endpoint: Endpoint): boolean {
  if (endpoint.host.includes("/")) return true;
  const host = canonicalHost(endpoint) ?? "";
  if (isIP(host) === 0) return /(?:^|\.)localhost\.?$/.test(host);
  const local = new BlockList();
  local.addSubnet("127.0.0.0", 8);
  local.addAddress("0.0.0.0");
  local.addSubnet("::", 127, "ipv6");
  return local.check(host, isIP(host) === 6 ? "ipv6" : "ipv4");
}

function isRemote(endpoint: Endpoint): boolean {
  return !isLocal(endpoint) && canonicalHost(endpoint) !== undefined;
}

/** An address has many spellings, such as 127.1. Returns undefined for an invalid host. */
function canonicalHost(endpoint: Endpoint): string | undefined {
  return URL.parse(`http://${endpointText(endpoint)}`)?.hostname.replace(/^\[(.*)\]$/, "$1");
}
