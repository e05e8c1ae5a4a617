/** A tab whose worker fails. test/web/member/worker.ci.test.ts has real workers. */
import { LatticeError } from "@lattice/model";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { LOAD_RETRY_MS, PING_MS, WORKER_MISSED_PINGS_MAX, WORKER_START_MS } from "../src/limits.ts";
import type { Message } from "../src/tabs/message.ts";
import { Tab } from "../src/tabs/tab.ts";
import { preferWorker } from "../src/worker/prefer-worker.ts";
import type { FromWorker, ToWorker } from "../src/worker/worker-message.ts";

/** Without locks, the first tab leads after this time. */
const ELECTION_MS = 7 * PING_MS;
/** Each worker that is given up doubles the patience with the next. */
const DEATH_MS = 8 * (WORKER_MISSED_PINGS_MAX + 1) * PING_MS;
const SEED = Uint8Array.of(1);
let warned: string[];
let workers: FakeWorker[];

/** Answers `seed`, and sends one event for `watchStatus`. */
class FakeWorker extends EventTarget {
  readonly #term = workers.push(this);
  isDead = false;
  isTerminated = false;

  constructor(start: "ready" | "dying" | "error" | "silent") {
    super();
    this.isDead = start === "dying";
    if (start === "ready" || start === "dying") this.#post({ kind: "ready" });
    if (start === "error") queueMicrotask(() => this.dispatchEvent(new Event("error")));
  }

  postMessage(message: ToWorker): void {
    if (this.isDead) return;
    const term = this.#term;
    if (message.kind === "start") this.#post({ kind: "started", term, identity: "me", types: [] });
    if (message.kind === "ping") this.#post({ kind: "alive" });
    if (message.kind === "close") this.#post({ kind: "closed" });
    if (message.kind !== "call") return;
    const { tab, id, name } = message;
    if (name === "seed") this.#post({ kind: "done", tab, id, term, value: SEED });
    if (name === "watchStatus") this.#post({ kind: "event", tab, id, term, value: term });
  }

  terminate(): void {
    this.isTerminated = true;
  }

  #post(data: FromWorker): void {
    queueMicrotask(() => this.dispatchEvent(new MessageEvent("message", { data })));
  }
}

function tabWith(create: () => unknown): Tab {
  const noCode = (): Promise<never> => Promise.reject(new LatticeError("unavailable", "no code"));
  const startTerm = preferWorker(create as never, noCode);
  const tab = new Tab({ database: expect.getState().currentTestName!, types: [], startTerm });
  onTestFinished(() => void tab.close());
  return tab;
}

async function after<T>(ms: number, promise: Promise<T>): Promise<T | LatticeError> {
  const settled = promise.catch((error: LatticeError) => error);
  await vi.advanceTimersByTimeAsync(ms);
  return await settled;
}

beforeEach(() => {
  warned = [];
  workers = [];
  vi.useFakeTimers();
  vi.stubGlobal("navigator", {});
  vi.spyOn(console, "warn").mockImplementation((line: string) => void warned.push(line));
});
afterEach(() => void vi.useRealTimers().unstubAllGlobals().restoreAllMocks());

it("keeps a worker that answers, replaces one that has died, and repeats the open calls", async () => {
  const { calls } = tabWith(() => new FakeWorker("ready"));
  const watch = calls.stream("watchStatus", "");
  expect(await after(3 * WORKER_MISSED_PINGS_MAX * PING_MS, watch.next())).toMatchObject({ value: 1 });
  expect(workers).toHaveLength(1);
  workers[0]!.isDead = true;
  expect(await after((WORKER_MISSED_PINGS_MAX + 3) * PING_MS, calls.request("seed", undefined))).toBe(SEED);
  expect(await watch.next()).toMatchObject({ value: 2 });
  expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true, false]);
  expect(warned).toEqual([expect.stringContaining("the worker has died")]);
});

it("replaces a worker that dies while it starts", async () => {
  const { calls } = tabWith(() => new FakeWorker(workers.length === 0 ? "dying" : "ready"));
  expect(await after(DEATH_MS, calls.stream("watchStatus", "").next())).toMatchObject({ value: 2 });
  expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true, false]);
});

it.each(["ready", "silent"] as const)(
  "closes although its worker is %s, and answers no more",
  async (start) => {
    const tab = tabWith(() => new FakeWorker(start));
    await vi.advanceTimersByTimeAsync(ELECTION_MS);
    workers[0]!.isDead = true;
    await after(DEATH_MS, tab.close());
    expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true]);
  },
);

it("stays with a tab that has taken over while its own code was failing to load", async () => {
  const channels: { onmessage?: (event: { data: Message }) => void }[] = [];
  const sent: Message[] = [];
  vi.stubGlobal(
    "BroadcastChannel",
    class {
      readonly postMessage = (message: Message): number => sent.push(message);
      readonly close = (): void => {};
      constructor() {
        channels.push(this as never);
      }
    },
  );
  const hear = (data: Message): void => channels[0]!.onmessage!({ data });
  const { calls } = tabWith(() => new FakeWorker("silent"));
  await vi.advanceTimersByTimeAsync(ELECTION_MS);
  hear({ kind: "lead", term: 9, types: [] });
  const early = calls.request("seed", undefined);
  workers[0]!.dispatchEvent(new Event("error"));
  await vi.advanceTimersByTimeAsync(LOAD_RETRY_MS + 1);
  const late = calls.request("seed", undefined);
  for (const call of sent) if (call.kind === "call") hear({ ...call, kind: "done", value: SEED });
  expect(await Promise.all([early, late])).toEqual([SEED, SEED]);
});

it("fails calls while no code can be loaded, and goes on with its watches when it can", async () => {
  let isOnline = false;
  const { calls } = tabWith(() => new FakeWorker(isOnline ? "ready" : "error"));
  const event = calls.stream("watchStatus", "").next();
  const write = calls.request("forget", { store: "", force: false }, { isWrite: true });
  const failure = (await after(ELECTION_MS, write)) as LatticeError;
  expect(failure).toMatchObject({ code: "unavailable", message: "no code" });
  expect(failure.details["outcome"]).toBeUndefined();
  expect(workers.every(({ isTerminated }) => isTerminated)).toBe(true);
  isOnline = true;
  expect(await after(LOAD_RETRY_MS + ELECTION_MS, event)).toMatchObject({ value: workers.length });
  expect(warned).toEqual([]);
});

it("says so if the file of the worker never calls serve", async () => {
  tabWith(() => new FakeWorker("silent"));
  await vi.advanceTimersByTimeAsync(ELECTION_MS + WORKER_START_MS);
  expect(warned).toEqual([expect.stringContaining("check that its file calls serve")]);
});

it("refuses an option worker that returns something else", async () => {
  const { calls } = tabWith(() => "./member.ts");
  expect(await after(ELECTION_MS, calls.request("seed", undefined))).toMatchObject({
    code: "invalid-argument",
    message: expect.stringContaining("must return a new Worker") as string,
  });
});

it("removes the preview of a store that its worker reports as stale, and no other", async () => {
  const removeItem = vi.fn<(key: string) => void>();
  vi.stubGlobal("localStorage", { getItem: () => JSON.stringify({ store: { id: "team" } }), removeItem });
  const tab = tabWith(() => new FakeWorker("ready"));
  await after(ELECTION_MS, tab.calls.request("seed", undefined));
  for (const [count, store] of ["other", "team"].entries()) {
    workers[0]!.dispatchEvent(new MessageEvent("message", { data: { kind: "stale", store } }));
    expect(removeItem).toHaveBeenCalledTimes(count);
  }
});
