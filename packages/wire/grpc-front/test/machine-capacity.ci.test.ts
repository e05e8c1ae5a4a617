import { expect, test } from "vitest";
import { capacityOf } from "../src/capacity/machine-capacity.ts";

test.each([
  [1_024, 512],
  [65_536, 64_512],
  [1_048_576, 131_072],
])("with %i open files and a heap of 4 GiB, %i are for clients", (openFilesMax, connections) => {
  expect(capacityOf({ openFilesMax, heapBytes: 4 * 2 ** 30 })).toEqual({ connections, calls: 131_072 });
});
