/** Parses the address at which a member serves clients. */
import { LatticeError } from "@lattice/model";

export interface Endpoint {
  /** With a slash in it, this is the path of a Unix socket, and the port is 0. */
  readonly host: string;
  readonly port: number;
  /** Undefined if the address has no scheme. */
  readonly isTls: boolean | undefined;
}

const CLIENT_PORT_DEFAULT = 2379;

/**
 * Accepts `HOST`, `HOST:PORT` and `[IPV6]:PORT`, each with or without `http://` or `https://`, and
 * `unix://PATH` or `unixs://PATH`. Throws `invalid-argument`.
 */
export function parseEndpoint(text: string): Endpoint {
  const [, unix, path] = /^(unixs?):(?:\/\/|(?!\/\/|\d+$))(.+)$/.exec(text) ?? [];
  if (path !== undefined)
    return { host: path.includes("/") ? path : `./${path}`, port: 0, isTls: unix === "unixs" };
  const match = /^(?:(https?):\/\/)?(?:\[([0-9a-fA-F:.]+)\]|([^\s:/[\]@]+))(?::(\d{1,5}))?\/?$/.exec(text);
  const port = Number(match?.[4] ?? CLIENT_PORT_DEFAULT);
  if (match === null || port < 1 || port > 65_535) {
    throw new LatticeError(
      "invalid-argument",
      `"${text}" is not an endpoint; write HOST:PORT, http://HOST:PORT or https://HOST:PORT`,
    );
  }
  const scheme = match[1];
  return {
    host: (match[2] ?? match[3])!,
    port,
    isTls: scheme === undefined ? undefined : scheme === "https",
  };
}

export function endpointText({ host, port }: Endpoint): string {
  if (host.includes("/")) return host.startsWith("/") ? `unix://${host}` : `unix:${host}`;
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
