/** The gRPC server on our own HTTP/2 implementation, the faster of the two. */
import type { Socket } from "node:net";
import { foregroundTimers, waitAtMost } from "@lattice/model/internal/waiting";
import { Acceptor } from "../acceptor.ts";
import { ByteBudget } from "../capacity/byte-budget.ts";
import type { GrpcFront, GrpcFrontOptions, Method } from "../front.ts";
import { FrontLimits } from "../capacity/front-limits.ts";
import { CLOSING } from "../grpc-call.ts";
import { CLOSE_GRACE_MS_DEFAULT, CUT_MS, FRONT_BYTES_MAX, REQUEST_BYTES_MAX_DEFAULT } from "../limits.ts";
import { Peer } from "../peer.ts";
import { plainMethodOf } from "../plain/plain-method.ts";
import { Flushes } from "./flushes.ts";
import { FrameWriter } from "./frame-writer.ts";
import { SWEEP_MS } from "./limits.ts";
import { SocketConnection } from "./socket-connection.ts";

/** Rejects with `in-use` if the port is taken. */
export async function openFront(options: GrpcFrontOptions): Promise<GrpcFront> {
  const front = new Front(options);
  await front.open();
  return front;
}

class Front implements GrpcFront {
  readonly #options: GrpcFrontOptions;
  readonly #acceptor: Acceptor;
  readonly #limits: FrontLimits;
  readonly #writer = new FrameWriter();
  readonly #budget = new ByteBudget({ bytesMax: FRONT_BYTES_MAX });
  readonly #connections = new Set<SocketConnection>();
  readonly #plain: Method | undefined;
  readonly #flushes = new Flushes<SocketConnection>((connection) => connection.flush(this.#writer));
  #sweep: NodeJS.Timeout | undefined;
  #port = 0;
  #allGone: PromiseWithResolvers<void> | undefined;
  #closed: Promise<void> | undefined;

  constructor(options: GrpcFrontOptions) {
    this.#options = options;
    this.#plain = plainMethodOf(options);
    const limits = (this.#limits = options.limits ?? new FrontLimits());
    const acceptHttp2 = (socket: Socket): void => this.#accept(socket);
    this.#acceptor = new Acceptor({ ...options, limits, budget: this.#budget, acceptHttp2 });
  }

  get port(): number {
    return this.#port;
  }

  async open(): Promise<void> {
    this.#port = await this.#acceptor.listen();
    this.#sweep = setInterval(() => this.#poll(), SWEEP_MS);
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
    const stopped = this.#acceptor.stop();
    for (const connection of this.#connections) connection.leave();
    await waitAtMost(
      foregroundTimers,
      graceMs,
      Promise.all([this.#whenAllGone(), this.#acceptor.http1?.leave()]),
    );
    for (const connection of this.#connections) connection.cut(CLOSING);
    await waitAtMost(foregroundTimers, CUT_MS, this.#whenAllGone());
    this.#acceptor.destroyAll();
    await stopped;
    clearInterval(this.#sweep);
  }

  #whenAllGone(): Promise<void> {
    if (this.#connections.size === 0) return Promise.resolve();
    this.#allGone ??= Promise.withResolvers();
    return this.#allGone.promise;
  }

  #accept(socket: Socket): void {
    if (this.#closed || !this.#limits.connections.take(socket, () => connection.callCount === 0)) {
      socket.destroy();
      return;
    }
    const { methods, requestBytesMax = REQUEST_BYTES_MAX_DEFAULT } = this.#options;
    const connection: SocketConnection = new SocketConnection(socket, {
      methods,
      plain: this.#plain,
      requestBytesMax,
      peer: new Peer(socket),
      budget: this.#budget,
      limits: this.#limits,
      now: () => performance.now(),
      schedule: (of) => this.#flushes.schedule(of),
    });
    socket.on("close", () => this.#forget(connection));
    this.#connections.add(connection);
    // It was paused if its first bytes were inspected.
    socket.resume();
  }

  #forget(connection: SocketConnection): void {
    this.#connections.delete(connection);
    if (this.#connections.size === 0) this.#allGone?.resolve();
  }

  #poll(): void {
    for (const connection of this.#connections) connection.poll();
  }
}
