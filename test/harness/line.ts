import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";

/** Passes connections on to a port of this machine, unless it is cut. */
export class Line {
  readonly #sockets = new Set<Socket>();
  readonly #server = createServer((socket) => this.#pass(socket));
  readonly #target: number;
  readonly #delayMs: number;
  #isCut = false;

  /** `delayMs` applies to each direction. */
  constructor(target: number, delayMs = 0) {
    this.#delayMs = delayMs;
    this.#target = target;
  }

  /** Returns its address for WebSockets. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `ws://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  setCut(isCut: boolean): void {
    this.#isCut = isCut;
    if (isCut) for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.setCut(true);
    this.#server.close();
  }

  #pass(socket: Socket): void {
    if (this.#isCut) return void socket.destroy();
    const other = connect(this.#target, "127.0.0.1");
    for (const [from, to] of [
      [socket, other],
      [other, socket],
    ] as const) {
      this.#sockets.add(from);
      // "close" follows each error.
      from.on("error", () => undefined).on("close", () => to.destroy());
      if (this.#delayMs === 0) from.pipe(to);
      else from.setNoDelay().on("data", (bytes) => setTimeout(() => to.write(bytes), this.#delayMs));
    }
  }
}
