import { getEventListeners } from "node:events";
import { describe, expect, it } from "vitest";
import { backOffMs, pause, raceSignal, waitAtMost } from "../src/internal-waiting.ts";

/** Timers that fire only when the test says so. */
function manualTimers() {
  const pending = new Map<() => void, number>();
  return {
    delays: () => [...pending.values()],
    fire: () => [...pending.keys()].forEach((callback) => pending.delete(callback) && callback()),
    after(ms: number, callback: () => void) {
      pending.set(callback, ms);
      return () => void pending.delete(callback);
    },
  };
}

const NEVER = new Promise<never>(() => {});

describe("pause", () => {
  it("ends when the time is over, and leaves no listener", async () => {
    const timers = manualTimers();
    const { signal } = new AbortController();
    const pauses = [pause(timers, 30), pause(timers, 50, signal)];
    expect(timers.delays()).toEqual([30, 50]);
    timers.fire();
    await Promise.all(pauses);
    expect(getEventListeners(signal, "abort")).toEqual([]);
  });

  it("ends at an abort without an error, and cancels its timer", async () => {
    const timers = manualTimers();
    const controller = new AbortController();
    const paused = pause(timers, 50, controller.signal);
    controller.abort();
    await paused;
    expect(timers.delays()).toEqual([]);
  });

  it("does not begin after an abort", async () => {
    const timers = manualTimers();
    await pause(timers, 50, AbortSignal.abort());
    expect(timers.delays()).toEqual([]);
  });
});

describe("waitAtMost", () => {
  it("stops waiting when the time is over", async () => {
    const timers = manualTimers();
    const waiting = waitAtMost(timers, 50, NEVER);
    expect(timers.delays()).toEqual([50]);
    timers.fire();
    await waiting;
  });

  it("cancels its timer when the work succeeds or fails", async () => {
    const timers = manualTimers();
    await waitAtMost(timers, 50, Promise.resolve());
    await expect(waitAtMost(timers, 50, Promise.reject(new Error("broken")))).rejects.toThrow("broken");
    expect(timers.delays()).toEqual([]);
  });
});

describe("raceSignal", () => {
  it("rejects with the reason of an abort", async () => {
    await expect(raceSignal(NEVER, { signal: AbortSignal.abort("enough") })).rejects.toBe("enough");
  });

  it("only waits if there is no signal", async () => {
    expect(await raceSignal(Promise.resolve(7), { signal: undefined })).toBe(7);
  });
});

it("a backoff doubles up to its limit, and stays there", () => {
  const delays = [0, 1, 2, 3, 5000].map((count) => backOffMs(count, { minMs: 10, maxMs: 50 }));
  expect(delays).toEqual([10, 20, 40, 50, 50]);
});
