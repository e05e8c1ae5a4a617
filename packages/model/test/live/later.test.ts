import { afterEach, expect, it, vi } from "vitest";
import { later } from "../../src/live/later.ts";

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

it("calls back after the delay, unless it is cancelled", () => {
  vi.useFakeTimers();
  const calls: string[] = [];
  later(10, () => calls.push("kept"));
  const cancel = later(10, () => calls.push("cancelled"));
  vi.advanceTimersByTime(9);
  expect(calls).toEqual([]);
  cancel();
  vi.advanceTimersByTime(1);
  expect(calls).toEqual(["kept"]);
});

it("does not keep the program alive", () => {
  const spy = vi.spyOn(globalThis, "setTimeout");
  const cancel = later(60_000, () => undefined);
  expect((spy.mock.results[0]!.value as NodeJS.Timeout).hasRef()).toBe(false);
  cancel();
});
