/** A channel on a stream of HTTP/2, with bounded queues in both directions. */
import type { Http2Stream } from "node:http2";
import { LatticeError, type PubKey } from "@lattice/model";
import {
  encodeFrame,
  FrameDecoder,
  FrameInbox,
  Room,
  SEND_QUEUE_BYTES_MAX,
  UNREAD_BYTES_MAX,
  type Channel,
} from "@lattice/net";
import { LINGER_MS } from "../limits.ts";

export class StreamLink implements Channel {
  readonly peer: PubKey;
  readonly protocol = "link";
  readonly outbound: boolean;
  readonly frames: FrameInbox;
  readonly #stream: Http2Stream;
  readonly #room = new Room();

  constructor(stream: Http2Stream, { peer, outbound }: Pick<Channel, "peer" | "outbound">) {
    const decoder = new FrameDecoder();
    this.peer = peer;
    this.outbound = outbound;
    this.#stream = stream;
    this.frames = new FrameInbox({ onTaken: () => this.#steer(), onReader: () => this.#steer() });
    stream.on("data", (chunk: Buffer) => {
      decoder.push(chunk);
      for (let frame; (frame = decoder.next());) this.frames.push(frame);
      if (decoder.violation === undefined) this.#steer();
      else this.abort();
    });
    for (const event of ["drain", "finish", "close"]) stream.on(event, () => this.#room.changed());
    for (const event of ["end", "error", "close"]) stream.on(event, () => this.frames.end());
    stream.on("aborted", () => stream.destroy());
  }

  get closed(): boolean {
    return this.#stream.writableEnded || this.#stream.destroyed;
  }

  async send(frame: Uint8Array): Promise<void> {
    const stream = this.#stream;
    const bytes = encodeFrame(frame);
    if (this.closed) throw new LatticeError("closed", "the channel is closed");
    stream.write(bytes);
    while (stream.writableLength >= SEND_QUEUE_BYTES_MAX && !stream.destroyed) await this.#room.wait();
    if (stream.destroyed && !stream.writableFinished)
      throw new LatticeError("closed", "the connection was lost");
  }

  async close(): Promise<void> {
    const stream = this.#stream;
    if (!this.closed) this.#endAndLinger();
    while (!stream.writableFinished && !stream.destroyed) await this.#room.wait();
  }

  abort(): void {
    this.frames.drop();
    this.#stream.destroy(new Error("the channel was aborted"));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** The client behind the link may never read the rest, or never close its side. */
  #endAndLinger(): void {
    const isAwaited = (): boolean => this.#stream.writableFinished && this.frames.reader === "reading";
    const timer = setInterval(() => isAwaited() || this.abort(), 3 * LINGER_MS).unref();
    this.#stream.once("close", () => clearInterval(timer)).end();
  }

  #steer(): void {
    if (this.frames.reader !== "left" && this.frames.unreadBytes >= UNREAD_BYTES_MAX) this.#stream.pause();
    else this.#stream.resume();
  }
}
