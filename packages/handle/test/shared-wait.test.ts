import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { SharedWait } from "../src/host/waits/shared-wait.ts";
import { SHARED_WAIT_RUN_COUNT_MAX } from "../src/limits.ts";

/** All runs are taken by callers that wait. */
function busyWait() {
  const runs: (PromiseWithResolvers<void> & { signal: AbortSignal })[] = [];
  const shared = new SharedWait((signal) => {
    runs.push({ ...Promise.withResolvers<void>(), signal });
    return runs.at(-1)!.promise;
  });
  for (let count = 0; count < SHARED_WAIT_RUN_COUNT_MAX; count++) void shared.wait();
  return { shared, runs };
}

it("300 further callers share one run, which begins after their calls", async () => {
  const { shared, runs } = busyWait();
  let doneCount = 0;
  const calls = Array.from({ length: 300 }, () => shared.wait().then(() => (doneCount += 1)));
  for (const run of runs) run.resolve();
  await nextTurn();
  expect([runs.length, doneCount]).toEqual([SHARED_WAIT_RUN_COUNT_MAX + 1, 0]);
  runs.at(-1)!.resolve();
  await Promise.all(calls);
});

it("a shared run ends only when its last caller has given up", async () => {
  const { shared, runs } = busyWait();
  const callers = [new AbortController(), new AbortController()];
  const calls = callers.map(({ signal }) => shared.wait(signal));
  runs[0]!.resolve();
  await nextTurn();
  for (const [at, caller] of callers.entries()) {
    expect(runs.at(-1)!.signal.aborted).toBe(false);
    caller.abort();
    await expect(calls[at]).rejects.toThrow();
  }
  expect(runs.at(-1)!.signal.aborted).toBe(true);
  runs.at(-1)!.reject(new Error("nobody waits for this"));
  await nextTurn();
});

it("all callers of a run get its error", async () => {
  const { shared, runs } = busyWait();
  const calls = Promise.allSettled([shared.wait(), shared.wait()]);
  runs[0]!.resolve();
  await nextTurn();
  runs.at(-1)!.reject(new Error("no room"));
  expect(await calls).toMatchObject([{ status: "rejected" }, { status: "rejected" }]);
});
