/**
 * Finds the writes to some rows, latest first. Core; no I/O.
 *
 * Each write to a row supersedes those before it, so a few rows need no search, however old their writes are. For many rows, the
 * log itself is read.
 */
import { HEAD_COUNT_MAX, readHeads } from "@lattice/kvstore/internal";
import { compareBytes, equalBytes, ID_BYTES, type IntentionId } from "@lattice/model";
import type { Op, QueryContext } from "@lattice/store";
import type { ActivityRequest, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { ACTIVITY_START_COUNT_MAX } from "../limits.ts";
import { readCells } from "../state/cells.ts";
import { rangeUnder, cellKey, CELLS, EXISTENCE, rowNameOf, type RowName } from "../state/keys.ts";
import { decodeUtf8 } from "../utf8.ts";

type Context = QueryContext<RowsOp>;

/** Undefined stands for a write that does not count. The result says whether a checkpoint has replaced earlier ones. */
type Writes = Generator<Op<RowsOp> | undefined, boolean>;

/** May include writes to other rows. */
export function* writesBackwards(context: Context, request: ActivityRequest): Writes {
  const { log, op } = context;
  const rows = fewRows(context, request);
  if (rows !== undefined) return yield* superseded(context, request, rows);
  for (let id = log!.idBefore(); id !== undefined; id = log!.idBefore(id)) yield op(id);
  return log!.isPruned();
}

export function wantedRows(op: Op<RowsOp> | undefined, { tables, id }: ActivityRequest): RowWrite[] {
  return op?.payload.rows.filter((row) => tables.includes(row.table) && (id === "" || row.id === id)) ?? [];
}

/** Includes deleted rows. Undefined if there are many, and the log can be read instead. */
function fewRows({ read, log }: Context, { tables, id }: ActivityRequest): RowName[] | undefined {
  if (id !== "") return tables.map((table) => ({ table, id }));
  const rows: RowName[] = [];
  for (const table of tables)
    for (const [key] of read.table(CELLS).range(rangeUnder(table)))
      if (rows.push(rowNameOf(decodeUtf8(key))) > ACTIVITY_START_COUNT_MAX && log !== undefined)
        return undefined;
  return rows;
}

function* superseded(context: Context, request: ActivityRequest, rows: readonly RowName[]): Writes {
  const cells = readCells(context.read);
  const heads = rows.flatMap((row) => readHeads(cells, cellKey(row, EXISTENCE), HEAD_COUNT_MAX));
  const pending = heads.map(({ id }) => id);
  let isPruned = false;
  while (pending.length > 0) {
    const id = pending.sort(compareBytes).pop()!;
    while (pending.length > 0 && equalBytes(pending.at(-1)!, id)) pending.pop();
    const counted = context.op(id);
    // A write that counts may build on a cut one, which nothing has checked.
    const op = counted ?? context.cutOp?.(id);
    if (op === undefined) isPruned = context.log?.isPruned() ?? true;
    for (const earlier of wantedRows(op, request).flatMap(({ supersedes }) => supersedes))
      if (earlier.length === ID_BYTES && compareBytes(earlier, id) < 0) pending.push(earlier as IntentionId);
    yield counted;
  }
  return isPruned;
}
