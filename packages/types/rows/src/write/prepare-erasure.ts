/**
 * Before an erasure, empties the deleted rows, and drops what sets and rich texts keep of deleted data.
 *
 * These writes are deletions of their rows that replace no write. So a row stays as it is, and an edit or a real deletion that
 * another member has made meanwhile still decides.
 */
import {
  HEAD_COUNT_MAX,
  readHeads,
  readRegister,
  toRegister,
  type Register,
} from "@lattice/kvstore/internal";
import { utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { namesFrom } from "@lattice/yjs/internal";
import type { CellWrite, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { WRITE_BYTES_MAX } from "../limits.ts";
import { cellsIn, readCells } from "../state/cells.ts";
import {
  cellKey,
  CELLS,
  ELEMENT,
  EXISTENCE,
  FIELD,
  isRecordKey,
  rowKey,
  rowNameOf,
  SEEN_FIELD,
  type RowName,
} from "../state/keys.ts";
import { findCell, hasValueAt } from "../state/record.ts";
import { StoredRow } from "../state/stored-row.ts";
import { generationOf, hasTexts, textWriteOf } from "../text/document-name.ts";
import { loadEditing } from "../text/load-editing.ts";
import { opOf, rowBytes, type Context } from "./submit.ts";
import { decodeUtf8 } from "../utf8.ts";

const STEP_ENTRY_COUNT = 1000;
const EXISTENCE_NAME = utf8(EXISTENCE);

export async function prepareErasure(context: Context): Promise<void> {
  for (let after: Uint8Array | undefined = new Uint8Array(); after !== undefined; await context.pause?.()) {
    const step = planStep(context.read, after);
    if (step.rows.length > 0) await context.submit(opOf(step.rows));
    after = step.last;
  }
  if (hasTexts(context.read)) await forgetTexts(context);
}

/** `last` is undefined after the last step. */
function planStep(read: StateReader, after: Uint8Array): { rows: RowWrite[]; last: Uint8Array | undefined } {
  const rows: RowWrite[] = [];
  const range = { ...(after.length > 0 && { gt: after }), limit: STEP_ENTRY_COUNT };
  let last: Uint8Array | undefined;
  let bytes = 0;
  for (const [at, value] of read.table(CELLS).range(range)) {
    // Most entries are records of rows that exist, which have nothing to forget.
    if (isRecordKey(at) && showsExistence(value)) {
      last = at.slice();
      continue;
    }
    const row = rowNameOf(decodeUtf8(at));
    const exists = readRegister(readCells(read), cellKey(row, EXISTENCE))?.shown.value !== undefined;
    for (const [key, stored] of cellsIn(at, value)) {
      // The next step finds the other cells of this record.
      if (bytes > WRITE_BYTES_MAX / 2) return { rows, last: last ?? after };
      const cell = removalOf(read, { exists, key, register: toRegister(readCells(read), key, stored) });
      if (cell === undefined) continue;
      if (rows.length === 0 || rowKey(rows.at(-1)!) !== rowKey(row)) rows.push(neutralWrite(row));
      rows.at(-1)!.cells.push(cell);
      bytes += rowBytes({ ...neutralWrite(row), cells: [cell] });
    }
    last = at.slice();
  }
  return { rows, last };
}

function showsExistence(record: Uint8Array): boolean {
  const place = findCell(record, EXISTENCE_NAME);
  return place >= 0 && hasValueAt(record, place);
}

/** The key of an element is its text, and a snapshot drops it only if a single removal is left. */
function removalOf(
  read: StateReader,
  { exists, key, register }: { exists: boolean; key: Uint8Array; register: Register },
): CellWrite | undefined {
  const [, , cell = "", element = ""] = decodeUtf8(key).split("\0");
  if (!cell.startsWith(FIELD) && !cell.startsWith(ELEMENT)) return undefined;
  // Without its marks, a deleted row would stop hiding the rows below it.
  const isLeftOver =
    register.shown.value === undefined
      ? element !== "" && register.loserCount > 0
      : !exists && cell !== ELEMENT + SEEN_FIELD;
  if (!isLeftOver) return undefined;
  const supersedes = readHeads(readCells(read), key, HEAD_COUNT_MAX).map(({ id }) => id);
  return { field: cell.slice(1), element, value: "", supersedes };
}

async function forgetTexts(context: Context): Promise<void> {
  const { read } = context;
  const { withoutAnyText, withoutDeletedText } = await loadEditing();
  for (const name of namesFrom(read, new Uint8Array())) {
    const place = generationOf(name);
    const row = new StoredRow(read, place);
    const isShown = row.exists && row.generation === place.generation;
    const ops = (isShown ? withoutDeletedText : withoutAnyText)(read, name);
    await Promise.all(
      ops.map(async (op) => context.submit(opOf([{ ...neutralWrite(place), texts: [textWriteOf(op)] }]))),
    );
    await context.pause?.();
  }
}

function neutralWrite({ table, id }: RowName): RowWrite {
  return { table, id, isDeleted: true, supersedes: [], cells: [], texts: [] };
}
