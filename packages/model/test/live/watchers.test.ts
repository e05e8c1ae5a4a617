import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Watchers } from "../../src/live/watchers.ts";

const LINGER_MS = 5_000;

function setUp() {
  const release = vi.fn<() => void>();
  return { release, watchers: new Watchers({ lingerMs: LINGER_MS, release }) };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe("Watchers", () => {
  it("releases the value only after the last watcher has gone, and the time has passed", () => {
    const { watchers, release } = setUp();
    const stopFirst = watchers.add();
    const stopSecond = watchers.add();
    stopFirst();
    vi.advanceTimersByTime(2 * LINGER_MS);
    expect(watchers.count).toBe(1);

    stopSecond();
    vi.advanceTimersByTime(LINGER_MS - 1);
    expect(release).not.toHaveBeenCalled();
    vi.advanceTimersByTime(1);
    expect(release).toHaveBeenCalledOnce();
  });

  it("keeps a lingering value for a new watcher, and then waits the whole time again", () => {
    const { watchers, release } = setUp();
    watchers.add()();
    vi.advanceTimersByTime(LINGER_MS - 1);
    watchers.add()();
    vi.advanceTimersByTime(LINGER_MS - 1);
    expect(release).not.toHaveBeenCalled();
    vi.runAllTimers();
    expect(release).toHaveBeenCalledOnce();
  });

  it("counts a watcher that stops twice only once", () => {
    const { watchers, release } = setUp();
    const onStop = vi.fn<() => void>();
    const stop = watchers.add(onStop);
    watchers.add();
    stop();
    stop();
    vi.runAllTimers();
    expect(watchers.count).toBe(1);
    expect(onStop).toHaveBeenCalledOnce();
    expect(release).not.toHaveBeenCalled();
  });

  it("releases a value that never had a watcher only if the owner lets it linger", () => {
    const { watchers, release } = setUp();
    vi.runAllTimers();
    expect(release).not.toHaveBeenCalled();
    watchers.linger();
    vi.advanceTimersByTime(LINGER_MS);
    expect(release).toHaveBeenCalledOnce();
  });

  it("releases a value again after it was watched again", () => {
    const { watchers, release } = setUp();
    for (const releaseCount of [1, 2]) {
      watchers.add()();
      vi.advanceTimersByTime(LINGER_MS);
      expect(release).toHaveBeenCalledTimes(releaseCount);
    }
  });

  it("starts and cancels the timer that the owner gives it", () => {
    const release = (): void => undefined;
    const cancel = vi.fn<() => void>();
    const startTimer = vi.fn<() => () => void>(() => cancel);
    const watchers = new Watchers({ lingerMs: LINGER_MS, release, startTimer });
    watchers.add()();
    expect(startTimer).toHaveBeenCalledExactlyOnceWith(LINGER_MS, release);
    watchers.add();
    expect(cancel).toHaveBeenCalledOnce();
  });
});
