/**
 * Everything that a session has yet to send, in this order: control frames, requested intentions, the peer's feed, and
 * fingerprints. Fingerprints come last because they cover everything sent before them.
 */
import type { IntentionId } from "@lattice/model";
import type { Offered } from "@lattice/kernel";
import type { Feed, Mark, SharedHistory } from "@lattice/kernel/internal";
import { toBatchFrame, type Frame } from "./frames.ts";
import { CONTROL_COUNT_MAX, SERVE_COUNT_MAX } from "./limits.ts";

/** A frame, or a function that makes one just before it is sent. */
export type Outgoing = Frame | (() => Frame | undefined);

export class Outbox {
  readonly #history: SharedHistory;
  readonly feed: Feed;
  #control: Outgoing[] = [];
  #served: { ids: IntentionId[]; after: Frame | undefined }[] = [];
  #servedCount = 0;
  #serving: ReturnType<SharedHistory["batchesOf"]> | undefined;
  #servingAfter: Frame | undefined;
  /** A pending fingerprint is sent once the history is durable up to this mark. */
  #question: Mark | undefined;
  #answer: Mark | undefined;
  #wake: (() => void) | undefined;
  #closed = false;
  sentCount = 0;

  constructor(history: SharedHistory) {
    this.#history = history;
    this.feed = history.feed(() => this.wake());
  }

  /** Queues a control frame. Returns false if too many are pending; the caller then ends the session. */
  say(frame: Outgoing): boolean {
    if (this.#control.length >= CONTROL_COUNT_MAX) return false;
    this.#control.push(frame);
    this.wake();
    return true;
  }

  /** Queues the requested intentions that this node has, then the frame `after`. */
  serve(ids: readonly IntentionId[], after?: Frame): void {
    const room = Math.max(0, SERVE_COUNT_MAX - this.#servedCount);
    // Copies, since a view would keep the whole frame in memory.
    const taken = ids.slice(0, room).map((id) => new Uint8Array(id) as IntentionId);
    if (taken.length === 0 && after === undefined) return;
    this.#servedCount += taken.length;
    this.#served.push({ ids: taken, after });
    this.wake();
  }

  /**
   * Queues the fingerprint, as a question (`reply`) or as the answer to one. It is sent after everything else
   * that is pending. Repeated calls before that have no effect.
   */
  sayFingerprint({ reply }: { reply: boolean }): void {
    if (reply) this.#question ??= this.#history.end;
    else this.#answer ??= this.#history.end;
    this.wake();
  }

  /** Call this when there may be something to send. */
  wake(): void {
    this.#wake?.();
    this.#wake = undefined;
  }

  close(): void {
    this.#closed = true;
    this.feed.close();
    this.wake();
  }

  /** Whether no frame and no request is pending. */
  get isIdle(): boolean {
    return this.#control.length === 0 && this.#served.length === 0 && this.#serving === undefined;
  }

  /** Waits for the next frame. Resolves with undefined once the outbox is closed. */
  async next(): Promise<Outgoing | undefined> {
    while (!this.#closed) {
      const frame = this.#take();
      if (frame !== undefined) return frame;
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    return undefined;
  }

  #take(): Outgoing | undefined {
    return this.#control.shift() ?? this.#takeServed() ?? this.#takeFeed() ?? this.#takeFingerprint();
  }

  #takeServed(): Frame | undefined {
    for (;;) {
      if (this.#serving === undefined) {
        const request = this.#served.shift();
        if (request === undefined) return undefined;
        this.#servedCount -= request.ids.length;
        this.#serving = this.#history.batchesOf(request.ids);
        this.#servingAfter = request.after;
      }
      const batch = this.#serving.next().value;
      if (batch !== undefined) return this.#batchFrame(batch.items);
      this.#serving = undefined;
      if (this.#servingAfter !== undefined) return this.#servingAfter;
    }
  }

  #takeFeed(): Frame | undefined {
    const taken = this.feed.take();
    return taken === "drained" ? { oneofKind: "drained", drained: {} } : taken && this.#batchFrame(taken);
  }

  #takeFingerprint(): Frame | undefined {
    const isDue = (mark: Mark | undefined) => mark !== undefined && this.#history.isDurable(mark);
    // The answer goes first. If the sets are equal, the question would end the peer's comparison before the
    // peer knows this node's time.
    const reply = !isDue(this.#answer);
    if (reply && !isDue(this.#question)) return undefined;
    if (reply) this.#question = undefined;
    else this.#answer = undefined;
    return { oneofKind: "fingerprint", fingerprint: { fingerprint: this.#history.fingerprint(), reply } };
  }

  #batchFrame(items: readonly Offered[]): Frame {
    this.sentCount += items.length;
    return toBatchFrame(items);
  }
}
