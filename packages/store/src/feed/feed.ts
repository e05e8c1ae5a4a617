/**
 * A *change feed*: the rows of a table, or the entries of a log, that have changed since a cursor.
 *
 * The cursor has a clock for each device, and every item keeps the clocks of its writes. So the feed needs only the
 * state, and not the log. A cursor outlasts checkpoints, and works on every device.
 *
 *   scan ─► end, or with `follow`: a step after each change ─► … ─┐ too much has changed, or the past has
 *     ▲───────────────────────────────────────────────────────────┘
 *
 * Clocks do not show a change of the past, such as a cut. The step is then a *reset*, which sends all items. There is
 * one rule for that: the cursor's digest differs, or the cursor names a write that this node lacks.
 */
import { equalBytes } from "@lattice/model";
import type { Change, StreamContext } from "../context.ts";
import { cursorAt, fitted } from "./applied-cursor.ts";
import {
  assertSameStore,
  decodeFeedCursor,
  DIGEST_BYTES,
  encodeFeedCursor,
  storeTagOf,
  type FeedCursor,
} from "./feed-cursor.ts";
import type { FeedPage, FeedSource, FeedView, Step, StepSpan } from "./feed-source.ts";

/** Any member can cause a reset with one tiny write. So after each, a stream rests before it scans again. */
const REST_MS_PER_ITEM = 1;
const REST_MS_MAX = 60_000;

/** No past has this digest, so resuming with it is a reset. */
const NO_DIGEST = new Uint8Array(DIGEST_BYTES);

interface FeedRequest {
  readonly resume: Uint8Array;
  readonly follow: boolean;
}

type FeedEvent<Page> = Page & { readonly isReset: boolean; readonly resume: Uint8Array };

interface Plan<Page extends FeedPage> {
  readonly span: StepSpan;
  readonly step: Step<Page>;
}

export class Feed<Page extends FeedPage, Event> {
  readonly #context: StreamContext<unknown, Event>;
  readonly #source: FeedSource<Page, Event>;
  readonly #follows: boolean;
  #cursor: FeedCursor | undefined;
  /** The store's past at the last scan. */
  #pastDigest: Uint8Array | undefined;
  /** The next scan waits for this. */
  #rested: Promise<void> | undefined;
  #hasSent = false;

  /** Throws `invalid-argument` if the cursor is not one of this source. */
  constructor(context: StreamContext<unknown, Event>, source: FeedSource<Page, Event>, request: FeedRequest) {
    this.#context = context;
    this.#source = source;
    this.#follows = request.follow;
    if (request.resume.length === 0) return;
    this.#cursor = decodeFeedCursor(source.subject, request.resume);
    assertSameStore(this.#cursor, storeTagOf(source.appliedWrites().storeId));
  }

  /** The state must be whole at the first call of `next`. */
  async *events(signal: AbortSignal): AsyncIterable<FeedEvent<Page>> {
    while (!signal.aborted) {
      if ((yield* this.#round(signal)) === "ended") return;
      await this.#rested;
      // The state may be half rebuilt after any wait, and a pause ends only when it is whole.
      if (!signal.aborted) await this.#context.pause?.();
    }
  }

  /** Scans the source, and then follows it until another scan is needed. */
  async *#round(signal: AbortSignal): AsyncGenerator<FeedEvent<Page>, "gap" | "ended"> {
    // The subscription begins before its loop. This controller ends it even if the round ends before that loop.
    const subscription = new AbortController();
    try {
      // The subscription and the end of the scan must be at one point, so both begin without an `await`.
      const { updates, scan } = await this.#source.withView((view) => ({
        updates: this.#follows ? this.#context.changes(AbortSignal.any([signal, subscription.signal])) : [],
        scan: this.#planScan(view),
      }));
      yield* this.#run(scan, signal);

      for await (const change of updates) {
        if (signal.aborted) break;
        if (change.kind === "gap") return "gap";
        const plan = await this.#source.withView((view) => this.#planUpdate(view, change));
        if (plan === undefined) return "gap";
        yield* this.#run(plan, signal);
      }
      return "ended";
    } finally {
      subscription.abort();
    }
  }

  #planScan(view: FeedView<Page, Event>): Plan<Page> {
    const applied = this.#source.appliedWrites();
    this.#pastDigest = applied.pastDigest;
    const end = cursorAt(applied, view.digest);
    const isStart = this.#cursor === undefined;
    const given = this.#cursor ?? { ...end, clocks: new Map(), tips: new Map() };
    const { since, lacksWrite } = fitted(given, applied, end.clocks);
    const isOutdated = !isStart && view.isOutdated(since);
    const isReset = isOutdated || lacksWrite || !equalBytes(since.digest, end.digest);
    const span = { since, end, isStart, isReset };
    return { span, step: view.scan(span) };
  }

  /** Returns undefined if only a scan can tell what has changed. */
  #planUpdate(view: FeedView<Page, Event>, change: Change<Event>): Plan<Page> | undefined {
    const applied = this.#source.appliedWrites();
    if (!equalBytes(this.#pastDigest!, applied.pastDigest)) return undefined;
    const span = {
      since: this.#cursor!,
      end: cursorAt(applied, view.digest),
      isStart: false,
      isReset: false,
    };
    const step = view.update(span, change);
    return step && { span, step };
  }

  /** Only the first step of a stream is sent even if it has no news. */
  async *#run({ span, step }: Plan<Page>, signal: AbortSignal): AsyncIterable<FeedEvent<Page>> {
    const { name } = this.#source.subject;
    let { isReset } = span;
    let isDue = isReset || !this.#hasSent;
    let itemCount = 0;
    for await (const page of step.pages(signal)) {
      itemCount += page.added.length + page.changed.length;
      isDue ||= itemCount + (page.deleted?.length ?? 0) > 0;
      const cursor = page.more ? earlyCursorOf(span) : step.cursor;
      if (isDue) yield { ...page, isReset, resume: encodeFeedCursor(name, cursor) };
      isReset = false;
      this.#hasSent = true;
    }
    this.#cursor = step.cursor;
    if (span.isReset && this.#follows)
      this.#rested = this.#context.rest?.(Math.min(itemCount * REST_MS_PER_ITEM, REST_MS_MAX));
  }
}

/**
 * A caller that stops after an early page repeats the step. If the digest changes in this step, it may be the old one
 * again by then, although the caller has cleared its items. So only a reset is safe then.
 */
function earlyCursorOf({ since, end, isReset }: StepSpan): FeedCursor {
  const keepsDigest = !isReset && equalBytes(since.digest, end.digest);
  return keepsDigest ? since : { ...since, digest: NO_DIGEST };
}
