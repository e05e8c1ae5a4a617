/** The flags of the web page and the HTTP API. */
import { resolve } from "node:path";
import { UsageError } from "../errors.ts";
import type { RemoteSettings, WebSettings } from "../node-access.ts";
import type { Environment } from "../world.ts";
import type { Flag, FlagValues } from "./flags.ts";

/** Default port of a daemon's web page. */
const WEB_PORT = 8123;

export const WEB_FLAGS: readonly Flag[] = [
  {
    name: "web",
    value: "PORT",
    help: `port of the web page and the HTTP API (${WEB_PORT}; 0 picks a free one)`,
  },
  { name: "no-web", help: "turn off the web page and the HTTP API" },
  { name: "web-remote", value: "[HOST:]PORT", help: "also serve the web page to paired devices, over HTTPS" },
  { name: "web-cert", value: "FILE", help: "certificate for --web-remote (one that the node makes)" },
  { name: "web-key", value: "FILE", help: "private key of --web-cert" },
];

/** A daemon serves its web page by default. With `--embedded`, it must be requested. */
export function webSettings(
  given: FlagValues,
  options: { env: Environment; isDaemon: boolean },
): WebSettings | undefined {
  const local = localSettings(given, options);
  const remote = remoteSettings(given);
  if (remote === undefined) return local;
  if (local === undefined)
    throw new UsageError(
      "--web-remote needs the web page: use --daemon, without --no-web or LATTICE_WEB=off",
    );
  return { ...local, remote };
}

function localSettings(
  given: FlagValues,
  { env, isDaemon }: { env: Environment; isDaemon: boolean },
): WebSettings | undefined {
  const flag = given.values.get("web")?.[0];
  const isRefused = given.switches.has("no-web");
  if (flag !== undefined && isRefused) throw new UsageError("use either --web or --no-web, not both");
  if (flag !== undefined) return { port: parsePort(flag, "--web"), isOptional: false };
  if (isRefused || !isDaemon) return undefined;
  const variable = env["LATTICE_WEB"] ?? "";
  if (variable === "off") return undefined;
  if (variable !== "") return { port: parsePort(variable, "LATTICE_WEB"), isOptional: false };
  return { port: WEB_PORT, isOptional: true };
}

function remoteSettings({ values }: FlagValues): RemoteSettings | undefined {
  const [address, certFile, keyFile] = ["web-remote", "web-cert", "web-key"].map(
    (name) => values.get(name)?.[0],
  );
  if ((certFile === undefined) !== (keyFile === undefined))
    throw new UsageError("use --web-cert and --web-key together");
  if (address === undefined) {
    if (certFile !== undefined) throw new UsageError("--web-cert and --web-key need --web-remote");
    return undefined;
  }
  const [, ipv6, name, port] = /^(?:\[([\da-f:.]+)\]:|([\w.-]+):)?(\d+)$/i.exec(address) ?? [];
  if (port === undefined)
    throw new UsageError(`--web-remote: "${address}" is not [HOST:]PORT, such as 8443 or 192.168.1.5:8443`);
  const host = ipv6 ?? name;
  return {
    port: parsePort(port, "--web-remote"),
    ...(host !== undefined && { host }),
    ...(certFile !== undefined && {
      certificate: { certFile: resolve(certFile), keyFile: resolve(keyFile!) },
    }),
  };
}

function parsePort(text: string, where: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  const off = where === "LATTICE_WEB" ? ', or "off"' : "";
  throw new UsageError(`${where}: "${text}" is not a port; use a number from 0 to 65535${off}`);
}
