/**
 * Tells a stream which rows writes have touched since its last step.
 *
 * A change is published when it is on disk, but the state already shows later writes. So a step also takes those from the log,
 * or it would show only the rows of theirs that the change has touched too.
 */
import { equalBytes } from "@lattice/model";
import type { Change, StreamContext } from "@lattice/store";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { STEP_ROW_COUNT_MAX, STEP_WRITE_COUNT_MAX } from "../limits.ts";
import { rowKey, rowNameOf, type RowName } from "../state/keys.ts";

export type Context = StreamContext<RowsOp, string>;

export class ChangeTracker {
  readonly #context: Context;
  #position: Uint8Array;
  /** Where the next change begins, as far as that is known. */
  #published: Uint8Array;

  /** To be created right after the call of `changes`. */
  constructor(context: Context, since?: Uint8Array) {
    this.#context = context;
    this.#published = context.position();
    this.#position = since ?? this.#published;
  }

  get position(): Uint8Array {
    return this.#position;
  }

  /** Moves to the current position. Returns undefined if too much has changed, or if the past has. */
  advance(tables: ReadonlySet<string>, change?: Change<string>): RowName[] | undefined {
    const now = this.#context.position();
    // The events save decoding a write, which may be huge.
    const next = equalBytes(this.#published, this.#position) ? change : undefined;
    this.#published = change?.position ?? this.#published;
    if (equalBytes(now, this.#position)) return [];
    const keys = new Set<string>();
    for (const key of next?.events ?? []) {
      if (tables.has(rowNameOf(key).table) && keys.add(key).size > STEP_ROW_COUNT_MAX) return undefined;
    }
    const from = next?.position ?? this.#position;
    const ops = equalBytes(from, now) ? [] : this.#context.opsSince(from);
    if (ops === undefined) return undefined;
    let count = 0;
    for (const { payload } of ops) {
      for (const row of payload.rows) if (tables.has(row.table)) keys.add(rowKey(row));
      count += payload.rows.length;
      if (keys.size > STEP_ROW_COUNT_MAX || count > STEP_WRITE_COUNT_MAX) return undefined;
    }
    this.#position = now;
    return Array.from(keys, rowNameOf);
  }
}
