/**
 * One *step* of the stream `Changes`: it takes its caller from one cursor to the next, in one or more events.
 *
 * A step may take long, because it pauses and waits for its caller. So it fixes its *end* at its start: the clocks of
 * the writes that the state has then. The next cursor stays within that end, and later writes are left to the next
 * step. A step therefore finishes however much is written meanwhile.
 */
import { equalBytes } from "@lattice/model";
import type { Context } from "../follow/change-tracker.ts";
import { ChangesEvent } from "../gen/lattice/rows/v1/rows.ts";
import { ENTRY_WEIGHT, EVENT_ROW_COUNT_MAX, ID_BYTES_MAX, REPLY_BYTES_MAX } from "../limits.ts";
import { Turn } from "../select/turn.ts";
import type { RowReader } from "../state/lens.ts";
import { rowMessage } from "../state/row-message.ts";
import { StoredRow } from "../state/stored-row.ts";
import { coversAll, coversAny, raiseClock, type Clocks } from "./clocks.ts";
import { DIGEST_BYTES, encodeFeedCursor, type FeedCursor } from "./feed-cursor.ts";
import { batchesOf, birthsOf, lastWritesOf, type AnyRow } from "./row-clocks.ts";

export interface StepPlan {
  readonly table: string;
  readonly since: FeedCursor;
  readonly end: FeedCursor;
  /** The ids that deleted parents hide at the end. */
  readonly hidden: ReadonlySet<string>;
  /** The only rows that may have changed. Absent if that is unknown. */
  readonly ids?: Iterable<string>;
  readonly isReset: boolean;
  /** The step only finds the next cursor, and sends no rows. */
  readonly isSilent?: boolean;
}

/** No past has this digest, so resuming with it is a reset. */
const NO_DIGEST = new Uint8Array(DIGEST_BYTES);

export class FeedStep {
  readonly #context: Context;
  readonly #plan: StepPlan;
  readonly #clocks: Map<string, bigint>;
  readonly #turn = new Turn();
  #event: ChangesEvent;
  #bytes = 0;

  constructor(context: Context, plan: StepPlan) {
    this.#context = context;
    this.#plan = plan;
    // After a reset, the old clocks may name writes that are gone.
    this.#clocks = new Map(plan.isReset ? [] : plan.since.clocks);
    this.#event = ChangesEvent.create({ isReset: plan.isReset });
  }

  /** The cursor after all events. */
  get cursor(): FeedCursor {
    const { since, end, isReset } = this.#plan;
    // A write to another table leaves the cursor as it is.
    const tips = Array.from(this.#clocks, ([device, clock]) => {
      const isSame = !isReset && since.clocks.get(device) === clock;
      return [device, (isSame ? since : end).tips.get(device)!] as const;
    });
    return { ...end, clocks: this.#clocks, tips: new Map(tips) };
  }

  /** Yields at least one event, unless it is aborted. */
  async *events(signal: AbortSignal): AsyncIterable<ChangesEvent> {
    const { read, pause } = this.#context;
    const { table, since, end, isReset } = this.#plan;
    // A caller that stops after an early event repeats the step. If the digest changes in this step, it may be the old
    // one again by then, although the caller has cleared its rows. So only a reset is safe then.
    const keepsDigest = !isReset && equalBytes(since.digest, end.digest);
    const earlyCursor = encodeFeedCursor(table, keepsDigest ? since : { ...since, digest: NO_DIGEST });

    for (const ids of this.#batchesOfIds()) {
      for (const id of ids) {
        if (this.#isFull) {
          yield { ...this.#event, more: true, resume: earlyCursor };
          this.#event = ChangesEvent.create();
          this.#bytes = 0;
          // A rebuild may have begun while the caller was busy.
          await pause?.();
        }
        if (signal.aborted) return;
        const row = new StoredRow(read, { table, id });
        this.#add(row);
        if (this.#turn.isOverAfter(row.cost)) await pause?.();
      }
      if (this.#turn.isOverAfter(0)) await pause?.();
      if (signal.aborted) return;
    }
    yield { ...this.#event, resume: encodeFeedCursor(table, this.cursor) };
  }

  get #isFull(): boolean {
    const { added, changed, deleted } = this.#event;
    return (
      this.#bytes > REPLY_BYTES_MAX || added.length + changed.length + deleted.length >= EVENT_ROW_COUNT_MAX
    );
  }

  /** Yields the ids of the rows to send. They are read again later, because a batch does not outlast a pause. */
  *#batchesOfIds(): Iterable<Iterable<string>> {
    const { table, ids } = this.#plan;
    if (ids !== undefined) return yield ids;
    for (const batch of batchesOf(this.#context.read, table)) {
      const due = batch.rows.filter((row) => this.#isDue(row)).map(({ id }) => id);
      this.#turn.spend(batch.cost);
      yield due;
    }
  }

  #isDue(row: AnyRow): boolean {
    const { read } = this.#context;
    const { since, hidden, isReset, isSilent } = this.#plan;
    const lastWrites = lastWritesOf(read, row);
    if (isSilent || (isReset && !this.#isWithheld(row))) {
      this.#cover(lastWrites);
      this.#cover(birthsOf(read, row));
    }
    if (isSilent) return false;
    return !coversAll(since.clocks, lastWrites) || (isReset && row.exists && !hidden.has(row.id));
  }

  #add(row: StoredRow): void {
    if (this.#isWithheld(row)) return;
    const { read } = this.#context;
    const { since, end, hidden } = this.#plan;
    const births = birthsOf(read, row);
    this.#cover(births);
    this.#cover(lastWritesOf(read, row));
    const isNew = births.size > 0 && !coversAny(since.clocks, births);
    // The next cursor does not cover a row that was inserted during this step, so it would be added twice.
    if (isNew && !coversAny(end.clocks, births)) return;

    if (!row.exists || hidden.has(row.id)) {
      this.#event.deleted.push(row.id);
      this.#bytes += ID_BYTES_MAX + ENTRY_WEIGHT;
      return;
    }
    const { message, bytes } = rowMessage(read, row);
    (isNew ? this.#event.added : this.#event.changed).push(message);
    this.#bytes += bytes;
  }

  /** A new row of a circle may wait for its key. The cursor does not pass it, so that it is still new when it opens. */
  #isWithheld(row: AnyRow): boolean {
    const read: RowReader = this.#context.read;
    if (read.lensOf?.(row.table) === undefined) return false;
    const births = birthsOf(read, row);
    if (births.size === 0 || coversAny(this.#plan.since.clocks, births)) return false;
    return (row instanceof StoredRow ? row : new StoredRow(read, row)).existence === undefined;
  }

  #cover(writes: Clocks): void {
    for (const [device, clock] of writes)
      if (clock <= (this.#plan.end.clocks.get(device) ?? -1n)) raiseClock(this.#clocks, device, clock);
  }
}
