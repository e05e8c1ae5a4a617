/**
 * One end of a channel in memory.
 *
 * Sent frames wait in the outbox until a pump, run by the network's scheduler, moves them to the other end's
 * inbox. Each direction has at most one scheduled pump, so frames stay in order.
 */
import { LatticeError, type PubKey } from "@lattice/model";
import type { Channel } from "../channel.ts";
import { FrameInbox } from "../frame-inbox.ts";
import { checkFrameLength } from "../frames.ts";
import { SEND_QUEUE_BYTES_MAX, UNREAD_BYTES_MAX } from "../limits.ts";
import { Room } from "../room.ts";

export type Schedule = (task: () => void) => void;

interface MemoryChannelOptions {
  readonly peer: PubKey;
  readonly protocol: string;
  readonly outbound: boolean;
  readonly schedule: Schedule;
  /** Called once, when both directions have ended. */
  readonly onEnded: (channel: MemoryChannel) => void;
}

export class MemoryChannel implements Channel {
  readonly peer: PubKey;
  readonly protocol: string;
  readonly outbound: boolean;
  readonly #schedule: Schedule;
  readonly #onEnded: (channel: MemoryChannel) => void;
  readonly #inbox = new FrameInbox({
    onTaken: () => this.#other.#pumpSoon(),
    onReader: () => this.#other.#pumpSoon(),
  });
  readonly #room = new Room();
  #other!: MemoryChannel;
  #outbox: Uint8Array[] = [];
  #outboxBytes = 0;
  #pumping = false;
  #closing = false;
  /** All frames and the end of this side have been delivered. */
  #finished = false;
  #broken = false;

  constructor(options: MemoryChannelOptions) {
    this.peer = options.peer;
    this.protocol = options.protocol;
    this.outbound = options.outbound;
    this.#schedule = options.schedule;
    this.#onEnded = options.onEnded;
  }

  static join(a: MemoryChannel, b: MemoryChannel): void {
    a.#other = b;
    b.#other = a;
  }

  get frames(): AsyncIterable<Uint8Array> {
    return this.#inbox;
  }

  get closed(): boolean {
    return this.#closing || this.#broken;
  }

  async send(frame: Uint8Array): Promise<void> {
    checkFrameLength(frame);
    if (this.closed) throw new LatticeError("closed", "the channel is closed");
    this.#outbox.push(new Uint8Array(frame));
    this.#outboxBytes += frame.length;
    this.#pumpSoon();
    while (this.#outboxBytes >= SEND_QUEUE_BYTES_MAX) {
      await this.#room.wait();
      if (this.#broken) throw new LatticeError("closed", "the connection was lost before the frame was sent");
    }
  }

  async close(): Promise<void> {
    this.#closing = true;
    this.#other.#pumpSoon();
    this.#pumpSoon();
    while (!this.#finished && !this.#broken) await this.#room.wait();
  }

  abort(): void {
    this.#inbox.drop();
    if (this.#ended()) return;
    this.break();
    this.#schedule(() => this.#other.break());
  }

  break(): void {
    if (!this.#ended()) this.#inbox.drop();
    this.#lose();
  }

  /** Closes both ends after delivering the queued frames. */
  shutDown(): void {
    if (this.#ended()) return;
    this.#closing = true;
    for (const frame of this.#outbox.splice(0)) this.#other.#inbox.push(frame);
    this.#outboxBytes = 0;
    this.break();
    this.#other.#lose();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Frames that are in the inbox can still be read. */
  #lose(): void {
    if (this.#ended()) return;
    this.#broken = true;
    this.#outbox = [];
    this.#outboxBytes = 0;
    this.#inbox.end();
    this.#room.changed();
    this.#onEnded(this);
  }

  #ended(): boolean {
    return this.#broken || (this.#finished && this.#other.#finished);
  }

  #pumpSoon(): void {
    if (this.#pumping || this.#finished || this.#broken) return;
    this.#pumping = true;
    this.#schedule(() => {
      this.#pumping = false;
      this.#pump();
    });
  }

  #pump(): void {
    if (this.#finished || this.#broken) return;
    while (this.#outbox.length > 0 && this.#other.#takes()) {
      const frame = this.#outbox.shift()!;
      this.#outboxBytes -= frame.length;
      this.#other.#inbox.push(frame);
    }
    if (this.#closing && this.#outbox.length === 0) this.#finish();
    this.#room.changed();
  }

  #finish(): void {
    this.#finished = true;
    this.#other.#inbox.end();
    if (!this.#ended()) return;
    this.#onEnded(this);
    this.#other.#onEnded(this.#other);
  }

  /** After its reader has left, an open channel receives nothing, and a closed one discards everything. */
  #takes(): boolean {
    if (this.#inbox.reader === "left") return this.closed;
    return this.#inbox.unreadBytes < UNREAD_BYTES_MAX;
  }
}
