import { parseBrowserEndpoint, parseEndpoint, scopeOf, SCOPES } from "@lattice/net";
import { KEEPER_PORT } from "../../../../limits.ts";
import { addressOf } from "../../../secrecy/keepers/ask-keeper.ts";
import type { NamedKeeper } from "../../../../stores/keeper-list.ts";

/** The address of a keeper that reaches farthest, in a form that a user can copy by hand and give to a recovery. */
export function writtenAddress(keeper: NamedKeeper): string {
  const nearness = (address: string): number => SCOPES.indexOf(scopeOf(address));
  const [best] = keeper.addresses
    .toSorted((a, b) => nearness(a) - nearness(b))
    .flatMap((each) => shortForm(each) ?? []);
  return best ?? addressOf(keeper);
}

function shortForm(address: string): string | undefined {
  const endpoint = parseEndpoint(address);
  if (endpoint === undefined)
    return parseBrowserEndpoint(address)?.carrier === "websocket" ? address : undefined;
  const { host, port } = endpoint;
  return port === KEEPER_PORT ? host : `${host.includes(":") ? `[${host}]` : host}:${port}`;
}
