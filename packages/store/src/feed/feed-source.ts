/** What a store type gives to a `Feed`: the items that lie between two cursors. */
import type { AppliedWrites, Change } from "../context.ts";
import type { FeedCursor, FeedSubject } from "./feed-cursor.ts";

export interface FeedSource<Page extends FeedPage, Event> {
  readonly subject: FeedSubject;
  readonly appliedWrites: () => AppliedWrites;
  /** Calls `use` once the source can describe the present state. The view is valid only during that call. */
  readonly withView: <Result>(use: (view: FeedView<Page, Event>) => Result) => Promise<Result>;
}

export interface FeedView<Page extends FeedPage, Event> {
  /** Covers all that can change the items without a write, apart from the store's past. */
  readonly digest: Uint8Array;
  /** Whether the cursor needs a reset for a reason that only the source knows. */
  readonly isOutdated: (since: FeedCursor) => boolean;
  readonly scan: (span: StepSpan) => Step<Page>;
  /** Plans the step after a change. Returns undefined if only a scan can tell what has changed. */
  readonly update: (span: StepSpan, change: Change<Event>) => Step<Page> | undefined;
}

/**
 * A step may take long, because it pauses and waits for its caller. So its *end* is fixed at its start: the clocks of
 * the writes that the state has then. The next cursor stays within that end, and later writes are left to the next
 * step. A step therefore finishes however much is written meanwhile.
 */
export interface StepSpan {
  /** It has no clocks if `isStart` is true. */
  readonly since: FeedCursor;
  readonly end: FeedCursor;
  /** The caller has given no cursor, and this is its first step. */
  readonly isStart: boolean;
  readonly isReset: boolean;
}

/** A *step* takes its caller from one cursor to the next, in one or more pages. */
export interface Step<Page extends FeedPage> {
  /** Yields at least one page, unless it is aborted. */
  pages(signal: AbortSignal): AsyncIterable<Page>;
  /** The cursor after all pages. */
  readonly cursor: FeedCursor;
}

export interface FeedPage {
  readonly added: readonly unknown[];
  readonly changed: readonly unknown[];
  readonly deleted?: readonly unknown[];
  /** Whether the step has another page. */
  readonly more: boolean;
}
