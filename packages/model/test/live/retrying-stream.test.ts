import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { LatticeError } from "../../src/errors.ts";
import { RetryingStream } from "../../src/live/retrying-stream.ts";

const RETRY_MS = 1_000;
const unavailable = new LatticeError("unavailable", "the store is being rebuilt");
const closed = new LatticeError("closed", "the store is closed");

interface Attempt {
  readonly signal: AbortSignal;
  readonly end: () => void;
  readonly fail: (error: unknown) => void;
}

function started() {
  const attempts: Attempt[] = [];
  const errors: LatticeError[] = [];
  const stream = new RetryingStream({
    read: (signal) => new Promise((end, fail) => attempts.push({ signal, end, fail })),
    onError: (error) => errors.push(error),
    retryMs: RETRY_MS,
  });
  stream.restart();
  return { stream, attempts, errors };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe("RetryingStream", () => {
  it("aborts the running attempt at a restart, and begins the next at once", () => {
    const { stream, attempts } = started();
    stream.restart();
    expect(attempts.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  });

  it("reads again without a pause after the stream has ended", async () => {
    const { attempts, errors } = started();
    attempts[0]!.end();
    await vi.advanceTimersByTimeAsync(0);
    expect(attempts).toHaveLength(2);
    expect(errors).toEqual([]);
  });

  it("reports an error at once, and retries after the pause", async () => {
    const { attempts, errors } = started();
    attempts[0]!.fail(new Error("broken"));
    await vi.advanceTimersByTimeAsync(RETRY_MS - 1);
    expect(errors).toEqual([expect.any(LatticeError)]);
    expect(attempts).toHaveLength(1);
    await vi.advanceTimersByTimeAsync(1);
    expect(attempts.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  });

  it("does not retry after the store has closed", async () => {
    const { attempts, errors } = started();
    attempts[0]!.fail(closed);
    await vi.advanceTimersByTimeAsync(10 * RETRY_MS);
    expect(errors).toEqual([closed]);
    expect(attempts).toHaveLength(1);
  });

  it("ignores the end and the error of an aborted attempt", async () => {
    const { stream, attempts, errors } = started();
    stream.restart();
    stream.stop();
    attempts[0]!.end();
    attempts[1]!.fail(unavailable);
    await vi.advanceTimersByTimeAsync(10 * RETRY_MS);
    expect(errors).toEqual([]);
    expect(attempts).toHaveLength(2);
  });

  it.each([
    { call: "stop", attemptCount: 1 },
    { call: "restart", attemptCount: 2 },
  ] as const)("drops a pending retry at a $call", async ({ call, attemptCount }) => {
    const { stream, attempts } = started();
    attempts[0]!.fail(unavailable);
    await vi.advanceTimersByTimeAsync(0);
    stream[call]();
    await vi.advanceTimersByTimeAsync(10 * RETRY_MS);
    expect(attempts).toHaveLength(attemptCount);
  });

  it("reports a synchronous error before the restart returns", () => {
    const onError = vi.fn<(error: LatticeError) => void>();
    const read = (): never => {
      throw closed;
    };
    new RetryingStream({ read, onError, retryMs: RETRY_MS }).restart();
    expect(onError).toHaveBeenCalledExactlyOnceWith(closed);
  });
});
