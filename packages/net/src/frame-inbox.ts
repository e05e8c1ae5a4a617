/**
 * The frames that a channel has received and nobody has read yet.
 *
 * The buffer has no limit of its own. The channel stops receiving when `unreadBytes` is too high, and
 * `onTaken` reports room.
 */
import { LatticeError } from "@lattice/model";

/** Whether the frames are being read: not yet, now, or no longer. */
export type Reader = "none" | "reading" | "left";

export class FrameInbox implements AsyncIterable<Uint8Array> {
  readonly #onTaken: () => void;
  readonly #onReader: (reader: Reader) => void;
  #frames: (Uint8Array | undefined)[] = [];
  #first = 0;
  #unreadBytes = 0;
  #ended = false;
  #reader: Reader = "none";
  /** Pending calls of `next()`, oldest first. */
  #waiting: ((result: IteratorResult<Uint8Array>) => void)[] = [];

  constructor(options: { onTaken: () => void; onReader: (reader: Reader) => void }) {
    this.#onTaken = options.onTaken;
    this.#onReader = options.onReader;
  }

  get unreadBytes(): number {
    return this.#unreadBytes;
  }

  get ended(): boolean {
    return this.#ended;
  }

  get reader(): Reader {
    return this.#reader;
  }

  push(frame: Uint8Array): void {
    if (this.#ended || this.#reader === "left") return;
    const waiting = this.#waiting.shift();
    if (waiting !== undefined) return waiting({ done: false, value: frame });
    this.#frames.push(frame);
    this.#unreadBytes += frame.length;
  }

  /** Frames already here can still be read. */
  end(): void {
    this.#ended = true;
    for (const waiting of this.#waiting.splice(0)) waiting({ done: true, value: undefined });
  }

  /** Ends the inbox and discards unread frames. */
  drop(): void {
    this.#forget();
    this.end();
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    if (this.#reader !== "none") {
      throw new LatticeError("failed-precondition", "the frames of a channel can only be read once");
    }
    this.#become("reading");
    return {
      next: () => this.#next(),
      return: () => {
        if (this.#reader === "reading") this.#become("left");
        this.drop();
        return Promise.resolve({ done: true, value: undefined });
      },
    };
  }

  #next(): Promise<IteratorResult<Uint8Array>> {
    const frame = this.#frames[this.#first];
    if (frame !== undefined) {
      // A slow reader never empties the inbox, so it must not keep what was read until then.
      this.#frames[this.#first++] = undefined;
      if (2 * this.#first >= this.#frames.length) {
        this.#frames = this.#frames.slice(this.#first);
        this.#first = 0;
      }
      this.#unreadBytes -= frame.length;
      this.#onTaken();
      return Promise.resolve({ done: false, value: frame });
    }
    if (this.#ended) return Promise.resolve({ done: true, value: undefined });
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #become(reader: Reader): void {
    this.#reader = reader;
    this.#onReader(reader);
  }

  #forget(): void {
    this.#frames = [];
    this.#first = 0;
    this.#unreadBytes = 0;
  }
}
