/** The gRPC server on our own HTTP/2 implementation, the faster of the two. */
import { createServer, type Server, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { ByteBudget } from "../byte-budget.ts";
import type { GrpcFront, GrpcFrontOptions, Method } from "../call.ts";
import { CLOSING } from "../grpc-call.ts";
import { CLOSE_GRACE_MS_DEFAULT, CUT_MS, FRONT_BYTES_MAX, REQUEST_BYTES_MAX_DEFAULT } from "../limits.ts";
import { listen } from "../listen.ts";
import { OpenSockets } from "../open-sockets.ts";
import { Peer } from "../peer.ts";
import { Http1Connections } from "../plain/http1-connections.ts";
import { HTTP1_CONNECTION_COUNT_MAX } from "../plain/limits.ts";
import { plainMethodOf } from "../plain/plain-method.ts";
import { nodeTlsOptions } from "../tls-options.ts";
import { createTlsServer } from "../tls-server.ts";
import { within } from "../within.ts";
import { Flushes } from "./flushes.ts";
import { FrameWriter } from "./frame-writer.ts";
import { CONNECTION_COUNT_MAX, HANDSHAKE_COUNT_MAX, HELLO_TIMEOUT_MS, SWEEP_MS } from "./limits.ts";
import { SocketConnection } from "./socket-connection.ts";

/** Rejects with `in-use` if the port is taken. */
export async function openFront(options: GrpcFrontOptions): Promise<GrpcFront> {
  const front = new Front(options);
  await front.open();
  return front;
}

class Front implements GrpcFront {
  readonly #options: GrpcFrontOptions;
  readonly #server: Server;
  readonly #writer = new FrameWriter();
  readonly #budget = new ByteBudget({ bytesMax: FRONT_BYTES_MAX });
  readonly #sockets: OpenSockets;
  readonly #connections = new Set<SocketConnection>();
  readonly #plain: Method | undefined;
  readonly #http1: Http1Connections | undefined;
  readonly #flushes = new Flushes<SocketConnection>((connection) => connection.flush(this.#writer));
  #sweep: NodeJS.Timeout | undefined;
  #port = 0;
  #allGone: PromiseWithResolvers<void> | undefined;
  #closed: Promise<void> | undefined;

  constructor(options: GrpcFrontOptions) {
    this.#options = options;
    const { http: handle } = options;
    this.#plain = plainMethodOf(options);
    this.#http1 =
      handle &&
      new Http1Connections({ handle, budget: this.#budget, acceptHttp2: (socket) => this.#accept(socket) });
    this.#server = this.#createServer();
    this.#server.maxConnections =
      CONNECTION_COUNT_MAX + HANDSHAKE_COUNT_MAX + (handle ? HTTP1_CONNECTION_COUNT_MAX : 0);
    this.#sockets = new OpenSockets(this.#server);
  }

  get port(): number {
    return this.#port;
  }

  async open(): Promise<void> {
    this.#port = await listen(this.#server, this.#options);
    this.#sweep = setInterval(() => this.#look(), SWEEP_MS);
    this.#sweep.unref();
  }

  close({ graceMs = CLOSE_GRACE_MS_DEFAULT }: { readonly graceMs?: number } = {}): Promise<void> {
    this.#closed ??= this.#close(graceMs);
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(graceMs: number): Promise<void> {
    const stopped = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const connection of this.#connections) connection.leave();
    await within(graceMs, Promise.all([this.#whenAllGone(), this.#http1?.leave()]));
    for (const connection of this.#connections) connection.cut(CLOSING);
    await within(CUT_MS, this.#whenAllGone());
    this.#sockets.destroyAll();
    await stopped;
    clearInterval(this.#sweep);
  }

  #whenAllGone(): Promise<void> {
    if (this.#connections.size === 0) return Promise.resolve();
    this.#allGone ??= Promise.withResolvers();
    return this.#allGone.promise;
  }

  #createServer(): Server {
    const { tls } = this.#options;
    const http1 = this.#http1;
    if (tls === undefined)
      return createServer((socket) => (http1 ? http1.accept(socket) : this.#accept(socket)));
    const options = { ...nodeTlsOptions(tls, http1 !== undefined), handshakeTimeout: HELLO_TIMEOUT_MS };
    const server = createTlsServer(tls, options, (socket) =>
      http1 ? http1.accept(socket) : this.#acceptTls(socket),
    );
    // The handshake failed, and the socket is already closed.
    server.on("tlsClientError", () => {});
    return server;
  }

  #acceptTls(socket: TLSSocket): void {
    // RFC 9113 §3.2: with TLS, clients select HTTP/2 by ALPN.
    if (socket.alpnProtocol === "h2") this.#accept(socket);
    else socket.destroy();
  }

  #accept(socket: Socket): void {
    if (this.#closed || !this.#hasPlace()) {
      socket.destroy();
      return;
    }
    const { methods, requestBytesMax = REQUEST_BYTES_MAX_DEFAULT } = this.#options;
    const connection = new SocketConnection(socket, {
      methods,
      plain: this.#plain,
      requestBytesMax,
      peer: new Peer(socket),
      budget: this.#budget,
      now: () => performance.now(),
      schedule: (of) => this.#flushes.schedule(of),
    });
    socket.on("close", () => this.#forget(connection));
    this.#connections.add(connection);
    // It was paused if its first bytes were inspected.
    socket.resume();
  }

  /**
   * If there are too many connections, closes the oldest one without calls. Returns false if there is none.
   */
  #hasPlace(): boolean {
    if (this.#connections.size < CONNECTION_COUNT_MAX) return true;
    for (const connection of this.#connections) {
      if (connection.callCount > 0) continue;
      connection.destroy();
      return true;
    }
    return false;
  }

  #forget(connection: SocketConnection): void {
    this.#connections.delete(connection);
    if (this.#connections.size === 0) this.#allGone?.resolve();
  }

  #look(): void {
    for (const connection of this.#connections) connection.look();
  }
}
