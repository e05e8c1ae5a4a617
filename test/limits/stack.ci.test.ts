/** The size of a device's stack never decides whether a write counts. */
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { beforeAll, expect, test } from "vitest";
import type { Results } from "./apply.program.ts";

let small: Results;
let large: Results;

async function resultsWith(stackSizeMb: number): Promise<Results> {
  const worker = new Worker(new URL("apply.program.ts", import.meta.url), {
    resourceLimits: { stackSizeMb },
    execArgv: ["--conditions=@lattice/source", "--no-warnings"],
  });
  const [results] = await once(worker, "message");
  await worker.terminate();
  return results as Results;
}

beforeAll(async () => {
  [small, large] = await Promise.all([resultsWith(0.5), resultsWith(6)]);
});

const ALL = ["before", "deep", "later"];
const OTHERS = ["before", "later"];

test.each<[keyof Results, string[]]>([
  ["5,000 lists", ALL],
  ["5,000 objects", ALL],
  ["5,001 lists", OTHERS],
  ["7,000 objects", OTHERS],
  ["100 lists in a recursive schema", ALL],
  ["7,000 lists in a recursive schema", OTHERS],
  ["101 lists in an ordered type", OTHERS],
])("a small and a large stack reach the same state after %s", (story, keys) => {
  expect(large[story]).toMatchObject({ keys, paused: "" });
  expect(small[story]).toEqual(large[story]);
});

test.each<keyof Results>([
  "a schema that recurses",
  "an apply that recurses",
  "an ordered apply that recurses",
])("a stack that is too small for %s waits before the write, and does not drop it", (story) => {
  expect(large[story]).toMatchObject({ keys: ALL, paused: "" });
  expect(small[story]).toMatchObject({ keys: ["before"], paused: expect.stringContaining("out of stack") });
});

test("a store that waits for more stack goes on when the write is cut", () => {
  expect(large["a removed author"]).toMatchObject({ keys: OTHERS, paused: "" });
  expect(small["a removed author"]).toEqual(large["a removed author"]);
});
