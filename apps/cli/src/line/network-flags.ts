/** The flags that say how a node meets other members. */
import { isIPv6 } from "node:net";
import { UsageError } from "../errors.ts";
import type { Flag, FlagValues } from "./flags.ts";
import type { ListenAddress, NetworkSettings } from "../node-access.ts";
import type { Environment } from "../world.ts";

export const NETWORK_FLAGS: readonly Flag[] = [
  { name: "listen", value: "HOST[:PORT]", help: "address for other nodes", repeated: true },
  {
    name: "announce",
    value: "HOST[:PORT]",
    help: "outside address of this node, such as a forwarded port",
    repeated: true,
  },
  { name: "browsers", help: "let pages connect as members" },
  { name: "browser-port", value: "PORT", help: "let pages connect on this port and the next one" },
  { name: "no-discovery", help: "do not search the local network for members" },
  { name: "no-port-mapping", help: "do not ask the router to forward the port" },
  { name: "no-relay", help: "do not relay between other members" },
  { name: "relay-quota", value: "MIB", help: "relay this much per member and day (1024)" },
];

export function networkSettings(
  given: FlagValues,
  { env, hasNode }: { env: Environment; hasNode: boolean },
): NetworkSettings {
  const { values, switches } = given;
  if (!hasNode) {
    const stray = NETWORK_FLAGS.find(({ name }) => values.has(name) || switches.has(name));
    if (stray === undefined) return {};
    throw new UsageError(`--${stray.name} needs --daemon or --embedded`);
  }
  const listen = values.get("listen") ?? listIn(env["LATTICE_LISTEN"]);
  const announce = values.get("announce") ?? listIn(env["LATTICE_ANNOUNCE"]);
  return {
    ...(listen && { listen: listen.map(parseListenAddress) }),
    ...(announce && { announce }),
    ...(switches.has("no-discovery") && { discovery: false }),
    ...(switches.has("no-port-mapping") && { portMapping: false }),
    ...browserSettings(given),
    ...relaySettings(given),
  };
}

function browserSettings({ values, switches }: FlagValues): NetworkSettings {
  const [port] = values.get("browser-port") ?? [];
  if (port === undefined) return switches.has("browsers") ? { browsers: true } : {};
  if (/^[1-9]\d{0,4}$/.test(port) && Number(port) < 65_535) return { browsers: { port: Number(port) } };
  throw new UsageError(`--browser-port: "${port}" is not a port from 1 to 65534`);
}

function relaySettings({ values, switches }: FlagValues): NetworkSettings {
  const [quota] = values.get("relay-quota") ?? [];
  if (quota === undefined) return switches.has("no-relay") ? { relayQuotaBytes: 0 } : {};
  if (switches.has("no-relay")) throw new UsageError("use either --relay-quota or --no-relay, not both");
  if (/^\d{1,9}$/.test(quota)) return { relayQuotaBytes: Number(quota) * 2 ** 20 };
  throw new UsageError(`--relay-quota: "${quota}" is not a whole number of MiB, such as 4096`);
}

function listIn(variable = ""): readonly string[] | undefined {
  return variable === "" ? undefined : variable.split(/[\s,]+/).filter((part) => part !== "");
}

/** Parses `HOST`, `HOST:PORT`, `[IPV6]` or `[IPV6]:PORT`. Without a port, the node chooses one. */
export function parseListenAddress(text: string): ListenAddress {
  const match = /^(?:\[([^\]]+)\]|([^:[\]]+))(?::(\d{1,5}))?$/.exec(text);
  const [, ipv6 = isIPv6(text) ? text : undefined, name, port] = match ?? [];
  const host = ipv6 !== undefined && isIPv6(ipv6) ? ipv6 : name;
  if (host === undefined || Number(port ?? 0) > 65_535) {
    throw new UsageError(`"${text}" is not an address; write HOST, HOST:PORT or [IPV6]:PORT`);
  }
  return port === undefined ? { host } : { host, port: Number(port) };
}
