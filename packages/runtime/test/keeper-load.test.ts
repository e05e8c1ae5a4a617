import { formatMetrics } from "@lattice/http/metrics";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { KeeperLoad } from "../src/keeper/load/keeper-load.ts";
import { ThisMachine, type Machine } from "../src/keeper/load/machine.ts";
import { roomWithin } from "../src/keeper/load/room.ts";

describe("the room for stores", () => {
  const limits = { memoryBytes: 2e9, heapBytes: 1.2e9, descriptorCount: 20_000 };
  const unused = { heapBytes: 0, bufferBytes: 0, openCount: 0 };

  it.each([
    [{}, "memory", 5_000],
    [{ memoryBytes: 100e6 }, "memory", 65],
    [{ heapBytes: (256 + 192) << 20 }, "heap", 1_563],
    [{ descriptorCount: 1_024 }, "descriptors", 64],
  ])("with %j is limited by %s", (changes, limit, storeCount) => {
    expect(roomWithin({ ...limits, ...changes }, unused)).toEqual({ limit, storeCount });
  });

  it("shrinks if the open stores are large", () => {
    const countWith = (bufferBytes: number) =>
      roomWithin(limits, { heapBytes: 45e6, bufferBytes, openCount: 100 }).storeCount;
    expect([0, 1_260e6, 1_500e6, 1_700e6].map(countWith)).toEqual([5_000, 900, 100, 90]);
  });

  it("follows the limit of a container", () => {
    const limit = vi.spyOn(process, "constrainedMemory").mockReturnValue(400e6);
    onTestFinished(() => limit.mockRestore());
    expect(new ThisMachine().room(0).storeCount).toBeLessThanOrEqual(200);
  });
});

function watched() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const state = { load: 0, noRoomCount: 0, threadShare: 0 };
  const machine: Machine = {
    room: () => ({ limit: "memory", storeCount: 100 }),
    threadShare: () => state.threadShare,
    watch: () => () => {},
  };
  const load = new KeeperLoad(
    { log: (_, text, fields) => void lines.push(text + JSON.stringify(fields ?? {})) },
    machine,
  );
  load.watch({ figures: () => state });
  const overloadAfter = (ms: number, changes: Partial<typeof state> = {}) => {
    Object.assign(state, changes);
    vi.advanceTimersByTime(ms);
    return load.overload;
  };
  return { lines, load, overloadAfter };
}

it("a full keeper logs the start and the end of its overload", () => {
  const { lines, overloadAfter } = watched();
  expect(overloadAfter(60_000, { load: 1 })).toContain("give it more memory");
  expect(overloadAfter(5_000, { load: 0.99 })).toBeUndefined();
  expect(lines).toEqual([
    expect.stringMatching(/is overloaded.*memory/),
    expect.stringContaining("no longer"),
  ]);
});

it("a team that found no room is an overload for half a minute", () => {
  const { overloadAfter } = watched();
  expect(overloadAfter(30_000, { noRoomCount: 1 })).toContain("no memory");
  expect(overloadAfter(5_000)).toBeUndefined();
});

it("a busy thread is an overload only if it lasts", () => {
  const { overloadAfter } = watched();
  expect(overloadAfter(25_000, { threadShare: 1 })).toBeUndefined();
  expect(overloadAfter(5_000)).toContain("saturated");
  expect(overloadAfter(5_000, { threadShare: 0 })).toBeUndefined();
});

it("counts all refused connections, and logs one a minute", () => {
  const { lines, load } = watched();
  for (let second = 0; second <= 60; second++) {
    load.noteRefusal({ limit: "host", host: "10.0.0.1" });
    vi.advanceTimersByTime(1_000);
  }
  expect(lines).toEqual([
    expect.stringMatching(/trustProxy.*10\.0\.0\.1/),
    expect.stringContaining('"count":61'),
  ]);
  expect(formatMetrics(load.metrics())).toContain('refused_connections_total{limit="host"} 61');
});
