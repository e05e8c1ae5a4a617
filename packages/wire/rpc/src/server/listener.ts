/** Listens on a socket for a server that need not be loaded yet. Clients that connect meanwhile wait for it. */
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { LatticeError } from "@lattice/model";
import { CLOSE_GRACE_MS } from "../limits.ts";

export interface LoadedServer {
  accept(socket: Socket): void;
  /** Ends each connection once its calls have ended. */
  drain(): void;
  destroy(): void;
}

export class Listener {
  readonly #start: () => Promise<LoadedServer>;
  readonly #listener = createServer((socket) => void this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  #server: Promise<LoadedServer> | undefined;

  constructor(start: () => Promise<LoadedServer>) {
    this.#start = start;
  }

  load(): Promise<LoadedServer> {
    return (this.#server ??= this.#start());
  }

  async listen(path: string): Promise<void> {
    await once(this.#listener.listen({ path, exclusive: true }), "listening").catch((cause: unknown) => {
      throw new LatticeError("internal", `cannot listen on ${path}`, { cause });
    });
    // A connection that cannot be accepted is tried again by its client.
    this.#listener.on("error", () => undefined);
  }

  /** Gives the connections `CLOSE_GRACE_MS` to end normally. */
  async close(): Promise<void> {
    const ended = new Promise((resolve) => this.#listener.close(resolve));
    const { promise: late, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, CLOSE_GRACE_MS);
    // A server that has failed to load has nothing to close.
    const server = await this.#server?.catch(() => undefined);
    server?.drain();
    await Promise.race([ended, late]);
    clearTimeout(timer);
    server?.destroy();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #accept(socket: Socket): Promise<void> {
    this.#sockets.add(socket);
    socket.once("close", () => this.#sockets.delete(socket));
    // Each error is followed by `close`.
    socket.on("error", () => undefined);
    // If the server fails to load, the client sees that its connection ends.
    const server = await this.load().catch(() => undefined);
    if (server === undefined || socket.destroyed || !this.#listener.listening) socket.destroy();
    else server.accept(socket);
  }
}
