/** Rebuilds the indexes from the other tables, as after a snapshot. Core; no I/O. */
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

const STEP_COUNT = TURN_COST_MAX / 4;

/** Each stage reads the indexes of those before it. */
const STAGES: readonly StoreIndexes["fill"][] = [fillCells, fillTexts, fillRows];

export const indexes: StoreIndexes = {
  tables: [...registerIndexes(CELLS).tables, ELEMENTS, TEXTS, COUNTS, FILES],
  fill(tx, after = Uint8Array.of(0)) {
    const stage = after[0]!;
    const last = STAGES[stage]!(tx, after.length > 1 ? after.subarray(1) : undefined);
    if (last !== undefined) return Uint8Array.of(stage, ...last);
    return stage + 1 < STAGES.length ? Uint8Array.of(stage + 1) : undefined;
  },
};

function fillCells(tx: StateTx, after: Uint8Array | undefined): Uint8Array | undefined {
  const registers = openRegisters(tx, CELLS);
  let last: Uint8Array | undefined;
  for (const [at, value] of registers.rows.range({ ...(after && { gt: after }), limit: STEP_COUNT })) {
    last = at;
    if (isRecordKey(at) && !hasLosers(value)) continue;
    for (const [key, row] of cellsIn(at, value)) {
      indexRegister(registers, key, row);
      if (isElementKey(key) && toRegister(registers, key, row).shown.value !== undefined)
        tx.table(ELEMENTS).put(key, NO_BYTES);
    }
  }
  return last;
}

function fillTexts(tx: StateTx, from: Uint8Array = NO_BYTES): Uint8Array | undefined {
  let count = 0;
  for (const name of namesFrom(tx, from)) {
    if (++count > STEP_COUNT / 4) return utf8(name);
    tx.table(TEXTS).put(utf8(name), NO_BYTES);
  }
  return undefined;
}

function fillRows(tx: StateTx, after: Uint8Array | undefined): Uint8Array | undefined {
  const writer = new IndexWriter(tx);
  const { rows, rest } = scanBatch(tx, after === undefined ? {} : { gt: after });
  for (const [table, ofTable] of Map.groupBy(rows, (row) => row.table)) {
    if (!hasTextsIn(tx, table)) addByShape(tx, writer, ofTable);
    else for (const { whole } of ofTable) writer.replace(entriesOf(tx, whole));
  }
  writer.finish();
  return rest?.gt;
}

/** Rows of one shape have the same entries, unless they have files. So only the first is decoded. */
function addByShape(tx: StateTx, writer: IndexWriter, rows: readonly ScannedRow[]): void {
  const shapes = new Map<string | undefined, { readonly entries: Entries; moreCount: number }>();
  for (const row of rows) {
    const { shape } = row;
    const known = shapes.get(shape);
    if (known !== undefined) {
      known.moreCount += 1;
      continue;
    }
    const entries = entriesOf(tx, row.whole);
    writer.replace(entries);
    if (shape !== undefined && entries.files.length === 0) shapes.set(shape, { entries, moreCount: 0 });
  }
  for (const { entries, moreCount } of shapes.values()) writer.repeat(entries, moreCount);
}
