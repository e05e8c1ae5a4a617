/**
 * Removes deleted data from the state, right before an admin's node erases a store's history. An erasure keeps the
 * whole state, and that still has the values of deleted rows, removed elements of sets, and deleted words of rich
 * texts.
 *
 * The removals are ordinary writes, so they must not change whether a row exists. Each is a *neutral write*: a deletion
 * of its row that replaces no earlier write. It is therefore concurrent with the row's latest writes, and a deletion
 * loses against any concurrent write that keeps the row. So a row stays as it is, and an edit or a real deletion that
 * another member has made meanwhile still decides.
 *
 * A row consists of *cells*, each a *register* that keeps concurrent writes as its *heads*. The keys that matter here
 * are, with `0` for a zero byte:
 *
 *   table 0 id 0                      a record, which packs most cells of the row
 *   table 0 id 0 "f" field            a field
 *   table 0 id 0 "s" field 0 element  an element of a set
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
import { REMOVED } from "../state/content.ts";
import {
  cellKey,
  CELLS,
  ELEMENT,
  EXISTENCE,
  FIELD,
  isRecordKey,
  NO_BYTES,
  NO_ELEMENT,
  rowKey,
  rowNameOf,
  SEEN_FIELD,
  type RowName,
} from "../state/keys.ts";
import { findCell, hasValueAt } from "../state/record.ts";
import { StoredRow } from "../state/stored-row.ts";
import { generationOf, hasTexts, textWriteOf } from "../text/document-name.ts";
import { loadEditing } from "../text/load-editing.ts";
import { decodeUtf8 } from "../utf8.ts";
import { opOf, rowBytes, type Context } from "./submit.ts";

const ENTRIES_PER_STEP = 1000;
/** A step ends once its write is larger than this, which leaves room for the last cell within the limit of a write. */
const STEP_WRITE_BYTES = WRITE_BYTES_MAX / 2;
const EXISTENCE_NAME = utf8(EXISTENCE);

interface Step {
  readonly rows: RowWrite[];
  /** The key after which the next step starts. Undefined if this one has found no more entries. */
  readonly lastKey: Uint8Array | undefined;
}

export async function prepareErasure(context: Context): Promise<void> {
  let after: Uint8Array | undefined = NO_BYTES;
  while (after !== undefined) {
    const step = planStep(context.read, after);
    if (step.rows.length > 0) await context.submit(opOf(step.rows));
    after = step.lastKey;
    // A pause lets the node answer others. `pause` is absent if the caller cannot be interrupted.
    await context.pause?.();
  }
  // Without this test, a store that has no rich texts would load Yjs.
  if (hasTexts(context.read)) await compactTexts(context);
}

/**
 * Plans the removals in the entries after a key. An empty key starts at the first entry. Two details are only
 * defensive: the range gets no `gt` for an empty key, and `lastKey` is a copy.
 */
function planStep(read: StateReader, after: Uint8Array): Step {
  const rows: RowWrite[] = [];
  const range = { ...(after.length > 0 && { gt: after }), limit: ENTRIES_PER_STEP };
  let lastKey: Uint8Array | undefined;
  let bytes = 0;
  for (const [entryKey, value] of read.table(CELLS).range(range)) {
    // For speed: most entries are records of rows that exist. Such a row can have deleted data only in removed
    // elements, which have entries of their own.
    if (isRecordKey(entryKey) && showsThatRowExists(value)) {
      lastKey = entryKey.slice();
      continue;
    }

    const row = rowNameOf(decodeUtf8(entryKey));
    const rowExists = readRegister(readCells(read), cellKey(row, EXISTENCE))?.shown.value !== undefined;
    for (const [key, stored] of cellsIn(entryKey, value)) {
      // The write is full. The next step reads this entry again, and finds the cells that are left. If this is the
      // step's first entry, there is no `lastKey` yet, and undefined would end the work. So `after` takes its place.
      if (bytes > STEP_WRITE_BYTES) return { rows, lastKey: lastKey ?? after };
      const cell = removalOf(read, { rowExists, key, register: toRegister(readCells(read), key, stored) });
      if (cell === undefined) continue;

      // An op may name each row only once.
      // The cells of a row are neighbours, so only the last write can be of this row.
      if (rows.length === 0 || rowKey(rows.at(-1)!) !== rowKey(row)) rows.push(neutralWrite(row));
      rows.at(-1)!.cells.push(cell);
      // This counts the row's own bytes again for each cell, which is a simple upper bound.
      bytes += rowBytes({ ...neutralWrite(row), cells: [cell] });
    }
    lastKey = entryKey.slice();
  }
  return { rows, lastKey };
}

/** Also false if the record alone does not show it, in which case `findCell` gives a negative number. */
function showsThatRowExists(record: Uint8Array): boolean {
  const offset = findCell(record, EXISTENCE_NAME);
  return offset >= 0 && hasValueAt(record, offset);
}

/** Returns a removal that replaces all writes of a cell. Undefined if the cell keeps no deleted data. */
function removalOf(
  read: StateReader,
  { rowExists, key, register }: { rowExists: boolean; key: Uint8Array; register: Register },
): CellWrite | undefined {
  const [, , cell = "", element = NO_ELEMENT] = decodeUtf8(key).split("\0");
  // The other cells say whether the row exists and when it was inserted. They hold none of its values.
  if (!cell.startsWith(FIELD) && !cell.startsWith(ELEMENT)) return undefined;

  const hasValue = register.shown.value !== undefined;
  // A deleted row keeps the set `SEEN_FIELD`, because without that it would stop hiding its child rows.
  const isValueOfDeletedRow = hasValue && !rowExists && cell !== ELEMENT + SEEN_FIELD;
  // The key of a removed element still has its text. A snapshot of the store drops that key only if its register has a
  // single removal. *Losers* are further concurrent removals here, so one new removal must replace them all.
  const isElementRemovedTwice = !hasValue && element !== NO_ELEMENT && register.loserCount > 0;
  if (!isValueOfDeletedRow && !isElementRemovedTwice) return undefined;

  const supersedes = readHeads(readCells(read), key, HEAD_COUNT_MAX).map(({ id }) => id);
  return { field: cell.slice(1), element, value: REMOVED, supersedes };
}

/**
 * Replaces the updates of each rich text by one snapshot of that text, without its deleted words. If no row shows the
 * text any more, the snapshot is empty.
 */
async function compactTexts(context: Context): Promise<void> {
  const { read } = context;
  const { withoutAnyText, withoutDeletedText } = await loadEditing();
  // `namesFrom` looks up each name separately, so the loop may write and pause.
  for (const name of namesFrom(read, NO_BYTES)) {
    const owner = generationOf(name);
    const row = new StoredRow(read, owner);
    // A new row with the id of a deleted one has a new generation, and does not show the texts of the old.
    const isShown = row.exists && row.generation === owner.generation;
    const ops = isShown ? withoutDeletedText(read, name) : withoutAnyText(read, name);

    // A large snapshot takes several ops, and replaces every update that those ops have seen. An update that arrived
    // between two of them would be lost. So all are submitted before the first `await`.
    await Promise.all(
      ops.map(async (op) => context.submit(opOf([{ ...neutralWrite(owner), texts: [textWriteOf(op)] }]))),
    );
    await context.pause?.();
  }
}

function neutralWrite({ table, id }: RowName): RowWrite {
  return { table, id, isDeleted: true, supersedes: [], cells: [], texts: [] };
}
