/**
 * Chooses the address of a keeper that the status of an account shows. A recovery needs that address beside the phrase,
 * so users copy it by hand. It should therefore be short, and work from as many places as possible.
 */
import { parseBrowserEndpoint, parseEndpoint, scopeOf, SCOPES } from "@lattice/net";
import { KEEPER_PORT } from "../../../../limits.ts";
import { addressOf } from "../../../secrecy/keepers/ask-keeper.ts";
import type { NamedKeeper } from "../../../../stores/keeper-list.ts";

/**
 * Prefers public addresses, then those of a private network, and then those of this machine. If no address has a short
 * form, returns a token with the keeper's key and all its addresses, which a recovery accepts too.
 */
export function writtenAddress(keeper: NamedKeeper): string {
  // `SCOPES` starts with the public one, so the lowest rank works from the most places.
  const rankOf = (address: string): number => SCOPES.indexOf(scopeOf(address));
  const [best] = keeper.addresses
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .flatMap((each) => shortAddress(each) ?? []);
  return best ?? addressOf(keeper);
}

/**
 * Returns `host`, `host:port`, or the unchanged address of a WebSocket. Undefined for any other kind of address: the
 * others for browsers contain the hash of a certificate, which nobody would copy by hand.
 */
function shortAddress(address: string): string | undefined {
  const endpoint = parseEndpoint(address);
  if (endpoint === undefined)
    return parseBrowserEndpoint(address)?.carrier === "websocket" ? address : undefined;

  const { host, port } = endpoint;
  // A recovery assumes this port if none is given. An IPv6 address needs its brackets only before a port.
  if (port === KEEPER_PORT) return host;
  const isIpv6 = host.includes(":");
  return isIpv6 ? `[${host}]:${port}` : `${host}:${port}`;
}
