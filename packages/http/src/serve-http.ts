/**
 * Serves a node over HTTP on loopback: calls, streams, web page, metrics and health.
 *
 * Invariants
 *  1. Only the files of the page, `/healthz` and login links work without the token or cookie.
 *  2. Every error is a problem document with a status, without internal details such as stack traces.
 *  3. `close` takes at most `CLOSE_GRACE_MS`, whatever clients and handlers do.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Health, LatticeHandlers, Tracing } from "@lattice/rpc";
import { systemClock, type Log, type Wording } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { Calls } from "./calls.ts";
import { Front } from "./front.ts";
import {
  CLOSE_GRACE_MS,
  CONNECTIONS_MAX,
  HEADERS_BYTES_MAX,
  HTTP_LIMITS,
  KEEP_ALIVE_MS,
  REQUEST_ARRIVES_MS,
  type HttpLimits,
} from "./limits.ts";
import { listenOnLoopback, type Listening } from "./listen.ts";
import type { Metric } from "./metrics/metric.ts";
import { Secrets } from "./access/secrets.ts";

export interface ServeHttpOptions {
  /** With 0, the system chooses a port. */
  readonly port: number;
  /** Gives full access to the node. */
  readonly token: string;
  readonly handlers: LatticeHandlers;
  /** Store types whose methods are served. */
  readonly types: readonly StoreType[];
  /** Version of the node, shown in the API description. */
  readonly version?: string;
  /** State of the gRPC health service. Default: serving. */
  readonly health?: Health;
  /**
   * Problems of the node for `/healthz`, one line each. Anyone on this machine can read them, so they must
   * not reveal names.
   */
  readonly problems?: () => readonly string[];
  /** Metrics of the node. Those of HTTP and the process are added. */
  readonly metrics?: () => Iterable<Metric>;
  /** Health checks and metrics wait for what it returns. */
  readonly whenStarted?: () => Promise<void> | undefined;
  /** Directory of the built web page. */
  readonly pageDirectory?: string | undefined;
  readonly tracing?: Tracing | undefined;
  readonly log?: Log | undefined;
  /** The words that tell the operator how to sign in. Default: neutral words. */
  readonly wording?: Wording | undefined;
  readonly limits?: Partial<HttpLimits>;
}

export interface HttpServer extends AsyncDisposable {
  readonly port: number;
  /** Such as `http://localhost:8123`. */
  readonly url: string;
  /** Returns a link that opens the page once, within a day. */
  link(): string;
  /** Ends all calls with `closed`, then closes the connections. Can be called twice. */
  close(): Promise<void>;
}

/** Starts an HTTP server. Fails with `in-use` if another program uses the port. */
export async function serveHttp(options: ServeHttpOptions): Promise<HttpServer> {
  const limits = { ...HTTP_LIMITS, ...options.limits };
  const calls = new Calls(limits.callsMax);
  const secrets = new Secrets(options.token, () => systemClock.now());
  // The handler needs the port, which is known only after listening. Earlier requests wait for it.
  const { promise: whenFront, resolve } = Promise.withResolvers<Front>();
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> =>
    (await whenFront).handle(request, response);
  const listening = await listenOnLoopback(options.port, () =>
    makeServer((request, response) => void handle(request, response), limits),
  );
  const { port } = listening;
  const front = new Front({ version: "", ...options, limits, calls, secrets, port });
  resolve(front);
  options.log?.("info", "serving HTTP", { url: `http://localhost:${port}` });
  return serverOf({ listening, calls, secrets, front });
}

function makeServer(
  handle: (request: IncomingMessage, response: ServerResponse) => void,
  { headArrivesMs }: HttpLimits,
): Server {
  const server = createServer(
    {
      maxHeaderSize: HEADERS_BYTES_MAX,
      headersTimeout: headArrivesMs,
      requestTimeout: REQUEST_ARRIVES_MS,
      keepAliveTimeout: KEEP_ALIVE_MS,
      connectionsCheckingInterval: headArrivesMs,
      noDelay: true,
    },
    handle,
  );
  server.maxConnections = CONNECTIONS_MAX;
  return server;
}

function serverOf(parts: {
  readonly listening: Listening;
  readonly calls: Calls;
  readonly secrets: Secrets;
  readonly front: Front;
}): HttpServer {
  const { listening, calls, secrets, front } = parts;
  const { port, servers } = listening;
  const url = `http://localhost:${port}`;
  let closed: Promise<void> | undefined;
  const close = (): Promise<void> =>
    (closed ??= shutDown(servers, calls).finally(() => front[Symbol.dispose]()));
  return {
    port,
    url,
    link: () => `${url}/?token=${secrets.makeCode()}`,
    close,
    [Symbol.asyncDispose]: close,
  };
}

async function shutDown(servers: readonly Server[], calls: Calls): Promise<void> {
  const ended = servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve())));
  calls.close();
  for (const server of servers) server.closeIdleConnections();
  const force = setTimeout(() => servers.forEach((server) => server.closeAllConnections()), CLOSE_GRACE_MS);
  await Promise.all(ended);
  clearTimeout(force);
}
