import { concatBytes, sha256, utf8, type Hlc } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { expect, it } from "vitest";
import { partOf } from "../../../../../test/harness/part-of.ts";
import { comparedState } from "../../src/repair/compared-state.ts";
import {
  encodeStoreRow,
  OPS_TABLE,
  rowPrefix,
  ROWS_TABLE,
  STORE_TABLES,
  STORES_TABLE,
} from "../../src/store/store-rows.ts";

const types = new Map([["test:type", partOf<StoreType>({ tables: ["b", "a", "c"] })]]);
const STORE = {
  id: new Uint8Array(16),
  type: "test:type",
  schema: 1,
  seq: 0,
  firstSeq: 1,
  timestamp: 0n as Hlc,
  layout: 1,
};

/** The state has two stores, and this row. */
function digestWith(table: string, key: Uint8Array, value: string): string {
  const storage = new MemoryStorage({ tables: STORE_TABLES });
  storage.transaction((tables) => {
    for (const [number, name] of ["first", "second"].entries())
      tables(STORES_TABLE).put(utf8(name), encodeStoreRow({ ...STORE, name, number }).slice());
    tables(table).put(concatBytes(key, utf8("key")), utf8(value));
  });
  const pieces = Array.from(
    comparedState(STORE_TABLES, (name) => storage.table(name), types),
    (piece) => piece.slice(),
  );
  return sha256(concatBytes(...pieces)).join();
}

it.each([
  [ROWS_TABLE, 0, "a", true],
  [ROWS_TABLE, 0, "b", true],
  [ROWS_TABLE, 1, "c", true],
  [ROWS_TABLE, 0, "index", false],
  [OPS_TABLE, 0, "any", true],
])("members compare the rows of %s for store %i and its table %s: %s", (table, number, name, isCompared) => {
  const [one, other] = ["one", "other"].map((value) => digestWith(table, rowPrefix(number, name), value));
  expect(one !== other).toBe(isCompared);
});
