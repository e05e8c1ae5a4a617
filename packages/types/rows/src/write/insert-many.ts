/**
 * The method `InsertMany`, which takes new rows as columns and inserts them in one write. The op is the one that `Write`
 * would submit, so nothing that reads ops knows about columns, and nodes of every release can apply it.
 *
 * New rows with valid values skip the drafts and the undo. Any other request is passed to `Write` as a list of
 * insertions. So that method alone seals the values of circles, replaces deleted rows, and says what is wrong with a row.
 */
import { counted, LatticeError } from "@lattice/model";
import {
  Change,
  Change_Kind,
  type Column,
  type InsertManyReply,
  type InsertManyRequest,
  type RowWrite,
  type WriteRequest,
} from "../gen/lattice/rows/v1/rows.ts";
import { isCanonical, parseJson } from "../json.ts";
import { INSERTED_CELL_COUNT_MAX, INSERTED_ROW_COUNT_MAX, VALUE_BYTES_MAX } from "../limits.ts";
import { checkFieldName, checkStoredName, idProblem, isCircleTable, OPEN_NAME_MARK } from "../names.ts";
import { StoredRow } from "../state/stored-row.ts";
import { fitsInBytes } from "../utf8.ts";
import { FirstCell, firstWrite, isUnwritten } from "./first-write.ts";
import { assertAllowed, checkSize, opOf, type Context } from "./submit.ts";
import { inOrder } from "./when-linked.ts";

/** The line of a row that lacks the field. */
const NO_VALUE = "";

interface SplitColumn extends Omit<Column, "values"> {
  /** One for each row. */
  readonly lines: readonly string[];
}

interface Rows extends Omit<InsertManyRequest, "columns"> {
  readonly columns: readonly SplitColumn[];
}

export async function insertMany(
  context: Context,
  request: InsertManyRequest,
  write: (context: Context, request: Partial<WriteRequest>) => Promise<unknown>,
): Promise<InsertManyReply> {
  const rows = splitColumns(request);
  if (rows.ids.length === 0) return {};
  await inOrder(context, async () => {
    const writes = firstWritesOf(context, rows);
    if (writes === undefined) return await write(context, { changes: changesOf(rows) });
    checkSize(writes);
    for (const each of writes) assertAllowed(context, each);
    return await context.submit(opOf(writes));
  });
  return {};
}

function splitColumns({ table, ids, columns }: InsertManyRequest): Rows {
  if (ids.length > INSERTED_ROW_COUNT_MAX || ids.length * columns.length > INSERTED_CELL_COUNT_MAX)
    throw new LatticeError(
      "too-large",
      `one call takes at most ${INSERTED_ROW_COUNT_MAX} rows and ${INSERTED_CELL_COUNT_MAX} lines: split it`,
    );
  const fields = new Set<string>();
  const split = ({ field, values, refersTo }: Column): SplitColumn => {
    checkFieldName(field);
    if (fields.has(field))
      throw new LatticeError("invalid-argument", `the field "${field}" is given twice: give it once`);
    fields.add(field);
    const lines = values.split("\n", ids.length + 1);
    if (lines.length === Math.max(ids.length, 1)) return { field, lines, refersTo };
    throw new LatticeError(
      "invalid-argument",
      `the column "${field}" must have ${counted(ids.length, "line")}, one for each id`,
    );
  };
  return { table, ids, columns: columns.map(split) };
}

/** Returns undefined if any row needs a draft. */
function firstWritesOf(context: Context, { table, ids, columns }: Rows): RowWrite[] | undefined {
  if (!isOutsideCircles(table) || new Set(ids).size < ids.length) return undefined;
  checkStoredName(table);

  const writes: RowWrite[] = [];
  for (let at = 0; at < ids.length; at++) {
    const row = { table, id: ids[at]!, cells: [] as FirstCell[] };
    if (!isUnwritten(context.read, row)) return undefined;
    for (const { field, lines } of columns) {
      const value = lines[at]!;
      if (value === NO_VALUE) continue;
      if (!fitsInBytes(value, VALUE_BYTES_MAX) || !isCanonical(value)) return undefined;
      row.cells.push(new FirstCell(field, value));
    }
    const write = firstWrite(row);
    if (write === undefined) return undefined;
    writes.push(write);
  }
  return columns.every((column) => hasValidRefs(context, column, { table, ids })) ? writes : undefined;
}

/** Whether each value names a row that exists or is among the `inserted` ones. The lines must be valid JSON. */
function hasValidRefs(
  { read }: Context,
  { lines, refersTo }: SplitColumn,
  inserted: Omit<Rows, "columns">,
): boolean {
  if (refersTo === "") return true;
  if (!isOutsideCircles(refersTo)) return false;
  checkStoredName(refersTo);

  const insertedIds = new Set(refersTo === inserted.table ? inserted.ids : []);
  return [...new Set(lines)].every((line) => {
    if (line === NO_VALUE) return true;
    const id = JSON.parse(line) as string;
    if (idProblem(id) !== undefined) return false;
    return insertedIds.has(id) || new StoredRow(read, { table: refersTo, id }).exists;
  });
}

function isOutsideCircles(table: string): boolean {
  return table[0] !== OPEN_NAME_MARK && !isCircleTable(table);
}

function changesOf({ table, ids, columns }: Rows): Change[] {
  return ids.map((id, at) => {
    const change = Change.create({ kind: Change_Kind.INSERT, table, id });
    const entries = columns.flatMap(({ field, lines, refersTo }) => {
      if (lines[at] === NO_VALUE) return [];
      const value = parseJson(lines[at]!, `the column "${field}"`);
      // `Write` refuses an id that is not a text.
      if (refersTo !== "") change.references.push({ table: refersTo, id: value as string });
      return [[field, value] as const];
    });
    change.fields = JSON.stringify(Object.fromEntries(entries));
    return change;
  });
}
