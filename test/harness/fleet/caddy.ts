import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runCaddy } from "../caddy.ts";
import { freePort } from "../free-port.ts";

const CADDYFILE = join(import.meta.dirname, "../../../deploy/keeper/Caddyfile");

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
  const host = `127.0.0.1:${await freePort()}`;
  const sites = readFileSync(CADDYFILE, "utf8")
    .replace(/(k\d:7421 )+/, `${upstreams.join(" ")} `)
    .replace("health_port 9100", `health_port ${healthPort}`);
  const url = `wss://${host}/sync`;
  return {
    url,
    ...(await runCaddy({ directory, sites, urls: [url], env: { KEEPER_NAME: `https://${host}` } })),
  };
}
