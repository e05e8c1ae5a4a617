import { describe, expect, it } from "vitest";
import { staggeredRace } from "../src/libp2p/staggered-race.ts";

const never = new AbortController().signal;
const NO_TIME_MS = 0;
const FOR_EVER_MS = 2 ** 31 - 1;

describe("staggeredRace", () => {
  it("tries the next address as soon as one fails", async () => {
    const tried: string[] = [];
    const winner = await staggeredRace({
      routes: ["a", "b", "c"],
      attempt: async (route: string) => {
        tried.push(route);
        return route === "b" ? await Promise.resolve(route) : await Promise.reject(new Error(route));
      },
      discard: () => undefined,
      signal: never,
      staggerMs: FOR_EVER_MS,
    });
    expect(winner).toBe("b");
    expect(tried).toEqual(["a", "b"]);
  });

  it("does not wait for an address that hangs, and discards its late result", async () => {
    const late = Promise.withResolvers<string>();
    const discarded = Promise.withResolvers<string>();
    const signals: AbortSignal[] = [];
    const winner = await staggeredRace({
      routes: ["hangs", "works"],
      attempt: (route: string, signal) => {
        signals.push(signal);
        return route === "hangs" ? late.promise : Promise.resolve(route);
      },
      discard: discarded.resolve,
      signal: never,
      staggerMs: NO_TIME_MS,
    });
    expect(winner).toBe("works");
    expect(signals.every(({ aborted }) => aborted)).toBe(true);
    late.resolve("late");
    expect(await discarded.promise).toBe("late");
  });

  it("rejects with all failures, and without any addresses", async () => {
    const failing = staggeredRace({
      routes: [1, 2, 3],
      attempt: (route) => Promise.reject(new Error(String(route))),
      discard: () => undefined,
      signal: never,
      staggerMs: NO_TIME_MS,
    });
    const errors = await failing.catch((error: unknown) => (error as AggregateError).errors);
    expect(errors.map(String)).toEqual(["Error: 1", "Error: 2", "Error: 3"]);
    const nowhere = staggeredRace({
      routes: [],
      attempt: () => Promise.resolve(1),
      discard: () => undefined,
      signal: never,
    });
    await expect(nowhere).rejects.toThrow(/no address/);
  });

  it("makes no further attempts once its signal is aborted", async () => {
    const cancel = new AbortController();
    const tried: number[] = [];
    const race = staggeredRace({
      routes: [1, 2],
      attempt: (route) => {
        tried.push(route);
        cancel.abort();
        return Promise.reject(new Error("aborted"));
      },
      discard: () => undefined,
      signal: cancel.signal,
      staggerMs: NO_TIME_MS,
    });
    await expect(race).rejects.toThrow(AggregateError);
    expect(tried).toEqual([1]);
  });
});
