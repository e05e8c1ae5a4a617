import { expect, it } from "vitest";
import { DataSync } from "../src/data-sync.ts";

/** After many fast syncs and then these. */
function isFastAfter(...durationsMs: number[]): boolean {
  const sync = new DataSync();
  for (const ms of [...Array.from({ length: 50 }, () => 0.2), ...durationsMs]) sync.note(ms);
  return sync.isFast;
}

it("a disk counts as fast once it has shown that, also after a hiccup", () => {
  expect([new DataSync().isFast, isFastAfter(), isFastAfter(10, 10)]).toEqual([false, true, true]);
});

it("a disk that is slow or has stalled may not block the event loop", () => {
  expect([isFastAfter(3, 3, 3, 3, 3), isFastAfter(30)]).toEqual([false, false]);
});
