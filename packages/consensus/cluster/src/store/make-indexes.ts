/**
 * Rebuilds the indexes of stores from their other tables. Versions of a module can differ in their indexes.
 * So a state can lack some if it comes from another member or was written with another version.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { CheckpointedStorage, Table } from "@lattice/storage";
import type { StateTx, StoreIndexes } from "@lattice/store";
import { STATE_STAGED_BYTES_MAX } from "../limits.ts";
import type { StoreTypes } from "./apply-store-request.ts";
import { ScopedTable } from "./scoped-table.ts";
import { rowPrefix, ROWS_TABLE, type StoreRow } from "./store-rows.ts";
import { storesOf } from "./store-state.ts";

/** Works in steps, so that other work gets a turn. Nothing else may be applied to the storage meanwhile. */
export async function makeIndexes(storage: CheckpointedStorage, types: StoreTypes): Promise<void> {
  for (const row of storesOf((name) => storage.table(name))) {
    const indexes = types.get(row.type)?.indexes;
    if (indexes !== undefined) await makeIndexesOf(row, indexes, storage);
  }
}

async function makeIndexesOf(
  row: StoreRow,
  indexes: StoreIndexes,
  storage: CheckpointedStorage,
): Promise<void> {
  storage.transaction((table) => {
    for (const name of indexes.tables) clear(stateOf(row, table(ROWS_TABLE)).table(name));
  });
  let after: Uint8Array | undefined;
  do {
    after = storage.transaction((table) => indexes.fill(stateOf(row, table(ROWS_TABLE)), after));
    if (storage.bytesPending() > STATE_STAGED_BYTES_MAX) await storage.checkpoint();
    await nextTurn();
  } while (after !== undefined);
}

function stateOf({ number }: StoreRow, rows: Table): StateTx {
  return { table: (name) => new ScopedTable(rows, rowPrefix(number, name), []) };
}

function clear(table: ReturnType<StateTx["table"]>): void {
  for (const [key] of Array.from(table.range())) table.delete(key);
}
