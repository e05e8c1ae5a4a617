/** Builds the starter with `@lattice/app` as it is published, and serves it as a distant host would. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { globSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";

export const ROUND_TRIP_MS = 150;

const TYPES: Readonly<Record<string, string>> = {
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};

export interface Load {
  /** A request belongs to the round after the latest one that had an answer when it arrived. */
  readonly roundCount: number;
  readonly paths: readonly string[];
  /** Gzipped. */
  readonly bytes: number;
}

export interface StarterSite extends Disposable {
  readonly url: string;
  /** Returns what was requested since the last visit began. */
  load(): Load;
}

/** Returns the folder of the site. The checkout must be built. */
export async function buildStarter(checkout: string, folder: string): Promise<string> {
  const outDir = join(folder, "site");
  const library = join(folder, "library");
  const program = join(import.meta.dirname, "build-starter.program.ts");
  await promisify(execFile)(process.execPath, [program, checkout, library, outDir]);
  return outDir;
}

/** The service worker copies the whole build in the background, and its requests count too. All answers share `bytesPerS`. */
export async function serveStarter(
  folder: string,
  keeper: string,
  { hasServiceWorker = false, bytesPerS = Infinity } = {},
): Promise<StarterSite> {
  const files = new Map(
    globSync("**/*.*", { cwd: folder }).map((path) => [
      `/${path}`,
      gzipSync(readFileSync(join(folder, path))),
    ]),
  );
  let load = { roundCount: 0, paths: [] as string[], bytes: 0 };
  let answeredRound = 0;
  let busyUntilMs = 0;
  const server = createServer(({ url = "", headers }, response) => {
    if (url === "/service-worker.js" && !hasServiceWorker) return void response.writeHead(404).end();
    const body = headers["if-none-match"] ? undefined : (files.get(url) ?? files.get("/index.html"));
    if (url === "/") {
      load = { roundCount: 0, paths: [], bytes: 0 };
      answeredRound = 0;
    }
    // The browser fetches these when it is idle, and the page does not wait for them.
    const round = /^\/(icon|manifest)\./.test(url) ? 0 : answeredRound + 1;
    load = {
      roundCount: Math.max(load.roundCount, round),
      paths: [...load.paths, url],
      bytes: load.bytes + (body?.length ?? 0),
    };
    const nowMs = performance.now();
    busyUntilMs = Math.max(busyUntilMs, nowMs + ROUND_TRIP_MS) + (1000 * (body?.length ?? 0)) / bytesPerS;
    setTimeout(() => {
      answeredRound = Math.max(answeredRound, round);
      response
        .writeHead(body ? 200 : 304, {
          "content-type": TYPES[extname(url)] ?? "text/html",
          "content-encoding": "gzip",
          "cache-control": "max-age=3600",
          // The keeper has other addresses too, which have no delay.
          "content-security-policy": `connect-src 'self' ${keeper}`,
          etag: '"1"',
        })
        .end(body);
    }, busyUntilMs - nowMs);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://localhost:${(server.address() as AddressInfo).port}/`,
    load: () => load,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
