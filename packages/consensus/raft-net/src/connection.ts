/**
 * A connection opened by either side, which carries packets over a socket. Packets sent in the same turn of
 * the event loop share a write. After some silence it pings the other side, and later it closes.
 */
import type { Socket } from "node:net";
import { LatticeError } from "@lattice/model";
import { PackWriter, type MemberId } from "@lattice/raft";
import { FrameReader, HEADER_BYTES, sealFrame } from "./frame.ts";
import {
  ARRIVING_MS,
  ARRIVING_MS_MAX,
  FRAME_BYTES_MAX,
  PING_AFTER_MS,
  QUEUED_BYTES_MAX,
  SILENT_MS_MAX,
} from "./limits.ts";
import { readPacket, writePacket, type Packet } from "./packet.ts";
import type { PeerTraffic } from "./peer-traffic.ts";

export interface ConnectionOptions {
  /** A packet was dropped because the queue is full. */
  readonly overflowed?: () => void;
  readonly socket: Socket;
  /** The ids for received messages: the other member and this one, as far as known. */
  readonly between: () => { readonly from: MemberId; readonly to: MemberId };
  /** The current limit for received frames. */
  readonly bytesMax: () => number;
  /** Not called for pings and pongs. If it throws, the connection closes. */
  readonly received: (packet: Packet) => void;
  /** Called now and then while a packet takes long to arrive. */
  readonly arriving?: () => void;
  /** Called once. `error` is undefined after a normal end. */
  readonly closed: (error: Error | undefined) => void;
  /** If it is given, each `beat` measures a round trip. */
  readonly roundTrip?: ((durationMs: number) => void) | undefined;
}

export class Connection {
  /** Where bytes are counted, once the other member is known. */
  traffic: PeerTraffic | undefined;
  readonly #options: ConnectionOptions;
  readonly #socket: Socket;
  readonly #out = new PackWriter();
  readonly #in: FrameReader;
  #flushing: NodeJS.Immediate | undefined;
  #heardAtMs = performance.now();
  /** The last call of `received` or `arriving`. */
  #reportedAtMs = this.#heardAtMs;
  /** The last complete packet. Pings come in between, so the next one began soon after it. */
  #receivedAtMs = this.#heardAtMs;
  /** When the ping was sent that measures a round trip, until its pong arrives. */
  #pingedAtMs: number | undefined;
  #isClosed = false;
  #error: Error | undefined;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#socket = options.socket;
    this.#in = new FrameReader(options.bytesMax);
    const { socket } = options;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, PING_AFTER_MS);
    socket.on("data", (piece: Buffer) => this.#read(piece));
    socket.on("error", (error) => (this.#error ??= error));
    socket.on("close", () => this.#close());
  }

  /**
   * Returns false if the packet was dropped, because the connection is closed or its queue is full. Throws
   * `too-large` for packets over the frame limit.
   */
  send(packet: Packet): boolean {
    if (this.#isClosed) return false;
    if (this.#out.length + this.#socket.writableLength > QUEUED_BYTES_MAX) {
      this.#options.overflowed?.();
      return false;
    }
    const out = this.#out;
    const start = out.skip(HEADER_BYTES);
    try {
      writePacket(out, packet);
      if (out.length - start - HEADER_BYTES > FRAME_BYTES_MAX) {
        throw new LatticeError("too-large", `a packet can have at most ${FRAME_BYTES_MAX} bytes`);
      }
    } catch (error) {
      out.truncate(start);
      throw error;
    }
    sealFrame(out.written as Buffer, start);
    this.#flushing ??= setImmediate(() => this.flush());
    return true;
  }

  flush(): void {
    if (this.#flushing === undefined) return;
    clearImmediate(this.#flushing);
    this.#flushing = undefined;
    if (this.#isClosed) return;
    if (this.traffic !== undefined) this.traffic.sentBytes += this.#out.length;
    // Copied, because the socket may keep the buffer.
    this.#socket.write(Buffer.from(this.#out.written));
    this.#out.clear();
  }

  /** Checks for silence. Call it about once a second. */
  beat(nowMs: number): void {
    const silentMs = nowMs - this.#heardAtMs;
    if (silentMs > SILENT_MS_MAX)
      this.destroy(new LatticeError("timeout", "the other member stopped responding"));
    else if (this.#options.roundTrip !== undefined) this.#measure(nowMs);
    else if (silentMs > PING_AFTER_MS) this.send({ kind: "ping" });
  }

  /** Sends what is queued, then closes. */
  end(): void {
    this.flush();
    this.#socket.end();
    // The other side may be gone and never close its half.
    setTimeout(() => this.#socket.destroy(), PING_AFTER_MS).unref();
  }

  destroy(error?: Error): void {
    this.#error ??= error;
    this.#socket.destroy();
    this.#close();
  }

  /** Pongs have no numbers, so only one ping is under way. The other side drops its pong if its queue is full. */
  #measure(nowMs: number): void {
    if (this.#pingedAtMs !== undefined && nowMs - this.#pingedAtMs < SILENT_MS_MAX) return;
    this.#pingedAtMs = this.send({ kind: "ping" }) ? nowMs : undefined;
    this.flush();
  }

  #read(piece: Buffer): void {
    if (this.traffic !== undefined) this.traffic.receivedBytes += piece.length;
    this.#heardAtMs = performance.now();
    try {
      for (const payload of this.#in.read(piece)) {
        this.#receivedAtMs = this.#reportedAtMs = this.#heardAtMs;
        this.#received(readPacket(payload, this.#options.between()));
        if (this.#isClosed) return;
      }
      if (this.#heardAtMs - this.#reportedAtMs < ARRIVING_MS) return;
      if (this.#heardAtMs - this.#receivedAtMs > ARRIVING_MS_MAX) return;
      this.#reportedAtMs = this.#heardAtMs;
      this.#options.arriving?.();
    } catch (error) {
      this.destroy(LatticeError.from(error));
    }
  }

  #received(packet: Packet): void {
    if (packet.kind === "ping") this.send({ kind: "pong" });
    else if (packet.kind !== "pong") this.#options.received(packet);
    else if (this.#pingedAtMs !== undefined) {
      this.#options.roundTrip?.(this.#heardAtMs - this.#pingedAtMs);
      this.#pingedAtMs = undefined;
    }
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearImmediate(this.#flushing);
    this.#flushing = undefined;
    this.#options.closed(this.#error);
  }
}
