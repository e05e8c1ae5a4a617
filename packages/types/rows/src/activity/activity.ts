/** The query `activity`: what the signed writes have done to rows. */
import { bytesKey, type IntentionId } from "@lattice/model";
import type { Op, QueryContext } from "@lattice/store";
import {
  ActivityEntry,
  type ActivityReply,
  type ActivityRequest,
  type RowsOp,
  type RowWrite,
} from "../gen/lattice/rows/v1/rows.ts";
import {
  ACTIVITY_PAUSE_MS,
  ACTIVITY_VALUE_BYTES_MAX,
  PAGE_COUNT_DEFAULT,
  REPLY_BYTES_MAX,
} from "../limits.ts";
import { checkRowId, checkStoredName } from "../names.ts";
import { Turn } from "../select/turn.ts";
import { rowKey, SEEN_FIELD } from "../state/keys.ts";
import { timeOf } from "../state/stored-row.ts";
import { wantedRows, writesBackwards } from "./writes-backwards.ts";
import { fitsInBytes } from "../utf8.ts";

/** Of decoding one row of a write; see `TURN_COST_MAX`. */
const ROW_COST = 16;

export async function activity(
  context: QueryContext<RowsOp>,
  request: ActivityRequest,
): Promise<ActivityReply> {
  request.tables.forEach(checkStoredName);
  if (request.id !== "") checkRowId(request.id);
  const writes = writesBackwards(context, request);
  const turn = new Turn();
  const entries: ActivityEntry[] = [];
  /** By row and author. */
  const earliest = new Map<string, ActivityEntry>();
  for (let bytes = 0; ;) {
    const { done, value: op } = writes.next();
    if (done) return { entries, end: op ? "checkpoint" : "start" };
    for (const row of wantedRows(op, request).reverse()) {
      // Such a write only prepares an erasure.
      if (row.isDeleted && row.supersedes.length === 0) continue;
      const entry = entryOf(op!, row);
      const key = rowKey(row) + bytesKey(entry.author);
      const later = earliest.get(key);
      if (later !== undefined && continues(later, entry)) {
        later.write = entry.write;
        continue;
      }
      if (entries.length === (request.limit || PAGE_COUNT_DEFAULT) || bytes > REPLY_BYTES_MAX)
        return { entries, end: "limit" };
      entries.push(entry);
      earliest.set(key, entry);
      bytes += ActivityEntry.toBinary(entry).length;
    }
    if (turn.isOverAfter(ROW_COST * (op?.payload.rows.length || 1))) await context.pause?.();
  }
}

function entryOf({ id: write, author }: Op<RowsOp>, row: RowWrite): ActivityEntry {
  const written = row.cells.filter(({ field }) => field !== SEEN_FIELD);
  const fields = [...new Set([...written, ...row.texts].map(({ field }) => field))].sort();
  const cells = written
    .filter(({ file, value }) => file === undefined && fitsInBytes(value, ACTIVITY_VALUE_BYTES_MAX))
    .map((cell) => ({ ...cell, supersedes: [] }));
  const action = actionOf(row, fields);
  return { write, author, timeMs: timeOf(write), action, table: row.table, id: row.id, fields, cells };
}

/** Only a restore writes a row without changing a field. */
function actionOf({ isDeleted, birth }: RowWrite, fields: readonly string[]): string {
  if (isDeleted) return "deleted";
  if (birth !== undefined) return "added";
  return fields.length > 0 ? "changed" : "restored";
}

/** A later value replaces an earlier one, but each change of a set has its own elements. */
function continues(later: ActivityEntry, earlier: ActivityEntry): boolean {
  return (
    [later, earlier].every(
      ({ action, cells }) => action === "changed" && cells.every(({ element }) => element === ""),
    ) &&
    later.fields.join("\0") === earlier.fields.join("\0") &&
    timeOf(later.write as IntentionId) - earlier.timeMs < ACTIVITY_PAUSE_MS
  );
}
