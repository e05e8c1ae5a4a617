/** Spreads the rows of a step over events of a bounded size. Core; no I/O. */
import type { FollowEvent, Result, Row, TableChange } from "../gen/lattice/rows/v1/rows.ts";
import { EVENT_ROW_COUNT_MAX, ID_BYTES_MAX, NAME_BYTES_MAX, REPLY_BYTES_MAX } from "../limits.ts";
import type { RowName } from "../state/keys.ts";
import type { Sized } from "../state/row-message.ts";

export class EventPacker {
  #full: FollowEvent[] = [];
  #event: FollowEvent = emptyEvent(true);
  #count = 0;
  #bytes = 0;

  addResult(query: number, { message, bytes }: Sized<Row>): void {
    this.#makeRoom(bytes);
    this.#result(query).rows.push(message);
  }

  endResult(query: number, hasMore: boolean): void {
    this.#result(query).hasMore = hasMore;
  }

  /** Without a row, it is deleted. */
  addChange({ table, id }: RowName, row: Sized<Row> | undefined): void {
    this.#makeRoom(NAME_BYTES_MAX + (row?.bytes ?? ID_BYTES_MAX));
    const { changes } = this.#event;
    let change: TableChange | undefined = changes.find((each) => each.table === table);
    if (change === undefined) changes.push((change = { table, rows: [], deleted: [] }));
    if (row === undefined) change.deleted.push(id);
    else change.rows.push(row.message);
  }

  endStep(position: Uint8Array): void {
    this.#event.position = position;
    this.#close();
  }

  /** Drops what was not taken. */
  gap(): FollowEvent {
    return { ...emptyEvent((this.#full[0] ?? this.#event).isFirst), isGap: true };
  }

  /** Returns the events that are complete. */
  take(): FollowEvent[] {
    return this.#full.splice(0);
  }

  #result(query: number): Result {
    const { results } = this.#event;
    if (results.at(-1)?.query !== query) results.push({ query, rows: [], hasMore: false });
    return results.at(-1)!;
  }

  #makeRoom(bytes: number): void {
    if (this.#count === EVENT_ROW_COUNT_MAX || (this.#count > 0 && this.#bytes + bytes > REPLY_BYTES_MAX))
      this.#close();
    this.#count += 1;
    this.#bytes += bytes;
  }

  #close(): void {
    this.#full.push(this.#event);
    this.#event = emptyEvent(false);
    this.#count = 0;
    this.#bytes = 0;
  }
}

function emptyEvent(isFirst: boolean): FollowEvent {
  return { isFirst, results: [], changes: [], position: new Uint8Array(), isGap: false };
}
