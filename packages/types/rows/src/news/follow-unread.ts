/**
 * The stream `FollowUnread`, which gives an app the rows of a table that its person has not read.
 *
 * A *mark* has the clocks of the births that were read, in one group or in all. The stream knows only the marks of its
 * request. Marks only grow, so the app applies later ones itself, and that is why each row comes with its births. A row
 * that has moved between groups also comes with its `Stays`, by which the app judges it. A row that may fail
 * the app's schema comes with the values in doubt, as in `FollowTotals`.
 */
import { equalBytes } from "@lattice/model";
import {
  coversAny,
  decodeClocks,
  deviceOf,
  encodeClocks,
  joinClocks,
  type Clocks,
} from "@lattice/store/internal/clocks";
import type { Context } from "../follow/change-tracker.ts";
import { followTable, type Summary } from "../follow/follow-table.ts";
import { UnreadEvent, UnreadRow, type UnreadRequest } from "../gen/lattice/rows/v1/rows.ts";
import { ENTRY_WEIGHT, ID_BYTES_MAX, REPLY_BYTES_MAX } from "../limits.ts";
import { checkFieldName } from "../names.ts";
import { readerOf, selectionOf, type Selection } from "../select/selection.ts";
import { Turn } from "../select/turn.ts";
import type { RowReader } from "../state/lens.ts";
import { passesLens, StoredRow } from "../state/stored-row.ts";
import { fieldChecksOf, type FieldCheck } from "../totals/field-check.ts";
import { groupOf } from "./group.ts";
import { batchesOf, birthsOf, type AnyRow } from "./row-clocks.ts";
import { Stays } from "./stays.ts";

const CLOCK_MAX = 2n ** 64n - 1n;

export function followUnread(
  context: Context,
  request: UnreadRequest,
  signal: AbortSignal,
): AsyncIterable<UnreadEvent> {
  const unread = new UnreadRows(context, request);
  const summary: Summary<UnreadEvent> = {
    table: request.table,
    relations: request.relations,
    gap: UnreadEvent.create({ isGap: true }),
    async load(hidden) {
      const turn = new Turn();
      for (const batch of batchesOf(context.read, request.table)) {
        for (const row of batch.rows) unread.load(row, hidden);
        if (turn.isOverAfter(batch.cost)) await context.pause?.();
        if (signal.aborted) return;
      }
    },
    update: (row, isVisible) => unread.update(row, isVisible),
    events: (isFirst) => unread.takeEvents(isFirst),
  };
  return followTable(context, summary, signal);
}

class UnreadRows {
  readonly #read: RowReader;
  readonly #by: string;
  readonly #selection: Selection;
  readonly #checks: readonly FieldCheck[];
  /** Also covers all writes of the person's own devices. */
  readonly #readInAll: Clocks;
  readonly #markByGroup = new Map<string, Clocks>();
  /** Undefined unless the request asks for them. */
  readonly #stays: Stays | undefined;
  /** What the caller has. */
  readonly #sent = new Map<string, UnreadRow>();
  /** What the next step sends. Undefined is a row that is no longer unread. */
  readonly #unsent = new Map<string, UnreadRow | undefined>();

  constructor(context: Context, request: UnreadRequest) {
    this.#read = context.read;
    this.#by = request.by;
    this.#selection = selectionOf(request);
    this.#checks = fieldChecksOf(request.accepted);
    if (request.by !== "") checkFieldName(request.by);
    const { table, by } = request;
    const defaultGroup = groupOf(this.#selection.defaults.get(by));
    this.#stays =
      request.withStays && by !== "" ? new Stays(context, { table, by, defaultGroup }) : undefined;
    const own = new Map(request.ownDevices.map((key) => [deviceOf(key), CLOCK_MAX]));
    this.#readInAll = joinClocks(own, decodeClocks(request.readInAll));
    for (const { group, clocks } of request.marks)
      this.#markByGroup.set(
        group,
        joinClocks(this.#markByGroup.get(group) ?? new Map(), decodeClocks(clocks)),
      );
  }

  /** Most rows are read, so this decodes the id only for the others. */
  load(row: AnyRow, hidden: ReadonlySet<string> | undefined): void {
    const unread = row.exists ? this.#asUnread(row) : undefined;
    if (unread === undefined || hidden?.has(unread.id) === true) return;
    if (passesLens(this.#read, row)) this.#unsent.set(unread.id, unread);
  }

  update(row: AnyRow, isVisible: boolean): void {
    const unread = isVisible ? this.#asUnread(row) : undefined;
    if (isSame(unread, this.#sent.get(row.id))) this.#unsent.delete(row.id);
    else this.#unsent.set(row.id, unread);
  }

  /** The first step has an event even if no row is unread. */
  *takeEvents(isFirst: boolean): Iterable<UnreadEvent> {
    this.#stays?.forgetWrites();
    if (!isFirst && this.#unsent.size === 0) return;
    let event = UnreadEvent.create({ isFirst });
    let bytes = 0;
    for (const [id, row] of this.#unsent) {
      if (bytes > REPLY_BYTES_MAX) {
        yield { ...event, more: true };
        event = UnreadEvent.create();
        bytes = 0;
      }
      bytes += ENTRY_WEIGHT + ID_BYTES_MAX + (row === undefined ? 0 : weightOf(row));
      if (row === undefined) {
        this.#sent.delete(id);
        event.gone.push(id);
      } else {
        // The values may be large, so they are not kept. No row equals the entry then, and each change sends it again.
        this.#sent.set(id, row.unchecked === undefined ? row : { ...row, unchecked: "" });
        event.rows.push(row);
      }
    }
    this.#unsent.clear();
    yield event;
  }

  #asUnread(row: AnyRow): UnreadRow | undefined {
    const births = birthsOf(this.#read, row);
    if (births.size === 0 || coversAny(this.#readInAll, births)) return undefined;
    const group = groupOf(this.#by === "" ? null : readerOf(row, this.#selection)(this.#by));
    const moved = this.#stays?.of(row, group, births);
    const arrival = moved === undefined ? births : decodeClocks(moved.stays[0]!.clocks);
    const mark = this.#markByGroup.get(group);
    if (mark !== undefined && coversAny(mark, arrival)) return undefined;
    const inDoubt = this.#valuesInDoubt(row);
    return { id: row.id, group, stays: [], ...moved, ...inDoubt, births: encodeClocks(births) };
  }

  #valuesInDoubt(row: AnyRow): Pick<UnreadRow, "unchecked"> {
    // A scan has no lens, and so would give the sealed values of a circle.
    const opened = this.#read.lensOf?.(row.table) ? new StoredRow(this.#read, row) : row;
    const entries = this.#checks.flatMap((check) => {
      const value = opened.value(check.field);
      if (check.accepts(value)) return [];
      return [value === undefined ? [check.field] : [check.field, value]];
    });
    return entries.length === 0 ? {} : { unchecked: JSON.stringify(entries) };
  }
}

/** This is an upper bound of the bytes beside the id, because a code unit takes at most three in UTF-8. */
function weightOf({ group, births, stays, unchecked = "" }: UnreadRow): number {
  const ofStays = stays.reduce(
    (sum, stay) => sum + ENTRY_WEIGHT + 3 * stay.group.length + stay.clocks.length,
    0,
  );
  return 3 * (group.length + unchecked.length) + births.length + ofStays;
}

function isSame(a: UnreadRow | undefined, b: UnreadRow | undefined): boolean {
  return a === undefined || b === undefined
    ? a === b
    : equalBytes(UnreadRow.toBinary(a), UnreadRow.toBinary(b));
}
