/**
 * The entries of a log as the source of a `Feed`. Core; no I/O.
 *
 * A step's next cursor is its whole end, and so also lists devices that have written no entry. Otherwise each step
 * would search the log for their writes again.
 */
import { equalBytes, readU64be } from "@lattice/model";
import type { AppliedWrites, StreamContext } from "@lattice/store";
import { covers, coversAll, deviceOf } from "@lattice/store/internal/clocks";
import {
  cursorAt,
  fitted,
  type FeedCursor,
  type FeedSource,
  type FeedSubject,
  type FeedView,
  type Step,
  type StepSpan,
} from "@lattice/store/internal/feed";
import { CLUSTER_WRITER, clusterWrites } from "./cluster-writes.ts";
import { droppableAfter, dueRange, VIEW_DIGEST } from "./due-entries.ts";
import { authorOfKey, entriesOf, type Entry } from "./entries.ts";
import { LOG } from "./entry-cursor.ts";
import type { LogEntry, LogOp } from "./gen/lattice/logstore/v1/logstore.ts";
import { PAGE_BYTES_MAX, PAGE_COUNT_DEFAULT } from "./limits.ts";
import { isTwinUpTo, Progress, rewound, startBefore } from "./progress.ts";
import { behind, entryMessage, messageBytes, readPage, type EntryRange } from "./read-entries.ts";

type Context = StreamContext<LogOp, Entry>;

interface EntryPage {
  readonly added: LogEntry[];
  readonly changed: LogEntry[];
  readonly more: boolean;
}

interface Scan {
  readonly span: StepSpan;
  readonly range: EntryRange | undefined;
  readonly progress: Progress;
}

interface Options {
  /** The present entries that a caller without a cursor gets. Undefined means none. */
  readonly start: EntryRange | undefined;
  /** Whether a reset also sends the entries that the cursor covers. */
  readonly repeatsInReset: boolean;
  /** The key of the entry whose cursor the caller has given. */
  readonly lastKey?: Uint8Array | undefined;
}

export class EntrySource implements FeedSource<EntryPage, Entry> {
  readonly subject: FeedSubject = LOG;
  readonly #context: Context;
  readonly #options: Options;
  /** The position at the end of the last step. */
  #position: Uint8Array = new Uint8Array();

  constructor(context: Context, options: Options) {
    this.#context = context;
    this.#options = options;
  }

  appliedWrites(): AppliedWrites {
    return this.#context.appliedWrites?.() ?? clusterWrites(this.#context);
  }

  /** The cursor that covers all entries. */
  presentCursor(): FeedCursor {
    return cursorAt(this.appliedWrites(), VIEW_DIGEST);
  }

  /** The name of a write's author in cursors. */
  deviceOf(author: Uint8Array): string {
    return deviceOf(this.#context.appliedWrites === undefined ? CLUSTER_WRITER : author);
  }

  async withView<Result>(use: (view: FeedView<EntryPage, Entry>) => Result): Promise<Result> {
    return use({
      digest: VIEW_DIGEST,
      isOutdated: (since) => droppableAfter(this.#context, since, this.appliedWrites()) !== undefined,
      scan: (span) => this.#step(span),
      // A position becomes unknown if the node takes writes back, as when its disk is full.
      update: (span) => this.#context.opsSince(this.#position) && this.#step(span),
    });
  }

  #step(given: StepSpan): Step<EntryPage> {
    this.#position = this.#context.position();
    const { end, isReset } = given;
    const applied = this.appliedWrites();
    // A caller that clears its copy in a reset has only what this node has. Any other still has what this node lacks.
    const hasOnlyEnd = this.#options.repeatsInReset || this.#context.appliedWrites === undefined;
    const span = hasOnlyEnd ? given : { ...given, since: this.#trusted(given) };
    const range = this.#rangeOf(span);
    const progress = new Progress(hasOnlyEnd && isReset ? startBefore(end) : span.since, end, applied);
    return {
      // After a gap, a caller reads the log again. So it needs the entries that this node lacks, once they arrive.
      cursor: hasOnlyEnd || isReset ? end : new Progress(span.since, end, applied).finish(),
      pages: (signal) => this.#pages({ span, range, progress }, signal),
    };
  }

  /** A cursor that is ahead of this node is fitted in each step, because the writes that it awaits may come redated. */
  #trusted({ since, end }: StepSpan): FeedCursor {
    const applied = this.appliedWrites();
    const isAhead = !coversAll(end.clocks, since.clocks);
    return rewound(isAhead ? fitted(since, applied, end.clocks).since : since, end, applied);
  }

  /** Returns undefined if the step has no entries. */
  #rangeOf(span: StepSpan): EntryRange | undefined {
    if (span.isStart) return this.#options.start;
    if (span.isReset && this.#options.repeatsInReset) return { reverse: false };
    return dueRange(span, this.appliedWrites());
  }

  /** A page waits until the next one has entries, so that the last entries come with the step's next cursor. */
  async *#pages({ span, range, progress }: Scan, signal: AbortSignal): AsyncIterable<EntryPage> {
    const table = entriesOf(this.#context.read);
    let held: EntryPage | undefined;
    for (let rest = range; rest !== undefined;) {
      const { entries, next } = readPage(table, rest, PAGE_COUNT_DEFAULT);
      for (const page of this.#pagesOf(span, entries, progress)) {
        if (held !== undefined) yield { ...held, more: true };
        held = page;
      }
      rest = next && behind(rest, next);
      if (rest !== undefined) await this.#context.pause?.();
      if (signal.aborted) return;
    }
    yield held ?? { added: [], changed: [], more: false };
  }

  /** Yields no page if none of the entries is due. */
  *#pagesOf(span: StepSpan, entries: readonly Entry[], progress: Progress): Iterable<EntryPage> {
    let page: EntryPage = { added: [], changed: [], more: false };
    let bytes = 0;
    for (const entry of entries) {
      const list = this.#listOf(span, entry);
      if (list === undefined) continue;
      const message = entryMessage(entry, this.#context.appliedWrites ? progress.pass(entry) : entry.key);
      page[list].push(message);
      bytes += messageBytes(message);
      if (bytes < PAGE_BYTES_MAX) continue;
      yield page;
      page = { added: [], changed: [], more: false };
      bytes = 0;
    }
    if (bytes > 0) yield page;
  }

  #listOf({ since, end, isReset }: StepSpan, { key }: Entry): "added" | "changed" | undefined {
    const { lastKey, repeatsInReset } = this.#options;
    const device = this.deviceOf(authorOfKey(key));
    const clock = readU64be(key);
    // An entry that has arrived during this step belongs to the next one.
    if (!covers(end.clocks, device, clock)) return undefined;
    if (lastKey !== undefined && equalBytes(since.digest, end.digest) && isTwinUpTo(key, lastKey))
      return undefined;
    if (!covers(since.clocks, device, clock)) return "added";
    return isReset && repeatsInReset ? "changed" : undefined;
  }
}
