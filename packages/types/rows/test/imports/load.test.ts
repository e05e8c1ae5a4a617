/** What `Load` counts and refuses across its batches. */
import { LatticeError, toHex } from "@lattice/model";
import { expect, test } from "vitest";
import { rowsV1 } from "../../src/index.ts";
import { BATCH_ROW_COUNT_MAX } from "../../src/limits.ts";
import { load } from "../../src/methods/load.ts";
import { authorsId, storedName } from "../../src/rules.ts";
import { replica } from "../replicas.ts";

const requestOf = (table: string, rows: object[]): rowsV1.LoadRequest =>
  rowsV1.LoadRequest.create({ table, new: true, rows: rows.map((row) => JSON.stringify(row)) });

test("an error in the pause after a batch counts that batch", async () => {
  const ann = replica("ann");
  const pause = async (): Promise<void> => {
    if (ann.log.length > 0) throw new LatticeError("closed", "the store is closed");
  };
  const rows = Array.from({ length: BATCH_ROW_COUNT_MAX + 1 }, (_, n) => ({ n }));
  await expect(load({ ...ann.commandContext(), pause }, requestOf("t", rows))).rejects.toMatchObject({
    details: { count: String(BATCH_ROW_COUNT_MAX) },
  });
  expect(await ann.methods.count({ table: "t" })).toEqual({ count: BATCH_ROW_COUNT_MAX });
});

test("an id repeats even if only one of the two has the author's prefix", async () => {
  const ann = replica("ann");
  const rows = [{ id: "a" }, { id: authorsId(toHex(ann.author), "a") }];
  await expect(load(ann.commandContext(), requestOf(storedName("t", "author"), rows))).rejects.toThrow(
    "row 2: it has the same id as row 1",
  );
});
