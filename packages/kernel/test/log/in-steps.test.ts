import { u64be } from "@lattice/model";
import type { StateRange, StateTableReader } from "@lattice/store";
import { MemoryState } from "@lattice/testkit";
import { expect, it } from "vitest";
import { STEP_BYTES } from "../../src/base/limits.ts";
import { readInSteps } from "../../src/prune/in-steps.ts";

const value = new Uint8Array(STEP_BYTES / 2);
const rows = Array.from({ length: 9 }, (_, at) => ["t", u64be(at), value] as const);
const table = new MemoryState(["t"], rows).table("t");

it.each<StateRange>([
  {},
  { gte: u64be(2), lt: u64be(8) },
  { gt: u64be(1), lte: u64be(7), reverse: true },
  { limit: 5, reverse: true },
])("reads range %# in several scans, and has none open between two rows", (range) => {
  let openCount = 0;
  let scanCount = 0;
  const watched: StateTableReader = {
    ...table,
    *range(given) {
      openCount = openCount + 1;
      scanCount = scanCount + 1;
      try {
        yield* table.range(given);
      } finally {
        openCount -= 1;
      }
    },
  };
  const stepped = readInSteps({ table: () => watched }).table("t");
  const found = Array.from(stepped.range(range), ([key]) => [key, openCount]);
  expect(found).toEqual(Array.from(table.range(range), ([key]) => [key, 0]));
  expect(scanCount).toBeGreaterThan(2);
});
