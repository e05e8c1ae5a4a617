/**
 * Finds the writes to some rows, latest first, for a list of activity. Core; no I/O.
 *
 * There are two ways. Each write to a row lists in `supersedes` the row's latest writes before it, and the state has
 * the very latest, its *heads*. So for a few rows, it follows those links, which needs no search however old the writes
 * are. For many rows, it reads the log backwards instead.
 */
import { HEAD_COUNT_MAX, readHeads } from "@lattice/kvstore/internal";
import { compareBytes, equalBytes, ID_BYTES, type IntentionId } from "@lattice/model";
import type { Op, QueryContext } from "@lattice/store";
import type { ActivityRequest, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { ACTIVITY_START_COUNT_MAX } from "../limits.ts";
import { readCells } from "../state/cells.ts";
import { cellKey, CELLS, EXISTENCE, rangeUnder, rowNameOf, type RowName } from "../state/keys.ts";
import { decodeUtf8 } from "../utf8.ts";

type Context = QueryContext<RowsOp>;

/**
 * It yields undefined for a write that does not count, so that the caller can still pause there. It returns why the
 * writes end: there are no earlier ones, or a checkpoint has replaced them.
 */
type Writes = Generator<Op<RowsOp> | undefined, "start" | "checkpoint">;

/** The `id` of a request for all rows of its tables. */
export const ANY_ID = "";

/** May include writes to other rows, so pass each to `wantedRows`. */
export function* writesBackwards(context: Context, request: ActivityRequest): Writes {
  const { log, op } = context;
  const rows = rowsIfFew(context, request);
  if (rows !== undefined) return yield* alongLinks(context, request, rows);

  // `rowsIfFew` returns undefined only if there is a log.
  for (let id = log!.idBefore(); id !== undefined; id = log!.idBefore(id)) yield op(id);
  return log!.isPruned() ? "checkpoint" : "start";
}

/** Returns the parts of a write that the request asks for. */
export function wantedRows(op: Op<RowsOp> | undefined, { tables, id }: ActivityRequest): RowWrite[] {
  if (op === undefined) return [];
  return op.payload.rows.filter((row) => tables.includes(row.table) && (id === ANY_ID || row.id === id));
}

/**
 * Returns the wanted rows, also deleted ones, or undefined if there are many and the log can be read instead. A view of
 * the store at an earlier time has no log, so it always gets the rows. A row is listed once for each of its entries in
 * the state, which is harmless, because `takeLatest` drops the repeated ids.
 */
function rowsIfFew({ read, log }: Context, { tables, id }: ActivityRequest): RowName[] | undefined {
  if (id !== ANY_ID) return tables.map((table) => ({ table, id }));
  const rows: RowName[] = [];
  for (const table of tables) {
    for (const [key] of read.table(CELLS).range(rangeUnder(table))) {
      rows.push(rowNameOf(decodeUtf8(key)));
      if (rows.length > ACTIVITY_START_COUNT_MAX && log !== undefined) return undefined;
    }
  }
  return rows;
}

function* alongLinks(context: Context, request: ActivityRequest, rows: readonly RowName[]): Writes {
  // Every write to a row also writes the cell that says whether it exists. So the heads of that cell are the row's
  // latest writes.
  const cells = readCells(context.read);
  const heads = rows.flatMap((row) => readHeads(cells, cellKey(row, EXISTENCE), HEAD_COUNT_MAX));
  const pending = heads.map(({ id }) => id);

  let isPruned = false;
  while (pending.length > 0) {
    const id = takeLatest(pending);
    const countingOp = context.op(id);
    // A write that counts may build on one that a revocation has cut. That is not listed, but its links are followed.
    const op = countingOp ?? context.cutOp?.(id);
    // A write is missing if the log begins at a checkpoint that has replaced it. Without a log to ask, that is assumed
    // to be the cause.
    if (op === undefined) isPruned = context.log?.isPruned() ?? true;

    for (const earlier of wantedRows(op, request).flatMap(({ supersedes }) => supersedes)) {
      // Nothing has checked the links of a cut write. One that does not lead back in time could make this loop endless.
      const isValidLink = earlier.length === ID_BYTES && compareBytes(earlier, id) < 0;
      if (isValidLink) pending.push(earlier as IntentionId);
    }
    yield countingOp;
  }
  return isPruned ? "checkpoint" : "start";
}

/**
 * Removes the latest id, with all its copies, because several links can lead to one write. An id starts with its time.
 */
function takeLatest(ids: IntentionId[]): IntentionId {
  ids.sort(compareBytes);
  const latest = ids.pop()!;
  while (ids.length > 0 && equalBytes(ids.at(-1)!, latest)) ids.pop();
  return latest;
}
