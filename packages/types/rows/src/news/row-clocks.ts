/** Reads the clocks of the writes that have inserted a row, and of its last writes. Core; no I/O. */
import { readHeads } from "@lattice/kvstore/internal";
import { utf8 } from "@lattice/model";
import type { StateRange, StateReader } from "@lattice/store";
import { clocksOf, type Clocks } from "@lattice/store/internal/clocks";
import { TIP_COUNT_MAX } from "../limits.ts";
import { readCells } from "../state/cells.ts";
import { BIRTH, cellKey, EXISTENCE, rangeUnder } from "../state/keys.ts";
import { scanBatch, type Batch, type ScannedRow } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";

/** A row of a scan is decoded only as far as needed. */
export type AnyRow = ScannedRow | StoredRow;

const NAME_BY_CELL = { [BIRTH]: utf8(BIRTH), [EXISTENCE]: utf8(EXISTENCE) };

/** There are several after concurrent upserts, and none if the insertion was cut. */
export function birthsOf(read: StateReader, row: AnyRow): Clocks {
  return clocksIn(read, row, BIRTH);
}

/** Every write to a row writes its existence, also a deletion. */
export function lastWritesOf(read: StateReader, row: AnyRow): Clocks {
  return clocksIn(read, row, EXISTENCE);
}

function clocksIn(read: StateReader, row: AnyRow, cell: typeof BIRTH | typeof EXISTENCE): Clocks {
  const only = onlyWriteOf(row, cell);
  return clocksOf(
    only === undefined ? readHeads(readCells(read), cellKey(row, cell), TIP_COUNT_MAX) : [only],
  );
}

function onlyWriteOf(
  row: AnyRow,
  cell: typeof BIRTH | typeof EXISTENCE,
): ReturnType<ScannedRow["onlyWriteOf"]> {
  if (!(row instanceof StoredRow)) return row.onlyWriteOf(NAME_BY_CELL[cell]);
  const register = cell === BIRTH ? row.birth : row.existence;
  return register?.loserCount === 0 ? register.winner : undefined;
}

/** Passes over a table, also its deleted rows. Use the rows of a batch before any pause. */
export function* batchesOf(read: StateReader, table: string): Iterable<Batch> {
  for (let range: StateRange | undefined = rangeUnder(table); range !== undefined;) {
    const batch = scanBatch(read, range);
    yield batch;
    range = batch.rest;
  }
}
