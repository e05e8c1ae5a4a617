import { expect, test, vi } from "vitest";
import { ResumedOps } from "../../src/store/resumed-ops.ts";
import { FakeLog } from "./fake-log.ts";
import { tally } from "./tally.ts";

test("streams that resume together start one per turn, and decode each op once", async () => {
  const log = new FakeLog();
  for (let at = 0; at < 100; at++) log.other.add("a", 1);
  using decode = vi.spyOn(tally.payload, "fromBinary");
  const resumed = new ResumedOps(log.state);
  const starts = [50, 70, 1, 100, 101, 30];
  let startedCount = 0;
  const streams = starts.map(async (from) => {
    await resumed.turn();
    startedCount += 1;
    return Array.from(resumed.from(from), ({ seq }) => seq);
  });
  await streams[0];
  expect(startedCount).toBe(1);
  expect(await Promise.all(streams)).toEqual(
    starts.map((from) => Array.from({ length: 101 - from }, (_, at) => from + at)),
  );
  expect(decode).toHaveBeenCalledTimes(100);
});
