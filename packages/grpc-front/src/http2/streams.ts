/** The streams of a connection (RFC 9113 §5.1): the open ones, and what may still arrive for closed ones. */
import { TransientMap } from "@lattice/model";
import { PASSED_OVER_MEMORY_COUNT, RESET_MEMORY_COUNT, STREAM_COUNT_MAX } from "./limits.ts";
import type { Http2Call } from "./http2-call.ts";

export class Streams {
  readonly #calls = new TransientMap<number, Http2Call>();
  /** Calls whose stream is closed but whose handler still runs. */
  readonly #orphans = new Set<Http2Call>();
  /** Streams that the server reset while the client was still sending, oldest first. */
  readonly #resets = new Set<number>();
  /** Recent ranges of stream ids that the client skipped. Only odd ids count. */
  readonly #passedOver: (readonly [first: number, last: number])[] = [];
  #lastId = 0;

  get count(): number {
    return this.#calls.size;
  }

  /** Running handlers count even if their client is gone. */
  get isFull(): boolean {
    return this.#calls.size + this.#orphans.size >= STREAM_COUNT_MAX;
  }

  /** The highest id that the client has used. Lower ids cannot be opened any more (§5.1.1). */
  get lastId(): number {
    return this.#lastId;
  }

  get(streamId: number): Http2Call | undefined {
    return this.#calls.get(streamId);
  }

  all(): Iterable<Http2Call> {
    return this.#calls.values();
  }

  isIdle(streamId: number): boolean {
    return streamId > this.#lastId || streamId % 2 === 0;
  }

  /** Whether the client may not know yet that the stream is closed. */
  isReset(streamId: number): boolean {
    return this.#resets.has(streamId);
  }

  begin(streamId: number): void {
    const next = this.#lastId === 0 ? 1 : this.#lastId + 2;
    if (streamId > next) {
      this.#passedOver.push([next, streamId - 2]);
      if (this.#passedOver.length > PASSED_OVER_MEMORY_COUNT) this.#passedOver.shift();
    }
    this.#lastId = streamId;
  }

  /** Whether the client skipped this id, so that it can never be opened (§5.1.1). */
  wasPassedOver(streamId: number): boolean {
    return this.#passedOver.some(([first, last]) => first <= streamId && streamId <= last);
  }

  add(call: Http2Call): void {
    this.#calls.set(call.streamId, call);
  }

  close(call: Http2Call): void {
    call.isClosed = true;
    call.drop();
    this.#calls.take(call.streamId);
    if (call.isHandling) this.#orphans.add(call);
    if (!call.hasClientEnded) this.rememberReset(call.streamId);
  }

  handled(call: Http2Call): void {
    if (call.isClosed) this.#orphans.delete(call);
  }

  rememberReset(streamId: number): void {
    this.#resets.add(streamId);
    if (this.#resets.size <= RESET_MEMORY_COUNT) return;
    for (const oldest of this.#resets) {
      this.#resets.delete(oldest);
      break;
    }
  }

  /** To be called when the client has ended the stream too, so that nothing more may arrive. */
  forgetReset(streamId: number): void {
    this.#resets.delete(streamId);
  }
}
