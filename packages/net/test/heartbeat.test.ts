import { expect, it, onTestFinished, vi } from "vitest";
import { startHeartbeat } from "../src/libp2p/heartbeat.ts";
import { IDLE_TIMEOUT_MS } from "../src/limits.ts";

it("a connection lasts while its pings are answered, and ends after two that are not", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const abort = vi.fn<() => void>();
  let answer = Promise.resolve();
  startHeartbeat({ abort, addEventListener: () => undefined }, () => answer);
  await vi.advanceTimersByTimeAsync(10 * IDLE_TIMEOUT_MS);
  answer = new Promise(() => undefined);
  await vi.advanceTimersByTimeAsync(2 * IDLE_TIMEOUT_MS);
  expect(abort).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(IDLE_TIMEOUT_MS);
  expect([abort.mock.calls.length, vi.getTimerCount()]).toEqual([1, 0]);
});
