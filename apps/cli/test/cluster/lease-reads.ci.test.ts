import { expect, test } from "vitest";
import { leaseReadsOf } from "../../src/cluster/lease-reads.ts";

const parse = (flags: Record<string, string>) =>
  leaseReadsOf({ has: (name) => name in flags, value: (name) => flags[name] });

test("lease reads are off by default, and allow for 10 % of drift", () => {
  expect(parse({})).toBeUndefined();
  expect(parse({ "lease-reads": "" })).toEqual({ driftMax: 0.1 });
  expect(parse({ "lease-reads": "", "clock-drift": "2.5%" })).toEqual({ driftMax: 0.025 });
});

test.each(["0", "51", "-1", "fast", ""])("a drift of %j is refused", (text) => {
  expect(() => parse({ "lease-reads": "", "clock-drift": text })).toThrow(
    "a percentage above 0 and up to 50",
  );
});

test("a drift without lease reads is refused", () => {
  expect(() => parse({ "clock-drift": "5" })).toThrow("no effect without --lease-reads");
});
