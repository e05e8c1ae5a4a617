/**
 * The query `Activity`, from which an app shows who has done what. It lists the latest writes to some tables, or to one
 * row, from the signed log, latest first. So no writer can change the list afterwards.
 *
 * Each entry says what one write has done to one row. Typing causes many writes, so an author's repeated changes of the
 * same fields are merged. Such an entry has the values and the time of the last write, and the id of the first. Apps
 * make the entry's key from that id, which stays the same while the typing goes on.
 */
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
import { NO_ELEMENT, rowKey, SEEN_FIELD } from "../state/keys.ts";
import type { RowReader } from "../state/lens.ts";
import { timeOf } from "../state/stored-row.ts";
import { fitsInBytes } from "../utf8.ts";
import { ANY_ID, wantedRows, writesBackwards } from "./writes-backwards.ts";

/** The work of decoding one row of a write. `Turn` adds it up to know when to pause. */
const ROW_COST = 16;

export async function activity(
  context: QueryContext<RowsOp>,
  request: ActivityRequest,
): Promise<ActivityReply> {
  request.tables.forEach(checkStoredName);
  if (request.id !== ANY_ID) checkRowId(request.id);
  // A limit of 0 means that the request has none. It needs no maximum, because `REPLY_BYTES_MAX` ends the list too.
  const limit = request.limit || PAGE_COUNT_DEFAULT;

  const writes = writesBackwards(context, request);
  const turn = new Turn();
  const entries: ActivityEntry[] = [];
  /** For each row and author, the entry that was added last. Only that can absorb the next, earlier write. */
  const earliestEntries = new Map<string, ActivityEntry>();
  let bytes = 0;
  for (;;) {
    const next = writes.next();
    if (next.done === true) return { entries, end: next.value };
    // `op` is undefined for a write that does not count, such as a cut one. `wantedRows` then returns no rows.
    const op = next.value;

    // The list is latest first, so the rows within one write are reversed too.
    for (const stored of wantedRows(op, request).reverse()) {
      const lens = (context.read as RowReader).lensOf?.(stored.table);
      const row = lens ? lens.openWrite(stored, op!.author) : stored;
      if (row === undefined) continue;
      // A deletion that replaces no write only prepares an erasure. No user has deleted anything.
      if (row.isDeleted && row.supersedes.length === 0) continue;

      const entry = entryOf(op!, row);
      const key = rowKey(row) + bytesKey(entry.author);
      const later = earliestEntries.get(key);
      if (later !== undefined && canMerge(later, entry)) {
        // The entry keeps its later values, and takes only the id of the earlier write.
        later.write = entry.write;
        continue;
      }

      // A full list ends only at the first write that needs a new entry. So its last entries still absorb earlier
      // typing.
      if (entries.length === limit || bytes > REPLY_BYTES_MAX) return { entries, end: "limit" };
      entries.push(entry);
      earliestEntries.set(key, entry);
      bytes += ActivityEntry.toBinary(entry).length;
    }
    // A write without rows costs as much as one row, so that a long run of them pauses too.
    if (turn.isOverAfter(ROW_COST * (op?.payload.rows.length || 1))) await context.pause?.();
  }
}

/**
 * A *cell* is the write of one field, or of one element of a set. The entry names all fields. To stay small, it leaves
 * out files, large values, and the ids of the writes that each cell replaces.
 */
function entryOf({ id: write, author }: Op<RowsOp>, row: RowWrite): ActivityEntry {
  // `SEEN_FIELD` is an internal set, in which a delete notes which child rows it has seen.
  const written = row.cells.filter(({ field }) => field !== SEEN_FIELD);
  const fields = [...new Set([...written, ...row.texts].map(({ field }) => field))].sort();
  const cells = written
    .filter(({ file, value }) => file === undefined && fitsInBytes(value, ACTIVITY_VALUE_BYTES_MAX))
    .map((cell) => ({ ...cell, supersedes: [] }));
  const action = actionOf(row, fields);
  return { write, author, timeMs: timeOf(write), action, table: row.table, id: row.id, fields, cells };
}

/** Only an insertion has a `birth`, and only a restore writes a row without changing a field. */
function actionOf({ isDeleted, birth }: RowWrite, fields: readonly string[]): string {
  if (isDeleted) return "deleted";
  if (birth !== undefined) return "added";
  return fields.length > 0 ? "changed" : "restored";
}

/**
 * `later.write` is the id of the earliest write that the entry has absorbed, and an id contains its time. The time
 * between two writes is measured from that one, so continuous typing stays one entry.
 */
function canMerge(later: ActivityEntry, earlier: ActivityEntry): boolean {
  if (!onlyReplacesValues(later) || !onlyReplacesValues(earlier)) return false;
  const hasSameFields = later.fields.join("\0") === earlier.fields.join("\0");
  return hasSameFields && timeOf(later.write as IntentionId) - earlier.timeMs < ACTIVITY_PAUSE_MS;
}

/** A later value replaces an earlier one. But each change of a set has its own elements, which merging would lose. */
function onlyReplacesValues({ action, cells }: ActivityEntry): boolean {
  return action === "changed" && cells.every(({ element }) => element === NO_ELEMENT);
}
