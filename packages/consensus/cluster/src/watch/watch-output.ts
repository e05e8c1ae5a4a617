/**
 * The messages of a watch stream on their way to its client. It is *full* if the client is too slow, and while a long
 * response is sent. Other messages wait for the end of that.
 */
import { wholeAnswer, type AnswerParts, type StreamCall } from "@lattice/grpc-front";

/** The call to which responses are written. */
export type WatchSink = Pick<StreamCall, "send" | "sendLong" | "drained">;

export interface WatchOutputOptions {
  readonly sink: WatchSink;
  /** Bytes that may be queued for the client before it is full. */
  readonly queuedBytesMax: number;
  /** Called when it is no longer full, and at other times. */
  readonly onRoom: () => void;
}

export class WatchOutput {
  readonly #options: WatchOutputOptions;
  #isClosed = false;
  #draining: Promise<void> | undefined;
  #queuedBytes = 0;
  #long: { readonly done: Promise<void>; readonly waiting: Uint8Array[] } | undefined;

  constructor(options: WatchOutputOptions) {
    this.#options = options;
  }

  get isFull(): boolean {
    return this.#long !== undefined || this.#queuedBytes > this.#options.queuedBytesMax;
  }

  async drained(): Promise<void> {
    await this.#long?.done;
    await this.#draining;
  }

  send(message: Uint8Array): void {
    if (this.#isClosed) return;
    if (this.#long !== undefined) {
      this.#long.waiting.push(message);
      return;
    }
    const { sink, onRoom } = this.#options;
    if (sink.send(message) && this.#draining === undefined) return;
    this.#queuedBytes += message.length;
    this.#draining ??= sink.drained().then(() => {
      this.#draining = undefined;
      this.#queuedBytes = 0;
      if (!this.isFull) onRoom();
    });
  }

  /** Sends the messages with nothing between them. Only one call may run at a time. If it rejects, it is closed. */
  async sendLong(messages: Iterable<AnswerParts> | AsyncIterable<AnswerParts>): Promise<void> {
    const { sink, onRoom } = this.#options;
    const done = Promise.withResolvers<void>();
    const waiting: Uint8Array[] = [];
    this.#long = { done: done.promise, waiting };
    try {
      for await (const message of messages) {
        if (this.#isClosed) break;
        if (sink.sendLong !== undefined) await sink.sendLong(message);
        else if (!sink.send(await wholeAnswer(async () => message))) await sink.drained();
      }
    } catch (error) {
      this.close();
      throw error;
    } finally {
      this.#long = undefined;
      done.resolve();
    }
    for (const message of waiting) this.send(message);
    if (!this.isFull) onRoom();
  }

  close(): void {
    this.#isClosed = true;
  }
}
