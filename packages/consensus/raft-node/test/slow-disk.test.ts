import { expect, it } from "vitest";
import { AwakeClock } from "../src/time/awake-clock.ts";
import { DiskWatch } from "../src/disk/disk-watch.ts";

it("the awake clock counts only the start of a pause", () => {
  let nowMs = 0;
  const clock = new AwakeClock({ nowMs: () => nowMs, after: () => () => {} }, 250);
  const readings = [100, 350, 5_000, 5_020].map((atMs) => {
    nowMs = atMs;
    return clock.nowMs();
  });
  expect(readings).toEqual([100, 350, 600, 620]);
});

it("a slow disk is reported once, before its write ends, and again when it has been fast for a while", async () => {
  let nowMs = 0;
  const changes: [atMs: number, isSlow: boolean][] = [];
  const watch = new DiskWatch({
    nowMs: () => nowMs,
    slowMs: 10,
    changed: (isSlow) => changes.push([nowMs, isSlow]),
  });
  for (const ms of [9, 40, 1, 40, 9, 9, 9, 9, 9, 9, 9]) {
    const { promise, resolve } = Promise.withResolvers<void>();
    const write = watch.watch(promise);
    for (const endMs = nowMs + ms; nowMs < endMs; watch.tick()) nowMs += 1;
    resolve();
    await write;
  }
  expect(changes).toEqual([
    [19, true],
    [144, false],
  ]);
});
