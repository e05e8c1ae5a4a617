/**
 * Rebuilds the indexes on disk from the other tables of the state. A snapshot has no indexes, so a node that starts
 * from one runs this. The result must equal what `apply` would have written. Core; no I/O.
 *
 * A row consists of *cells*, such as its fields and the elements of its sets. Each is one of kvstore's *registers*,
 * which keep concurrent writes. An entry of the state is one cell, or a *record* that packs most cells of a row.
 *
 * The kernel calls `fill` again and again. Each call does one bounded step, and returns the cursor for the next:
 *
 *   cursor  stage u8 ‖ key    the index in `STAGES`, and where that stage continues; without a key, it starts
 */
import { indexRegister, openRegisters, registerIndexes, toRegister } from "@lattice/kvstore/internal";
import { utf8 } from "@lattice/model";
import type { StateTx, StoreIndexes } from "@lattice/store";
import { namesFrom } from "@lattice/yjs/internal";
import { TURN_COST_MAX } from "../limits.ts";
import { hasTextsIn } from "../text/document-name.ts";
import { COUNTS } from "./catalog.ts";
import { cellsIn } from "./cells.ts";
import { entriesOf, FILES, IndexWriter, type Entries } from "./indexes.ts";
import { CELLS, ELEMENTS, isElementKey, isRecordKey, NO_BYTES, TEXTS } from "./keys.ts";
import { hasLosers } from "./record.ts";
import { scanBatch, type ScannedRow } from "./scan.ts";

/**
 * `TURN_COST_MAX` is the number of entries that a query may read between two pauses. A step here also writes, and takes
 * fewer. The exact numbers affect only how long it runs.
 */
const ENTRIES_PER_STEP = TURN_COST_MAX / 4;
/** Each name of a rich text takes a range of its own to find, so a step handles fewer of them. */
const TEXTS_PER_STEP = ENTRIES_PER_STEP / 4;

/**
 * Each returns the key at which it continues, or undefined when it is done. The order matters: the last reads whole
 * rows, whose sets and rich texts are found through the indexes of the first two.
 */
const STAGES: readonly StoreIndexes["fill"][] = [indexCells, indexTexts, indexRows];

export const indexes: StoreIndexes = {
  tables: [...registerIndexes(CELLS).tables, ELEMENTS, TEXTS, COUNTS, FILES],
  fill(tx, cursor = Uint8Array.of(0)) {
    const stage = cursor[0]!;
    const key = cursor.length > 1 ? cursor.subarray(1) : undefined;
    const nextKey = STAGES[stage]!(tx, key);
    if (nextKey !== undefined) return Uint8Array.of(stage, ...nextKey);
    return stage + 1 < STAGES.length ? Uint8Array.of(stage + 1) : undefined;
  },
};

/** Fills kvstore's indexes of the cells that have concurrent writes, and the index of the elements that sets have. */
function indexCells(tx: StateTx, after: Uint8Array | undefined): Uint8Array | undefined {
  const registers = openRegisters(tx, CELLS);
  const entries = registers.rows.range({ ...(after && { gt: after }), limit: ENTRIES_PER_STEP });
  let lastKey: Uint8Array | undefined;
  for (const [entryKey, value] of entries) {
    lastKey = entryKey;
    // For speed, this skips most records. They have no elements, so they add nothing here unless a cell has *losers*,
    // which are concurrent writes besides the latest.
    if (isRecordKey(entryKey) && !hasLosers(value)) continue;

    for (const [key, stored] of cellsIn(entryKey, value)) {
      indexRegister(registers, key, stored);
      const isInSet = isElementKey(key) && toRegister(registers, key, stored).shown.value !== undefined;
      if (isInSet) tx.table(ELEMENTS).put(key, NO_BYTES);
    }
  }
  // The stage ends with the first step that finds no entry.
  return lastKey;
}

/** Fills the index of the names of rich texts. Its cursor is the first name that it has not yet added. */
function indexTexts(tx: StateTx, from: Uint8Array = NO_BYTES): Uint8Array | undefined {
  let count = 0;
  for (const name of namesFrom(tx, from)) {
    if (count === TEXTS_PER_STEP) return utf8(name);
    tx.table(TEXTS).put(utf8(name), NO_BYTES);
    count += 1;
  }
  return undefined;
}

/** Fills the counts of fields, and the index of files. */
function indexRows(tx: StateTx, after: Uint8Array | undefined): Uint8Array | undefined {
  const writer = new IndexWriter(tx);
  const { rows, rest } = scanBatch(tx, after === undefined ? {} : { gt: after });
  for (const [table, rowsOfTable] of Map.groupBy(rows, (row) => row.table)) {
    // Rich texts are counted too, but the shortcut of `addByShape` does not see them. So if the table has any rich
    // text, each of its rows is read whole.
    if (hasTextsIn(tx, table)) for (const row of rowsOfTable) writer.replace(entriesOf(tx, row.whole));
    else addByShape(tx, writer, rowsOfTable);
  }
  writer.finish();
  return rest?.gt;
}

/**
 * For speed, decodes only the first row of each *shape*, which is the names of a row's fields and the kinds of their
 * values. The other rows of that shape have the same index entries, so they are only counted.
 *
 * Two kinds of rows are always decoded, and never put into the map: those with files, whose entries name the row, and
 * those whose shape is undefined because it is not cheap to know.
 */
function addByShape(tx: StateTx, writer: IndexWriter, rows: readonly ScannedRow[]): void {
  const shapes = new Map<string | undefined, { readonly entries: Entries; repeatCount: number }>();
  for (const row of rows) {
    const { shape } = row;
    const known = shapes.get(shape);
    if (known !== undefined) {
      known.repeatCount += 1;
      continue;
    }
    const entries = entriesOf(tx, row.whole);
    writer.replace(entries);
    if (shape !== undefined && entries.files.length === 0) shapes.set(shape, { entries, repeatCount: 0 });
  }
  for (const { entries, repeatCount } of shapes.values()) writer.repeat(entries, repeatCount);
}
