import { advice, LatticeError, reason } from "@lattice/model/errors";
import { expect, test } from "vitest";
import { checkChanges } from "../../src/targets/batches.ts";
import type { Target } from "../../src/targets/target.ts";
import { MemoryTarget } from "./memory-target.ts";

function tableThatRefuses(code: LatticeError["code"]): MemoryTarget {
  const error = new LatticeError(code, reason`pass ${advice("field", "the option new", "new")}`);
  const store = { checkBatch: () => Promise.reject(error), writeBatch: () => Promise.reject(error) };
  const check: Target["check"] = (changes, options) => checkChanges(store, changes, options);
  return Object.assign(new MemoryTarget(), { check });
}

test("the store's advice names an option as the user knows it", async () => {
  const sheet = "id,price\na,1\n";
  await expect(tableThatRefuses("not-found").plan(sheet)).rejects.toThrow("pass <new>");
  const { faults } = await tableThatRefuses("invalid-argument").plan(sheet);
  expect(faults).toEqual([{ line: 2, text: "pass <new>" }]);
});
