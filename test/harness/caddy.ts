import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { connect } from "node:tls";
import { ServerProcess } from "./engines/server-process.ts";

const HOST = "127.0.0.1";
const OPTIONS = [
  "admin off",
  "local_certs",
  "skip_install_trust",
  "auto_https disable_redirects",
  `default_bind ${HOST}`,
];

interface CaddyOptions {
  readonly directory: string;
  /** A Caddyfile without global options. */
  readonly sites: string;
  /** The start waits until these have their certificates. */
  readonly urls: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

export interface Caddy extends AsyncDisposable {
  /** The file with the certificate of Caddy's authority. */
  readonly authority: string;
}

/** Runs Caddy on the loopback, where it signs its own certificates. */
export async function runCaddy({ directory, sites, urls, env }: CaddyOptions): Promise<Caddy> {
  const file = join(directory, "Caddyfile");
  writeFileSync(file, ["{", ...OPTIONS, "}", sites].join("\n"));
  const caddy = new ServerProcess(["caddy", "run", "--config", file], {
    env: { PATH: process.env["PATH"], HOME: directory, XDG_DATA_HOME: directory, ...env },
  });
  const authority = join(directory, "caddy/pki/authorities/local/root.crt");
  // Caddy makes the certificates after it has begun to listen.
  for (const { hostname, port } of urls.map((url) => new URL(url)))
    await caddy.until(async () => {
      const servername = isIP(hostname) === 0 ? hostname : "";
      const socket = connect({ host: HOST, port: Number(port), servername, ca: readFileSync(authority) });
      await once(socket, "secureConnect");
      return socket.destroy().destroyed;
    });
  return { authority, [Symbol.asyncDispose]: () => caddy.stop() };
}
