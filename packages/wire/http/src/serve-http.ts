/**
 * Serves a node over HTTP on loopback: calls, streams, web page, metrics and health. On request, a second listener
 * serves paired devices over HTTPS.
 *
 * Invariants
 *  1. Only the files of the page, `/healthz` and signing in work without the token or a cookie.
 *  2. Every error is a problem document with a status, without internal details such as stack traces.
 *  3. `close` takes at most `CLOSE_GRACE_MS`, whatever clients and handlers do.
 */
import {
  createServer,
  type IncomingMessage,
  type Server,
  type ServerOptions,
  type ServerResponse,
} from "node:http";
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
import type { Access } from "./access/access.ts";
import { LocalAccess } from "./access/local-access.ts";
import { PairedDevices, type DeviceStorage } from "./access/paired-devices.ts";
import { RemoteListener, type RemoteOptions } from "./access/remote-listener.ts";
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
  /** The command that prints a link, for the form to sign in. */
  readonly linkCommand?: string | undefined;
  /** Keeps browsers signed in across restarts. Default: a restart signs them out. */
  readonly browserStorage?: DeviceStorage | undefined;
  /** Also serves paired devices. Default: only this machine can connect. */
  readonly remote?: RemoteOptions | undefined;
  readonly limits?: Partial<HttpLimits>;
}

export interface HttpServer extends AsyncDisposable {
  readonly port: number;
  /** Such as `http://localhost:8123`. */
  readonly url: string;
  /** Returns a link that opens the page once, within a day. */
  link(): string;
  /** Undefined if only this machine can connect. */
  readonly remote?: Pick<RemoteListener, "addresses" | "fingerprint" | "code"> | undefined;
  /** Ends all calls with `closed`, then closes the connections. Can be called twice. */
  close(): Promise<void>;
}

const NO_STORAGE: DeviceStorage = { load: () => [], save: () => undefined };

/** Starts an HTTP server. Fails with `in-use` if another program uses the port. */
export async function serveHttp(options: ServeHttpOptions): Promise<HttpServer> {
  const limits = { ...HTTP_LIMITS, ...options.limits };
  const calls = new Calls(limits.callsMax);
  const secrets = new Secrets(options.token, () => systemClock.now());
  const serverOptions = serverOptionsOf(limits);
  const front = new Front({ version: "", ...options, limits, calls });
  const handle = (request: IncomingMessage, response: ServerResponse, access: Access): void =>
    void front.handle(request, response, access);
  // The checks need the port, which is known only after listening. Earlier requests wait for it.
  const { promise: whenLocal, resolve } = Promise.withResolvers<Access>();
  const makeServer = (): Server => {
    const server = createServer(serverOptions, (request, response) => {
      void whenLocal.then((access) => handle(request, response, access));
    });
    server.maxConnections = CONNECTIONS_MAX;
    return server;
  };
  let listening: Listening | undefined;
  let remote: RemoteListener | undefined;
  let closed: Promise<void> | undefined;
  const close = (): Promise<void> =>
    (closed ??= shutDown(listening?.servers ?? [], remote, calls).finally(() => front[Symbol.dispose]()));
  try {
    listening = await listenOnLoopback(options.port, makeServer);
    const { port } = listening;
    const { log, wording, linkCommand, browserStorage = NO_STORAGE } = options;
    const browsers = new PairedDevices(browserStorage, () => systemClock.now());
    const url = `http://localhost:${port}`;
    resolve(new LocalAccess({ port, secrets, browsers, wording, linkCommand }));
    log?.("info", "serving HTTP", { url });
    remote = options.remote && (await RemoteListener.open({ ...options.remote, serverOptions, handle, log }));
    const link = (): string => `${url}/?token=${secrets.makeCode()}`;
    return { port, url, link, remote, close, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

function serverOptionsOf({ headArrivesMs }: HttpLimits) {
  return {
    maxHeaderSize: HEADERS_BYTES_MAX,
    headersTimeout: headArrivesMs,
    requestTimeout: REQUEST_ARRIVES_MS,
    keepAliveTimeout: KEEP_ALIVE_MS,
    connectionsCheckingInterval: headArrivesMs,
    noDelay: true,
  } satisfies ServerOptions;
}

async function shutDown(
  local: readonly Server[],
  remote: RemoteListener | undefined,
  calls: Calls,
): Promise<void> {
  const servers = remote === undefined ? local : [...local, remote.server];
  const ended = servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve())));
  calls.close();
  for (const server of servers) server.closeIdleConnections();
  const force = setTimeout(() => {
    for (const server of local) server.closeAllConnections();
    remote?.destroyConnections();
  }, CLOSE_GRACE_MS);
  await Promise.all(ended);
  clearTimeout(force);
}
