/**
 * Tells a stream which rows were written since its last *step*, which is one update that it sends to its caller. The
 * stream then reads those rows, and sends them as they are now. A *position* is an opaque point in this node's log.
 *
 * The store notifies streams with a `Change` once writes are on disk. Its events name the touched rows. But the state
 * may already show later writes. If a step sent only the rows of the change, the caller would see such a later write in
 * some of its rows, and not in the others. So a step always goes up to the present position, and takes the rest from
 * the log.
 *
 *   last step        end of the change        now
 *       ├─── its events ───┼──── the log ──────┤
 */
import { equalBytes } from "@lattice/model";
import type { Change, StreamContext } from "@lattice/store";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { STEP_ROW_COUNT_MAX, STEP_WRITE_COUNT_MAX } from "../limits.ts";
import { rowKey, rowNameOf, type RowName } from "../state/keys.ts";

/** Each event is the `rowKey` of a touched row. */
export type Context = StreamContext<RowsOp, string>;

export class ChangeTracker {
  readonly #context: Context;
  /** Where the last step has ended. */
  #position: Uint8Array;
  /** Where the next `Change` begins. A change has only its end, so this is the end of the one before. */
  #nextChangeStart: Uint8Array;

  /**
   * Create it right after the call of `context.changes`, without an `await`, so that the first change begins here.
   * `since` is the position of a caller that resumes.
   */
  constructor(context: Context, since?: Uint8Array) {
    this.#context = context;
    this.#nextChangeStart = context.position();
    this.#position = since ?? this.#nextChangeStart;
  }

  get position(): Uint8Array {
    return this.#position;
  }

  /**
   * Moves to the present position, and returns the touched rows of these tables. Pass each change of the subscription,
   * in order, and none for the stream's first step. Returns undefined if too much has changed, or if the log no longer
   * knows the last position. The stream then reports a gap.
   */
  advance(tables: ReadonlySet<string>, change?: Change<string>): RowName[] | undefined {
    const now = this.#context.position();
    // The events are only for speed: they save decoding a write, which may be huge. They fit only if the change begins
    // where the last step has ended. Otherwise that step may have covered some of them, so all rows since that step
    // come from the log.
    const usableChange = equalBytes(this.#nextChangeStart, this.#position) ? change : undefined;
    if (change !== undefined) this.#nextChangeStart = change.position;
    // An earlier step has covered this change already, or nothing was written.
    if (equalBytes(now, this.#position)) return [];

    const keys = new Set<string>();
    for (const key of usableChange?.events ?? []) {
      if (!tables.has(rowNameOf(key).table)) continue;
      keys.add(key);
      if (keys.size > STEP_ROW_COUNT_MAX) return undefined;
    }

    const logStart = usableChange?.position ?? this.#position;
    const ops = equalBytes(logStart, now) ? [] : this.#context.opsSince(logStart);
    if (ops === undefined) return undefined;
    let decodedRowCount = 0;
    for (const { payload } of ops) {
      for (const row of payload.rows) if (tables.has(row.table)) keys.add(rowKey(row));
      // Rows of other tables count here too. This loop cannot pause, so all its work must be bounded.
      decodedRowCount += payload.rows.length;
      if (keys.size > STEP_ROW_COUNT_MAX || decodedRowCount > STEP_WRITE_COUNT_MAX) return undefined;
    }

    this.#position = now;
    return Array.from(keys, rowNameOf);
  }
}
