import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { ServerProcess } from "../engines/server-process.ts";
import { freePort } from "../free-port.ts";

const CADDYFILE = join(import.meta.dirname, "../../../deploy/keeper/Caddyfile");
const HOST = "127.0.0.1";
const OPTIONS = [
  "admin off",
  "local_certs",
  "skip_install_trust",
  "auto_https disable_redirects",
  `default_bind ${HOST}`,
];

/** All that a device needs to reach a keeper. */
export interface Entrance {
  readonly url: string;
  /** The file with the certificate of Caddy's authority. */
  readonly authority: string;
}

interface CaddyOptions {
  readonly directory: string;
  readonly upstreams: readonly string[];
  readonly healthPort: number;
}

/** Runs the Caddyfile of `deploy` on the loopback. */
export async function startCaddy({
  directory,
  upstreams,
  healthPort,
}: CaddyOptions): Promise<Entrance & AsyncDisposable> {
  const [file, port] = [join(directory, "Caddyfile"), await freePort()];
  const site = readFileSync(CADDYFILE, "utf8")
    .replace(/(k\d:7421 )+/, `${upstreams.join(" ")} `)
    .replace("health_port 9100", `health_port ${healthPort}`);
  writeFileSync(file, ["{", ...OPTIONS, "}", site].join("\n"));
  const env = {
    PATH: process.env["PATH"],
    HOME: directory,
    XDG_DATA_HOME: directory,
    KEEPER_NAME: `https://${HOST}:${port}`,
  };
  const caddy = new ServerProcess(["caddy", "run", "--config", file], { env });
  const authority = join(directory, "caddy/pki/authorities/local/root.crt");
  // Caddy makes the certificate after it has begun to listen.
  await caddy.until(async () => {
    const socket = connect({ host: HOST, port, ca: readFileSync(authority) });
    await once(socket, "secureConnect");
    return socket.destroy().destroyed;
  });
  return { url: `wss://${HOST}:${port}/sync`, authority, [Symbol.asyncDispose]: () => caddy.stop() };
}
