import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** A `silent` cable delivers everything late, as TCP does after lost packets. A `refusing` one resets all connections. */
export type CableState = "whole" | "silent" | "refusing";

/** A TCP proxy that can fail as a network does, and move to another server. */
export class Cable {
  target: Endpoint;
  carriedBytes = 0;
  readonly #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  readonly #held: (() => unknown)[] = [];
  #state: CableState = "whole";

  static async open({ from, to }: Record<"from" | "to", Endpoint>): Promise<Cable> {
    const cable = new Cable(to);
    await once(cable.#server.listen(from), "listening");
    return cable;
  }

  private constructor(target: Endpoint) {
    this.target = target;
  }

  set(state: CableState): void {
    this.#state = state;
    if (state === "refusing") for (const socket of this.#sockets) socket.destroy();
    if (state !== "silent") for (const deliver of this.#held.splice(0)) deliver();
  }

  [Symbol.dispose](): void {
    this.set("refusing");
    this.#server.close();
  }

  #accept(socket: Socket): void {
    if (this.#state === "refusing") return void socket.resetAndDestroy();
    const other = connect({ ...this.target, noDelay: true });
    this.#carry({ from: socket, to: other });
    this.#carry({ from: other, to: socket });
  }

  #carry({ from, to }: Record<"from" | "to", Socket>): void {
    const pass = (deliver: () => unknown): unknown =>
      this.#state === "silent" ? this.#held.push(deliver) : deliver();
    this.#sockets.add(from);
    // "close" follows each error.
    from.on("error", () => undefined);
    from.on("data", (bytes) => {
      this.carriedBytes += bytes.length;
      pass(() => to.write(bytes));
    });
    from.on("close", () => {
      this.#sockets.delete(from);
      pass(() => to.destroySoon());
    });
  }
}
