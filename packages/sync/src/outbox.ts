/**
 * Everything that a session has yet to send, in this order: control frames, requested intentions, what the
 * peer's frontier lacks, new intentions, and fingerprints. Fingerprints come last because they cover
 * everything sent before them.
 *
 * Memory is bounded, since the outbox keeps positions in the log instead of copies. If a peer is slow, its
 * positions lag.
 */
import type { IntentionId } from "@lattice/model";
import { toBatches, type Batch, type Store } from "@lattice/kernel";
import { owedPositions } from "./debt.ts";
import { toBatchFrame, type Frame } from "./frames.ts";
import type { Owed } from "./frontier.ts";
import { CONTROL_COUNT_MAX, SERVE_COUNT_MAX, SERVE_STEP_COUNT } from "./limits.ts";

interface Run {
  readonly fromWseq: number;
  toWseq: number;
}

export class Outbox {
  readonly #store: Store;
  #control: Frame[] = [];
  #served: { ids: IntentionId[]; after: Frame | undefined }[] = [];
  #servedCount = 0;
  #debt: Iterator<Batch> | undefined;
  /** How far the owed intentions have been sent. */
  #debtWseq = 0;
  /** Intentions that were skipped while they were withheld, and that may be sent now. */
  #late: Iterator<Batch>[] = [];
  /** Intentions that were skipped while the peer took them from other sessions. */
  #skipped: Iterator<Batch> | undefined;
  #isPushing = true;
  #serving: Iterator<Batch> | undefined;
  #servingAfter: Frame | undefined;
  /**
   * New intentions after this position are sent as they become durable. undefined until the opening has come
   * this far.
   */
  #liveWseq: number | undefined;
  /** Parts of the log that the peer sent, in log order. */
  #runs: Run[] = [];
  /** A pending fingerprint is sent once the log is durable up to this position. */
  #questionWseq: number | undefined;
  #answerWseq: number | undefined;
  #wake: (() => void) | undefined;
  #closed = false;
  sentCount = 0;

  constructor(store: Store) {
    this.#store = store;
  }

  /** Queues a control frame. Returns false if too many are pending; the caller then ends the session. */
  say(frame: Frame): boolean {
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
   * Queues what the peer's frontier lacks up to `untilWseq`, then `drained`. New intentions follow from
   * there.
   */
  payDebt(owed: readonly Owed[], untilWseq: number): void {
    this.#debt = this.#owedBatches(owed, untilWseq);
    this.#liveWseq = untilWseq;
    this.wake();
  }

  /**
   * Queues this node's own writes from `fromSeq` on, which were withheld. Positions not yet reached are sent
   * in their turn.
   */
  sendLate(fromSeq: number): void {
    if (this.#liveWseq === undefined) return;
    const author = this.#store.replica.self;
    this.#late.push(this.#owedBatches([{ author, fromSeq }], this.#liveWseq));
    this.wake();
  }

  /** Skips new intentions from now on, because the peer takes them from other sessions. */
  stopPushing(): void {
    this.#isPushing = false;
  }

  /** Queues those that the peer still lacks, and sends new ones again. */
  resumePushing(owed: readonly Owed[]): void {
    this.#isPushing = true;
    if (this.#liveWseq !== undefined) this.#skipped = this.#owedBatches(owed, this.#liveWseq);
    this.wake();
  }

  goLive(fromWseq: number): void {
    this.#liveWseq = fromWseq;
    this.wake();
  }

  /**
   * Queues the fingerprint, as a question (`reply`) or as the answer to one. It is sent after everything else
   * that is pending. Repeated calls before that have no effect.
   */
  sayFingerprint({ reply }: { reply: boolean }): void {
    const { wseq } = this.#store.log.head;
    if (reply) this.#questionWseq ??= wseq;
    else this.#answerWseq ??= wseq;
    this.wake();
  }

  /**
   * Records that the peer sent this part of the log, so it is not sent back. Call this before the part is
   * durable.
   */
  noteRun({ fromWseq, toWseq }: Run): void {
    const last = this.#runs.at(-1);
    if (last?.toWseq === fromWseq - 1) last.toWseq = Math.max(last.toWseq, toWseq);
    else if (toWseq >= fromWseq) this.#runs.push({ fromWseq, toWseq });
  }

  /** Call this when there may be something to send. */
  wake(): void {
    this.#wake?.();
    this.#wake = undefined;
  }

  close(): void {
    this.#closed = true;
    this.wake();
  }

  /** Whether everything durable has been sent. */
  get isIdle(): boolean {
    const isQuiet = this.#control.length === 0 && this.#served.length === 0 && this.#serving === undefined;
    return (
      isQuiet &&
      this.#debt === undefined &&
      this.#skipped === undefined &&
      this.#late.length === 0 &&
      (this.#liveWseq ?? 0) >= this.#store.durableWseq
    );
  }

  /**
   * Number of log positions not yet considered for this peer. It may already have some of these intentions.
   */
  get unsentCount(): number {
    const sentWseq = this.#debt === undefined ? (this.#liveWseq ?? 0) : this.#debtWseq;
    return Math.max(0, this.#store.durableWseq - sentWseq);
  }

  /** Waits for the next frame. Resolves with undefined once the outbox is closed. */
  async next(): Promise<Frame | undefined> {
    while (!this.#closed) {
      const frame = this.#take();
      if (frame !== undefined) return frame;
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    return undefined;
  }

  #take(): Frame | undefined {
    return (
      this.#control.shift() ??
      this.#takeServed() ??
      this.#takeDebt() ??
      this.#takeSkipped() ??
      this.#takeLate() ??
      this.#takeLive() ??
      this.#takeFingerprint()
    );
  }

  #takeServed(): Frame | undefined {
    for (;;) {
      if (this.#serving === undefined) {
        const request = this.#served.shift();
        if (request === undefined) return undefined;
        this.#servedCount -= request.ids.length;
        this.#serving = toBatches(this.#store.log, this.#offered(this.#held(request.ids)))[Symbol.iterator]();
        this.#servingAfter = request.after;
      }
      const batch = this.#serving.next();
      if (batch.done !== true) return this.#batchFrame(batch.value);
      this.#serving = undefined;
      if (this.#servingAfter !== undefined) return this.#servingAfter;
    }
  }

  #takeDebt(): Frame | undefined {
    if (this.#debt === undefined) return undefined;
    const batch = this.#debt.next();
    if (batch.done !== true) {
      this.#debtWseq = batch.value.lastWseq;
      return this.#batchFrame(batch.value);
    }
    this.#debt = undefined;
    return { oneofKind: "drained", drained: {} };
  }

  #takeSkipped(): Frame | undefined {
    const batch = this.#skipped?.next();
    if (batch !== undefined && batch.done !== true) return this.#batchFrame(batch.value);
    this.#skipped = undefined;
    return undefined;
  }

  #takeLate(): Frame | undefined {
    for (let late = this.#late[0]; late !== undefined; late = this.#late[0]) {
      const batch = late.next();
      if (batch.done !== true) return this.#batchFrame(batch.value);
      this.#late.shift();
    }
    return undefined;
  }

  #takeLive(): Frame | undefined {
    if (this.#liveWseq === undefined) return undefined;
    if (!this.#isPushing) this.#liveWseq = this.#store.durableWseq;
    const until = this.#store.durableWseq;
    while (this.#runs.length > 0 && this.#runs[0]!.toWseq <= this.#liveWseq) this.#runs.shift();
    if (this.#liveWseq >= until) return undefined;
    for (const batch of toBatches(this.#store.log, this.#fresh(this.#liveWseq + 1, until))) {
      this.#liveWseq = batch.lastWseq;
      return this.#batchFrame(batch);
    }
    this.#liveWseq = until;
    return undefined;
  }

  #takeFingerprint(): Frame | undefined {
    const { replica, log } = this.#store;
    const { head } = log;
    // The log may be shorter now: writes that were not durable when the fingerprint was requested may have
    // been rolled back.
    const isDue = (wseq: number | undefined) =>
      wseq !== undefined && this.#store.durableWseq >= Math.min(wseq, head.wseq);
    // The answer goes first. If the sets are equal, the question would end the peer's comparison before the
    // peer knows this node's time.
    const reply = !isDue(this.#answerWseq);
    if (reply && !isDue(this.#questionWseq)) return undefined;
    if (reply) this.#questionWseq = undefined;
    else this.#answerWseq = undefined;
    return { oneofKind: "fingerprint", fingerprint: { fingerprint: replica.offered.setSum.encode(), reply } };
  }

  /** Yields the positions in this range, except those that the peer sent. */
  *#fresh(fromWseq: number, untilWseq: number): Iterable<number> {
    let runAt = 0;
    for (let wseq = fromWseq; wseq <= untilWseq; wseq++) {
      while (runAt < this.#runs.length && this.#runs[runAt]!.toWseq < wseq) runAt++;
      const run = this.#runs[runAt];
      if (run !== undefined && run.fromWseq <= wseq) wseq = run.toWseq;
      else yield* this.#offered([wseq]);
    }
  }

  #owedBatches(owed: readonly Owed[], untilWseq: number): Iterator<Batch> {
    const { log } = this.#store;
    return toBatches(log, this.#offered(owedPositions(log, owed, untilWseq)))[Symbol.iterator]();
  }

  /** Skips records that are withheld at the moment when they would be sent. */
  *#offered(positions: Iterable<number>): Iterable<number> {
    for (const wseq of positions) if (this.#store.replica.offered.isOfferedAt(wseq)) yield wseq;
  }

  /** Yields the positions of the durable records among `ids`. Looks them up in steps, as they are sent. */
  *#held(ids: readonly IntentionId[]): Iterable<number> {
    const { log } = this.#store;
    for (let at = 0; at < ids.length; at += SERVE_STEP_COUNT) {
      const places = ids.slice(at, at + SERVE_STEP_COUNT).flatMap((id) => log.wseqOf(id) ?? []);
      const wseqs = new Set(places.filter((wseq) => wseq <= this.#store.durableWseq));
      yield* [...wseqs].sort((a, b) => a - b);
    }
  }

  #batchFrame(batch: Batch): Frame {
    this.sentCount += batch.items.length;
    return toBatchFrame(batch.items);
  }
}
