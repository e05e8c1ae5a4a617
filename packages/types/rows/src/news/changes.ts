/**
 * The stream `Changes`, a *change feed*: the rows of a table that were added, changed or deleted since a cursor.
 *
 * The cursor has a clock for each device, and every row keeps the clocks of its insertion and its last writes. So the
 * feed needs only the state, and not the log. A cursor outlasts checkpoints, and works on every device.
 *
 *   scan the table ─► end, or with `follow`: read the touched rows ─► … ─┐ too much has changed, or the past has
 *        ▲───────────────────────────────────────────────────────────────┘
 *
 * Clocks do not show a change of the past, such as a cut. The step is then a *reset*, which sends all rows. There is
 * one rule for that: the cursor's digest differs, or the cursor names a write that this node lacks.
 */
import { compareBytes, equalBytes, LatticeError, sha256Parts, utf8 } from "@lattice/model";
import type { AppliedWrites, Change } from "@lattice/store";
import { ChangeTracker, type Context } from "../follow/change-tracker.ts";
import type { ChangesEvent, ChangesRequest } from "../gen/lattice/rows/v1/rows.ts";
import { assertNoOtherRule } from "../methods/known-names.ts";
import { checkStoredName } from "../names.ts";
import { withHidden } from "../parents/hidden.ts";
import type { Hidden } from "../parents/hidden-rows.ts";
import { idsIn, withHiddenOf } from "../parents/stored-relations.ts";
import { isKnownTable } from "../state/catalog.ts";
import { clocksOf, deviceOf, type Clocks } from "./clocks.ts";
import {
  assertSameStore,
  decodeFeedCursor,
  DIGEST_BYTES,
  ID_START_BYTES,
  storeTagOf,
  type CursorTip,
  type FeedCursor,
} from "./feed-cursor.ts";
import { FeedStep, type StepPlan } from "./feed-step.ts";

/** Any member can cause a reset with one tiny write. So after each, a stream rests before it scans again. */
const REST_MS_PER_ROW = 1;
const REST_MS_MAX = 60_000;

export interface FeedRequest extends ChangesRequest {
  /** Forces a reset, because a circle shows other rows than it did at the cursor. */
  readonly isOutdated?: boolean;
}

export async function* changes(
  context: Context,
  request: FeedRequest,
  signal: AbortSignal,
): AsyncIterable<ChangesEvent> {
  const feed = new Feed(context, request);
  while (!signal.aborted) {
    await feed.rested;
    if (signal.aborted) return;
    // The state may be half rebuilt after any wait, and a pause ends only when it is whole.
    await context.pause?.();
    if ((yield* feed.round(signal)) === "ended") return;
  }
}

/** The state at the end of a step, apart from its rows. */
interface Moment {
  readonly applied: AppliedWrites;
  readonly hidden: ReadonlySet<string>;
  readonly hiddenDigest: Uint8Array;
  readonly end: FeedCursor;
}

class Feed {
  /** The next scan waits for this. */
  rested: Promise<void> | undefined;
  readonly #context: Context;
  readonly #request: FeedRequest;
  readonly #appliedWrites: () => AppliedWrites;
  readonly #store: Uint8Array;
  #cursor: FeedCursor | undefined;
  #moment: Moment | undefined;
  #hasSent = false;

  constructor(context: Context, request: FeedRequest) {
    const { table, resume } = request;
    checkStoredName(table);
    if (context.appliedWrites === undefined)
      throw new LatticeError("unimplemented", "this store has no cursors for changes: use watch");
    this.#context = context;
    this.#request = request;
    this.#appliedWrites = context.appliedWrites;
    this.#cursor = resume.length === 0 ? undefined : decodeFeedCursor(table, resume);
    this.#store = storeTagOf(context.appliedWrites().storeId);
    if (this.#cursor !== undefined) assertSameStore(this.#cursor, this.#store);
    if (!request.new) assertNoOtherRule(context.read, table);
  }

  /** Scans the table, and then follows it until another scan is needed. */
  async *round(signal: AbortSignal): AsyncGenerator<ChangesEvent, "gap" | "ended"> {
    const context = this.#context;
    const { follow } = this.#request;
    // The subscription begins before its loop. This controller ends it even if the round ends before that loop.
    const subscription = new AbortController();
    try {
      // The subscription, the tracker and the end of the scan must be at one point, so all begin without an `await`.
      const { updates, tracker, scan } = await this.#withHidden((hidden) => ({
        updates: follow ? context.changes(AbortSignal.any([signal, subscription.signal])) : [],
        tracker: new ChangeTracker(context),
        scan: this.#planScan(hidden),
      }));
      yield* this.#run(scan, signal);

      for await (const change of updates) {
        if (signal.aborted) break;
        if (change.kind === "gap") return "gap";
        const plan = await this.#withHidden((hidden) => this.#planUpdate(hidden, tracker, change));
        if (plan === undefined) return "gap";
        yield* this.#run(plan, signal);
      }
      return "ended";
    } finally {
      subscription.abort();
    }
  }

  /** An app that names relations gets the rows that its queries show, whichever version has stored its own. */
  #withHidden<Result>(use: (hidden: Hidden) => Result): Promise<Result> {
    const { table, relations } = this.#request;
    return relations.length > 0
      ? withHidden(this.#context, relations, use)
      : withHiddenOf(this.#context, { table }, use);
  }

  #planScan(allHidden: Hidden): StepPlan {
    const { table, fromNow } = this.#request;
    const { applied, hidden, end } = (this.#moment = this.#momentOf(allHidden));
    const given = this.#cursor ?? { ...end, clocks: new Map(), tips: new Map() };
    const { since, lacksWrite } = fitted(given, applied, end.clocks);
    const isOutdated = this.#request.isOutdated === true && !this.#hasSent;
    const isReset = isOutdated || lacksWrite || !equalBytes(since.digest, end.digest);
    return { table, since, end, hidden, isReset, isSilent: fromNow && this.#cursor === undefined };
  }

  /** Returns undefined if only a scan can tell what has changed. */
  #planUpdate(allHidden: Hidden, tracker: ChangeTracker, change: Change<string>): StepPlan | undefined {
    const { table } = this.#request;
    const before = this.#moment!;
    const touched = tracker.advance(new Set([table]), change);
    const now = this.#momentOf(allHidden);
    if (touched === undefined || !equalBytes(before.applied.pastDigest, now.applied.pastDigest))
      return undefined;
    this.#moment = now;

    const { hidden, end } = now;
    // A write to a parent hides or shows rows without touching them.
    const inEither = hidden === before.hidden ? [] : [...hidden, ...before.hidden];
    const hiddenOrReturned = inEither.filter((id) => hidden.has(id) !== before.hidden.has(id));
    const ids = new Set([...touched.map(({ id }) => id), ...hiddenOrReturned]);
    return { table, since: this.#cursor!, end, hidden, ids, isReset: false };
  }

  #momentOf(allHidden: Hidden): Moment {
    const applied = this.#appliedWrites();
    const hidden = idsIn(allHidden, this.#request.table);
    const hiddenDigest =
      hidden === this.#moment?.hidden
        ? this.#moment.hiddenDigest
        : sha256Parts(utf8([...hidden].sort().join("\0")));
    const digest = sha256Parts(applied.pastDigest, hiddenDigest).subarray(0, DIGEST_BYTES);
    return { applied, hidden, hiddenDigest, end: { store: this.#store, digest, ...endOf(applied) } };
  }

  /** Only the first step of a stream is sent even if it has no news. */
  async *#run(plan: StepPlan, signal: AbortSignal): AsyncIterable<ChangesEvent> {
    const step = new FeedStep(this.#context, plan);
    let isDue = !this.#hasSent;
    const isTableUnknown = !this.#hasSent && !isKnownTable(this.#context.read, plan.table);
    let rowCount = 0;
    for await (const event of step.events(signal)) {
      rowCount += event.added.length + event.changed.length;
      isDue ||= event.isReset || event.added.length + event.changed.length + event.deleted.length > 0;
      if (isDue) yield { ...event, isTableUnknown: isTableUnknown && !this.#hasSent };
      this.#hasSent = true;
    }
    this.#cursor = step.cursor;
    if (plan.isReset && this.#request.follow)
      this.rested = this.#context.rest?.(Math.min(rowCount * REST_MS_PER_ROW, REST_MS_MAX));
  }
}

type End = Pick<FeedCursor, "clocks" | "tips">;
/** All streams of a store share this. */
const endByApplied = new WeakMap<AppliedWrites, End>();

function endOf(applied: AppliedWrites): End {
  if (!endByApplied.has(applied)) {
    const tips = new Map<string, CursorTip>();
    // Of the branches of a fork, the latest gives the id, because the digest has the others. The longest gives the seq.
    for (const { author, id, seq } of applied.latest.toSorted((a, b) => compareBytes(a.id, b.id))) {
      const device = deviceOf(author);
      tips.set(device, {
        seq: Math.max(seq, tips.get(device)?.seq ?? 0),
        idStart: id.subarray(0, ID_START_BYTES),
      });
    }
    endByApplied.set(applied, { clocks: clocksOf(applied.latest), tips });
  }
  return endByApplied.get(applied)!;
}

/**
 * A node lacks a write of a cursor if it lags, if it was restored from a backup, or if the write was redated. In the
 * last case, the cursor's clock is in the future, and would cover new rows. But a redated write keeps its place in its
 * chain, so the clock goes back to the one that is there now. A node that lags has no write there.
 */
function fitted(cursor: FeedCursor, { latest, hasWrite, clockAt }: AppliedWrites, end: Clocks) {
  const authors = new Map(latest.map(({ author }) => [deviceOf(author), author]));
  const clocks = new Map(cursor.clocks);
  let lacksWrite = false;
  for (const [device, clock] of cursor.clocks) {
    const author = authors.get(device);
    const { seq, idStart } = cursor.tips.get(device)!;
    if (author !== undefined && clock <= end.get(device)! && hasWrite(author, idStart)) continue;
    lacksWrite = true;
    const present = author && clockAt(author, seq);
    if (present !== undefined && present < clock) clocks.set(device, present);
  }
  return { since: { ...cursor, clocks }, lacksWrite };
}
