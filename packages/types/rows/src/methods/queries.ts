/**
 * The methods with which people read tables, through the command or a node's page, and the two with which apps count
 * rows.
 *
 * A node knows no schema. So the methods for people refuse tables and fields that no row has, which are probably
 * mistyped. They leave out the rows that a deleted parent hides, as the app does.
 *
 * A list comes in pages. `next` is the cursor for the following page, and is empty after the last. `partial` says that
 * a page has ended before its limit, because of its size or the work.
 */
import { readRegister } from "@lattice/kvstore/internal";
import { compareBytes, LatticeError } from "@lattice/model";
import type { QueryContext, StateRange } from "@lattice/store";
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
import { checkFieldName, checkRowId, isCircleTable } from "../names.ts";
import { markLanguage } from "../order-term.ts";
import { withoutHidden } from "../parents/hidden.ts";
import { isHidden, type Hidden } from "../parents/hidden-rows.ts";
import { RELATIONS_TABLE } from "../parents/relation-rows.ts";
import { assertNotHidden, hiddenIds, idsIn, withHiddenOf } from "../parents/stored-relations.ts";
import { AUTHORS_TABLE } from "../rules.ts";
import { countRows, selectRows } from "../select/select.ts";
import { selectionOf } from "../select/selection.ts";
import { fieldsOf, rowCount, tableNames } from "../state/catalog.ts";
import { readCells } from "../state/cells.ts";
import { fileOf, isFile } from "../state/content.ts";
import { FIELD, NO_BYTES, rangeUnder } from "../state/keys.ts";
import { conflictOf } from "../state/row-message.ts";
import { StoredRow } from "../state/stored-row.ts";
import { decodeUtf8 } from "../utf8.ts";
import { RowDraft } from "../write/row-draft.ts";
import { decodeCursor, encodeCursor, invalidCursor } from "./cursor.ts";
import { assertField, assertTable, isField } from "./known-names.ts";
import { plainRow } from "./plain-row.ts";
import { selectionForPeople } from "./selection-for-people.ts";
import { storedTableName, typedTableName } from "./table-names.ts";

type Context = QueryContext<v1.RowsOp>;

/**
 * An import of CSV notes the order of its columns in `$columns`, and an app notes in `$read` how far a person has read.
 * These, the stored relations and the names of copied authors are internal, so `tables` lists them only if the request has a prefix that matches them.
 */
const INTERNAL_TABLES: readonly string[] = ["$columns", "$read", RELATIONS_TABLE, AUTHORS_TABLE];
/** After this size, the further tables of a reply come without their fields. */
const TABLE_FIELDS_BYTES_MAX = 2 * REPLY_BYTES_MAX;

/**
 * The search pauses by itself, but does not count the work of parsing rich texts. So a list also pauses after this many
 * rows.
 */
const ROWS_PER_TURN = 50;
/**
 * The estimated size of a row includes `ENTRY_WEIGHT` for each field. A list leaves out which write has set a field,
 * and so needs only about 20 bytes of that. Subtracting the rest lets a page have more rows.
 */
const UNLISTED_ENTRY_WEIGHT = ENTRY_WEIGHT - 20;

/** The cursor of conflicts is a key of the state, and no such key is longer. */
const KEY_BYTES_MAX = 1024;
/** `conflicts` does not pause, so a page ends after this much work. */
const CONFLICTS_COST_MAX = 4 * TURN_COST_MAX;

/** The counts of a circle's tables include hidden rows, because a list of all circles cannot link each. */
export function tables(context: Context, request: v1.TablesRequest): Promise<v1.TablesReply> {
  return withHiddenOf(context, { table: "" }, (hidden) => listTables(context, request, hidden));
}

function listTables({ read }: Context, { prefix }: v1.TablesRequest, hidden: Hidden): v1.TablesReply {
  // People write a table's write rule after "@", but the stored name has another character there. So the search uses
  // only the part before it, and the loop compares the whole prefix.
  const storedPrefix = prefix.split("@")[0]!;
  // A prefix that is longer than any name matches nothing. It is not looked up, because it might be too long for a key.
  const candidates = storedPrefix.length > NAME_BYTES_MAX ? [] : tableNames(read, storedPrefix);

  const listed: v1.Table[] = [];
  let bytes = 0;
  for (const table of candidates) {
    const name = typedTableName(read, table);
    if (!name.startsWith(prefix) || (INTERNAL_TABLES.includes(table) && prefix === "")) continue;
    const shownCount = rowCount(read, table) - idsIn(hidden, table).size;
    if (shownCount === 0) continue;
    const ownFields = bytes > TABLE_FIELDS_BYTES_MAX ? [] : fieldsOf(read, table);
    bytes += ownFields.length * ENTRY_WEIGHT;
    listed.push({ name, count: shownCount, fields: ownFields });
  }
  return { tables: listed };
}

export function fields({ read }: Context, { table, prefix }: v1.FieldsRequest): v1.FieldsReply {
  assertTable(read, table);
  return { fields: fieldsOf(read, table).filter(({ name }) => name.startsWith(prefix)) };
}

export async function list(context: Context, request: v1.ListRequest): Promise<v1.ListReply> {
  const { read } = context;
  assertTable(read, request.table);
  const orderBy = request.orderBy.map((typed) =>
    markLanguage(typed, (name) => isField(read, request.table, name)),
  );
  const selection = selectionForPeople(read, { ...request, orderBy, limit: pageSize(request.limit) });
  const after = request.cursor.length === 0 ? undefined : decodeCursor(read, selection, request.cursor);
  const hidden = await hiddenIds(context, request);

  const rows: v1.Row[] = [];
  let last: StoredRow | undefined;
  let bytes = 0;
  // The search goes on beyond the limit. So a page gets a cursor only if a further row exists.
  for await (const row of selectRows(context, { ...selection, after, hidden })) {
    if (rows.length === selection.limit)
      return { rows, next: encodeCursor(last!, selection), partial: false };

    const plain = await plainRow(read, row);
    bytes += plain.bytes - row.entryCount * UNLISTED_ENTRY_WEIGHT;
    // The first row of a page may have any size.
    if (last !== undefined && bytes > REPLY_BYTES_MAX)
      return { rows, next: encodeCursor(last, selection), partial: true };

    // A list leaves out which writes have made the row. `get` has those.
    rows.push({ ...plain.message, writes: [], tips: [] });
    last = row;
    if (rows.length % ROWS_PER_TURN === 0) await context.pause?.();
  }
  return { rows, next: NO_BYTES, partial: false };
}

export async function get(context: Context, request: v1.GetRequest): Promise<v1.GetReply> {
  const { read } = context;
  assertTable(read, request.table);
  checkRowId(request.id);
  return await withHiddenOf(context, request, async (hidden) => {
    const row = new StoredRow(read, request);
    if (!row.exists || isHidden(hidden, row)) return {};
    const { message } = await plainRow(read, row);
    return { row: message };
  });
}

/** Returns the reference to the file in a field. The caller gets the content with that. */
export function download(context: Context, request: v1.DownloadRequest): Promise<v1.DownloadReply> {
  return withHiddenOf(context, request, () => fileIn(context, request));
}

function fileIn(context: Context, { table, id, field }: v1.DownloadRequest): v1.DownloadReply {
  const { read } = context;
  assertTable(read, table);
  checkFieldName(field);
  // Nothing is written. The draft only gives the same errors for a missing row as the commands do.
  const draft = new RowDraft(read, { table, id });
  draft.assertExists();
  assertNotHidden(context, { table, id });
  assertField(read, table, { field });

  const content = draft.content(field);
  if (isFile(content)) return { file: fileOf(field, content) };
  throw new LatticeError("not-found", `${draft.label} has no file in "${field}"`);
}

/**
 * Both people and apps call this. It tells them apart by `defaults`: apps always give those, at least "{}", and people
 * never do. Apps use stored names, know their schema, and may count tables and fields that have no rows yet.
 */
export async function count(context: Context, request: v1.CountRequest): Promise<v1.CountReply> {
  const isFromPerson = request.defaults === "";
  if (!isFromPerson) return { count: await countRows(context, selectionOf(request)) };
  const table = storedTableName(context.read, request.table);
  const selection = selectionForPeople(context.read, { ...request, table });
  return await withHiddenOf(context, { table }, async (hidden) => ({
    count: await countRows(context, { ...selection, hidden: idsIn(hidden, table) }),
  }));
}

/** For apps. It leaves out the rows that a deleted parent row hides. */
export async function countRelated(context: Context, request: v1.TotalsRequest): Promise<v1.CountReply> {
  const selection = await withoutHidden(context, selectionOf(request), request.relations);
  return { count: await countRows(context, selection) };
}

/** Lists the fields that have different concurrent values, in one table or, without a name, in all. */
export function conflicts(context: Context, request: v1.ConflictsRequest): Promise<v1.ConflictsReply> {
  if (request.table !== "") assertTable(context.read, request.table);
  return withHiddenOf(context, request, (hidden) => listConflicts(context, request, hidden));
}

/**
 * Walks an index of all *cells* with concurrent writes. A cell is a field, an element of a set, or a fact such as
 * whether the row exists. The key of a field there is `table 0 id 0 "f" field`, with `0` for a zero byte. Many entries
 * are not conflicts for a reader: other kinds of cells, equal values, deleted rows, and fields that a set of the same
 * name hides. The reply's `conflicted` makes the command print how to end a conflict.
 */
function listConflicts(
  { read }: Context,
  { table: wantedTable, limit, cursor }: v1.ConflictsRequest,
  hidden: Hidden,
): v1.ConflictsReply {
  const range = rangeOfConflicts(wantedTable, cursor);
  const registers = readCells(read);

  const found: v1.RowConflict[] = [];
  let bytes = 0;
  let cost = 0;
  let row: StoredRow | undefined;
  for (const [key] of registers.conflicts.range(range)) {
    cost += 1;
    const isFull = found.length === pageSize(limit);
    if (isFull || bytes > REPLY_BYTES_MAX || cost > CONFLICTS_COST_MAX)
      return { conflicts: found, next: key, partial: !isFull, conflicted: found.length > 0 };

    const [table = "", id = "", cell = ""] = decodeUtf8(key).split("\0");
    // Sealed values differ even if they are equal, and only an app can end their conflict.
    if (wantedTable === "" && isCircleTable(table)) continue;
    // Each admin's app writes the relations that it knows, so their conflicts are not for people.
    if ((wantedTable === "" && table === RELATIONS_TABLE) || isHidden(hidden, { table, id })) continue;
    if (cell[0] !== FIELD || readRegister(registers, key)?.conflicted !== true) continue;

    // The keys of a row are neighbours, so each row is read once.
    if (row?.table !== table || row.id !== id) {
      row = new StoredRow(read, { table, id });
      cost += row.cost;
    }
    const field = cell.slice(1);
    if (!row.exists || row.sets.has(field)) continue;

    const conflict = conflictOf(read, row, { field, bytesMax: CONFLICTS_BYTES_MAX });
    bytes += conflict.bytes;
    found.push({ table: typedTableName(read, table), id, ...conflict.message });
  }
  return { conflicts: found, next: NO_BYTES, partial: false, conflicted: found.length > 0 };
}

/** The cursor is the first key of the page. It comes from the caller, so it must be within the table. */
function rangeOfConflicts(table: string, cursor: Uint8Array): StateRange {
  // Keys are UTF-8, which has no byte 0xff.
  const { gte, lt } = table === "" ? { gte: NO_BYTES, lt: Uint8Array.of(0xff) } : rangeUnder(table);
  // For all tables, the empty lower bound is left out, which means the same.
  if (cursor.length === 0) return table === "" ? { lt } : { lt, gte };

  const isWithinTable = compareBytes(cursor, gte) >= 0 && compareBytes(cursor, lt) < 0;
  if (cursor.length > KEY_BYTES_MAX || !isWithinTable) throw invalidCursor();
  return { lt, gte: cursor };
}

/** A limit of 0 means that the request has none. */
function pageSize(limit: number): number {
  return Math.min(limit || PAGE_COUNT_DEFAULT, PAGE_COUNT_MAX);
}
