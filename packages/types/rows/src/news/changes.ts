/**
 * The stream `Changes`: the rows of a table that were added, changed or deleted since a cursor. It is the source of a
 * `Feed`, and relies on each row to keep the clocks of its insertion and its last writes.
 */
import { LatticeError, sha256Parts, utf8 } from "@lattice/model";
import type { AppliedWrites, Change } from "@lattice/store";
import {
  Feed,
  type FeedSource,
  type FeedSubject,
  type FeedView,
  type StepSpan,
} from "@lattice/store/internal/feed";
import { ChangeTracker, type Context } from "../follow/change-tracker.ts";
import type { ChangesEvent, ChangesRequest } from "../gen/lattice/rows/v1/rows.ts";
import { assertNoOtherRule } from "../methods/known-names.ts";
import { checkStoredName } from "../names.ts";
import { withHidden } from "../parents/hidden.ts";
import type { Hidden } from "../parents/hidden-rows.ts";
import { idsIn, withHiddenOf } from "../parents/stored-relations.ts";
import { shownName } from "../rules.ts";
import { isKnownTable } from "../state/catalog.ts";
import { FeedStep } from "./feed-step.ts";

export interface FeedRequest extends ChangesRequest {
  /** Forces a reset, because a circle shows other rows than it did at the cursor. */
  readonly isOutdated?: boolean;
}

export async function* changes(
  context: Context,
  request: FeedRequest,
  signal: AbortSignal,
): AsyncIterable<ChangesEvent> {
  const { table } = request;
  checkStoredName(table);
  const feed = new Feed(context, new TableSource(context, request), request);
  if (!request.new) assertNoOtherRule(context.read, table);
  if (signal.aborted) return;
  // The state may be half rebuilt after this code has loaded, and a pause ends only when it is whole.
  await context.pause?.();
  let isTableUnknown = !isKnownTable(context.read, table);
  for await (const event of feed.events(signal)) {
    yield { ...event, isTableUnknown };
    isTableUnknown = false;
  }
}

/** The rows that deleted parents hide. */
interface HiddenIds {
  readonly ids: ReadonlySet<string>;
  readonly digest: Uint8Array;
}

class TableSource implements FeedSource<ChangesEvent, string> {
  readonly subject: FeedSubject;
  readonly appliedWrites: () => AppliedWrites;
  readonly #context: Context;
  readonly #request: FeedRequest;
  /** Undefined before the first scan. */
  #tracker: ChangeTracker | undefined;
  /** At the end of the last step. */
  #hidden: HiddenIds | undefined;

  constructor(context: Context, request: FeedRequest) {
    if (context.appliedWrites === undefined)
      throw new LatticeError("unimplemented", "this store has no cursors for changes: use watch");
    this.subject = { name: request.table, kind: "table", label: `"${shownName(request.table)}"` };
    this.appliedWrites = context.appliedWrites;
    this.#context = context;
    this.#request = request;
  }

  /** An app that names relations gets the rows that its queries show, whichever version has stored its own. */
  withView<Result>(use: (view: FeedView<ChangesEvent, string>) => Result): Promise<Result> {
    const { table, relations } = this.#request;
    const useHidden = (all: Hidden): Result => use(this.#viewOf(idsIn(all, table)));
    return relations.length > 0
      ? withHidden(this.#context, relations, useHidden)
      : withHiddenOf(this.#context, { table }, useHidden);
  }

  #viewOf(ids: ReadonlySet<string>): FeedView<ChangesEvent, string> {
    const hidden =
      ids === this.#hidden?.ids
        ? this.#hidden
        : { ids, digest: sha256Parts(utf8([...ids].sort().join("\0"))) };
    return {
      digest: hidden.digest,
      isOutdated: () => this.#request.isOutdated === true && this.#tracker === undefined,
      scan: (span) => this.#scan(span, hidden),
      update: (span, change) => this.#update(span, hidden, change),
    };
  }

  #scan(span: StepSpan, hidden: HiddenIds): FeedStep {
    const { table, fromNow } = this.#request;
    this.#tracker = new ChangeTracker(this.#context);
    this.#hidden = hidden;
    const isSilent = fromNow && span.isStart;
    return new FeedStep(this.#context, { ...span, table, hidden: hidden.ids, isSilent });
  }

  #update(span: StepSpan, hiddenNow: HiddenIds, change: Change<string>): FeedStep | undefined {
    const { table } = this.#request;
    const touched = this.#tracker!.advance(new Set([table]), change);
    if (touched === undefined) return undefined;
    const before = this.#hidden!.ids;
    const hidden = hiddenNow.ids;
    this.#hidden = hiddenNow;

    // A write to a parent hides or shows rows without touching them.
    const inEither = hidden === before ? [] : [...hidden, ...before];
    const hiddenOrReturned = inEither.filter((id) => hidden.has(id) !== before.has(id));
    const ids = new Set([...touched.map(({ id }) => id), ...hiddenOrReturned]);
    return new FeedStep(this.#context, { ...span, table, hidden, ids });
  }
}
