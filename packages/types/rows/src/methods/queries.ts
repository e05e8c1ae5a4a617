/** The methods with which people read. */
import { readRegister } from "@lattice/kvstore/internal";
import { compareBytes, LatticeError } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import {
  CONFLICTS_BYTES_MAX,
  ENTRY_WEIGHT,
  NAME_BYTES_MAX,
  PAGE_COUNT_DEFAULT,
  PAGE_COUNT_MAX,
  REPLY_BYTES_MAX,
  TURN_COST_MAX,
} from "../limits.ts";
import { checkFieldName, checkRowId } from "../names.ts";
import { withoutHidden } from "../parents/hidden.ts";
import { countRows, selectRows } from "../select/select.ts";
import { selectionOf } from "../select/selection.ts";
import { fieldsOf, rowCount, tableNames } from "../state/catalog.ts";
import { readCells } from "../state/cells.ts";
import { fileOf, isFile } from "../state/content.ts";
import { rangeUnder, FIELD, NO_BYTES } from "../state/keys.ts";
import { conflictOf } from "../state/row-message.ts";
import { StoredRow } from "../state/stored-row.ts";
import { RowDraft } from "../write/row-draft.ts";
import { decodeCursor, encodeCursor, invalidCursor } from "./cursor.ts";
import { assertField, assertSelectable, assertTable } from "./known-names.ts";
import { plainRow } from "./plain-row.ts";
import { typedTableName, storedTableName } from "./table-names.ts";
import { decodeUtf8 } from "../utf8.ts";

type Context = QueryContext<v1.RowsOp>;

const KEY_BYTES_MAX = 1024;
/** Reading a rich text parses it, which the search does not count. */
const ROWS_PER_TURN = 50;
/** Imports keep the order of columns in this table. It is listed only on request. */
const COLUMN_ORDERS = "$columns";

/** Beyond the size of a reply, the tables come without their fields. */
export function tables({ read }: Context, { prefix }: v1.TablesRequest): v1.TablesReply {
  let bytes = 0;
  const start = prefix.split("@")[0]!;
  const all = start.length > NAME_BYTES_MAX ? [] : tableNames(read, start);
  const names = all.filter(
    (table) => typedTableName(read, table).startsWith(prefix) && (table !== COLUMN_ORDERS || prefix !== ""),
  );
  return {
    tables: names.map((name) => {
      const own = bytes > 2 * REPLY_BYTES_MAX ? [] : fieldsOf(read, name);
      bytes += own.length * ENTRY_WEIGHT;
      return { name: typedTableName(read, name), count: rowCount(read, name), fields: own };
    }),
  };
}

export function fields({ read }: Context, { table, prefix }: v1.FieldsRequest): v1.FieldsReply {
  assertTable(read, table);
  return { fields: fieldsOf(read, table).filter(({ name }) => name.startsWith(prefix)) };
}

export async function list(context: Context, request: v1.ListRequest): Promise<v1.ListReply> {
  const { read } = context;
  const selection = selectionOf({ ...request, limit: pageCount(request.limit) });
  assertSelectable(read, selection);
  const after = request.cursor.length === 0 ? undefined : decodeCursor(read, selection, request.cursor);
  const rows: v1.Row[] = [];
  let last: StoredRow | undefined;
  let bytes = 0;
  for await (const row of selectRows(context, { ...selection, after })) {
    const plain = rows.length === selection.limit ? undefined : await plainRow(read, row);
    // Most of the weight of a small row is for writes, which a list does not have.
    bytes += (plain?.bytes ?? 0) - row.entryCount * (ENTRY_WEIGHT - 20);
    if (plain === undefined || (last !== undefined && bytes > REPLY_BYTES_MAX))
      return { rows, next: encodeCursor(last!, selection), partial: plain !== undefined };
    if (rows.push({ ...plain.message, writes: [], tips: [] }) % ROWS_PER_TURN === 0) await context.pause?.();
    last = row;
  }
  return { rows, next: NO_BYTES, partial: false };
}

export async function get({ read }: Context, request: v1.GetRequest): Promise<v1.GetReply> {
  assertTable(read, request.table);
  checkRowId(request.id);
  const row = new StoredRow(read, request);
  return row.exists ? { row: (await plainRow(read, row)).message } : {};
}

export function download({ read }: Context, { table, id, field }: v1.DownloadRequest): v1.DownloadReply {
  assertTable(read, table);
  checkFieldName(field);
  const draft = new RowDraft(read, { table, id });
  draft.assertExists();
  assertField(read, table, { field });
  if (isFile(draft.content(field))) return { file: fileOf(field, draft.content(field)) };
  throw new LatticeError("not-found", `${draft.label} has no file in "${field}"`);
}

/** Apps give `defaults`. They know their schema, and count tables and fields that have no rows yet. */
export async function count(context: Context, request: v1.CountRequest): Promise<v1.CountReply> {
  const isOfPeople = request.defaults === "";
  const selection = selectionOf(
    isOfPeople ? { ...request, table: storedTableName(context.read, request.table) } : request,
  );
  if (isOfPeople) assertSelectable(context.read, selection);
  return { count: await countRows(context, selection) };
}

export async function countRelated(context: Context, request: v1.TotalsRequest): Promise<v1.CountReply> {
  const selection = await withoutHidden(context, selectionOf(request), request.relations);
  return { count: await countRows(context, selection) };
}

/** The index has every register with several heads, also those whose heads are equal and those of deleted rows. */
export function conflicts(
  { read }: Context,
  { table, limit, cursor }: v1.ConflictsRequest,
): v1.ConflictsReply {
  if (table !== "") assertTable(read, table);
  const { gte, lt } = table === "" ? { gte: NO_BYTES, lt: Uint8Array.of(0xff) } : rangeUnder(table);
  const isResumed = cursor.length > 0;
  if (
    isResumed &&
    (cursor.length > KEY_BYTES_MAX || compareBytes(cursor, gte) < 0 || compareBytes(cursor, lt) >= 0)
  )
    throw invalidCursor();
  const registers = readCells(read);
  const found: v1.RowConflict[] = [];
  let bytes = 0;
  let cost = 0;
  let row: StoredRow | undefined;
  for (const [key] of registers.conflicts.range({
    lt,
    ...(isResumed ? { gte: cursor } : gte.length > 0 && { gte }),
  })) {
    const isFull = found.length === pageCount(limit);
    if (isFull || bytes > REPLY_BYTES_MAX || ++cost > 4 * TURN_COST_MAX)
      return { conflicts: found, next: key, partial: !isFull, conflicted: found.length > 0 };
    const [name = "", id = "", cell = ""] = decodeUtf8(key).split("\0");
    if (cell[0] !== FIELD || readRegister(registers, key)?.conflicted !== true) continue;
    if (row?.table !== name || row.id !== id) cost += (row = new StoredRow(read, { table: name, id })).cost;
    const field = cell.slice(1);
    if (!row.exists || row.sets.has(field)) continue;
    const conflict = conflictOf(read, row, { field, bytesMax: CONFLICTS_BYTES_MAX });
    bytes += conflict.bytes;
    found.push({ table: typedTableName(read, name), id, ...conflict.message });
  }
  return { conflicts: found, next: NO_BYTES, partial: false, conflicted: found.length > 0 };
}

function pageCount(limit: number): number {
  return Math.min(limit || PAGE_COUNT_DEFAULT, PAGE_COUNT_MAX);
}
