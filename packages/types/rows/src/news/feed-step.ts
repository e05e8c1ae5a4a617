/** One step of the stream `Changes`: it finds the rows between two cursors, and packs them into events. */
import { coversAll, coversAny, raiseClock, type Clocks } from "@lattice/store/internal/clocks";
import type { FeedCursor, Step, StepSpan } from "@lattice/store/internal/feed";
import type { Context } from "../follow/change-tracker.ts";
import { ChangesEvent } from "../gen/lattice/rows/v1/rows.ts";
import { ENTRY_WEIGHT, EVENT_ROW_COUNT_MAX, ID_BYTES_MAX, REPLY_BYTES_MAX } from "../limits.ts";
import { Turn } from "../select/turn.ts";
import type { RowReader } from "../state/lens.ts";
import { rowMessage } from "../state/row-message.ts";
import { StoredRow } from "../state/stored-row.ts";
import { batchesOf, birthsOf, lastWritesOf, type AnyRow } from "./row-clocks.ts";

interface StepPlan extends StepSpan {
  readonly table: string;
  /** The ids that deleted parents hide at the end. */
  readonly hidden: ReadonlySet<string>;
  /** The only rows that may have changed. Absent if that is unknown. */
  readonly ids?: Iterable<string>;
  /** The step only finds the next cursor, and sends no rows. */
  readonly isSilent?: boolean;
}

export class FeedStep implements Step<ChangesEvent> {
  readonly #context: Context;
  readonly #plan: StepPlan;
  readonly #clocks: Map<string, bigint>;
  readonly #turn = new Turn();
  #event = ChangesEvent.create();
  #bytes = 0;

  constructor(context: Context, plan: StepPlan) {
    this.#context = context;
    this.#plan = plan;
    // After a reset, the old clocks may name writes that are gone.
    this.#clocks = new Map(plan.isReset ? [] : plan.since.clocks);
  }

  /** It lists only the writers of the table. */
  get cursor(): FeedCursor {
    const { since, end, isReset } = this.#plan;
    // A write to another table leaves the cursor as it is.
    const tips = Array.from(this.#clocks, ([device, clock]) => {
      const isSame = !isReset && since.clocks.get(device) === clock;
      return [device, (isSame ? since : end).tips.get(device)!] as const;
    });
    return { ...end, clocks: this.#clocks, tips: new Map(tips) };
  }

  async *pages(signal: AbortSignal): AsyncIterable<ChangesEvent> {
    const { read, pause } = this.#context;
    const { table } = this.#plan;

    for (const ids of this.#batchesOfIds()) {
      for (const id of ids) {
        if (this.#isFull) {
          yield { ...this.#event, more: true };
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
    yield this.#event;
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
