import type { Duplex } from "node:stream";
import type { MultiaddrConnection } from "@libp2p/interface";
import { AbstractMultiaddrConnection, type SendResult } from "@libp2p/utils";
import { WEBSOCKET_MESSAGE_BYTES_MAX } from "../limits.ts";

/** A stream of Node, for libp2p. */
export class SocketConnection extends AbstractMultiaddrConnection {
  readonly #socket: Duplex;

  constructor(socket: Duplex, init: Pick<MultiaddrConnection, "direction" | "remoteAddr" | "log">) {
    super({ ...init, maxMessageSize: WEBSOCKET_MESSAGE_BYTES_MAX });
    this.#socket = socket;
    socket.on("data", (chunk: Buffer) => this.onData(chunk));
    socket.on("drain", () => this.safeDispatchEvent("drain"));
    socket.on("close", () => this.abort(new Error("the socket was closed")));
    socket.resume();
  }

  sendData(data: Parameters<AbstractMultiaddrConnection["sendData"]>[0]): SendResult {
    return { sentBytes: data.byteLength, canSendMore: this.#socket.write(data.subarray()) };
  }

  sendClose(): Promise<void> {
    this.#socket.end(() => this.#socket.destroy());
    return Promise.resolve();
  }

  sendReset(): void {
    this.#socket.destroy();
  }

  sendPause(): void {
    this.#socket.pause();
  }

  sendResume(): void {
    this.#socket.resume();
  }
}
