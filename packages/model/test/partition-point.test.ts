import { expect, it } from "vitest";
import { partitionPoint } from "../src/collections/partition-point.ts";

it("finds every point of every small range, and asks only within the range", () => {
  for (let end = 3; end < 12; end++) {
    for (let point = 3; point <= end; point++) {
      const asked: number[] = [];
      expect(partitionPoint(3, end, (at) => asked.push(at) > 0 && at < point)).toBe(point);
      expect(asked.filter((at) => at < 3 || at >= end)).toEqual([]);
    }
  }
});

it("works beyond 32 bits", () => {
  expect(partitionPoint(0, 2 ** 50, (at) => at < 2 ** 40 + 1)).toBe(2 ** 40 + 1);
});
