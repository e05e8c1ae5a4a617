import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { openLibp2pTransport, type Channel, type Transport } from "@lattice/net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { BulkPace } from "../src/libp2p/bulk-pace.ts";
import { ROUND_BYTES_FIRST, TURN_WAIT_MS_MAX } from "../src/limits.ts";
import { seedOf } from "./seed-of.ts";

const FRAME_BYTES = 128 << 10;

describe.each([
  { bytesPerMs: 250, roundTripMs: 40, senderCount: 1, queuedBytesMax: 2 * FRAME_BYTES },
  { bytesPerMs: 1_250, roundTripMs: 40, senderCount: 1, queuedBytesMax: 4 * FRAME_BYTES },
  { bytesPerMs: 1_250, roundTripMs: 40, senderCount: 10, queuedBytesMax: 4 * FRAME_BYTES },
  { bytesPerMs: 5_000, roundTripMs: 100, senderCount: 1, queuedBytesMax: 18 * FRAME_BYTES },
  { bytesPerMs: 2_000, roundTripMs: 600, senderCount: 1, queuedBytesMax: 24 * FRAME_BYTES },
])("on a simulated link of $bytesPerMs kB/s and $roundTripMs ms, with $senderCount senders", (link) => {
  it("large frames keep the link busy, and its queue short", async () => {
    const queues = simulate(link);
    await vi.advanceTimersByTimeAsync(5_000);
    queues.length = 0;
    await vi.advanceTimersByTimeAsync(60_000);
    expect(queues.length * FRAME_BYTES).toBeGreaterThan(0.9 * 60_000 * link.bytesPerMs);
    expect(Math.max(...queues)).toBeLessThanOrEqual(link.queuedBytesMax);
  });
});

it("the link is busy again soon after its latency has risen", async () => {
  const link = { bytesPerMs: 5_000, roundTripMs: 20, senderCount: 1 };
  const queues = simulate(link);
  await vi.advanceTimersByTimeAsync(5_000);
  link.roundTripMs = 300;
  await vi.advanceTimersByTimeAsync(10_000);
  queues.length = 0;
  await vi.advanceTimersByTimeAsync(60_000);
  expect(queues.length * FRAME_BYTES).toBeGreaterThan(0.9 * 60_000 * link.bytesPerMs);
});

it("every sender goes on while the answer to a ping is late", async () => {
  useFakeTimers();
  const pace = new BulkPace(() => new Promise(() => undefined));
  pace.afterFrame(ROUND_BYTES_FIRST, () => undefined);
  const senders = Array.from({ length: 3 }, () => vi.fn<() => void>());
  for (const resume of senders) pace.afterFrame(FRAME_BYTES, resume);
  for (const resume of senders) expect(resume).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(5_000);
  for (const resume of senders) expect(resume).toHaveBeenCalledOnce();
});

describe.each(["opened", "accepted"] as const)("a channel over TCP that this side has %s", (side) => {
  it("waits after large frames while the link stands still, and a small frame does not", async () => {
    const { open, stall } = await behindProxy(side);
    const bulk = await open();
    const chat = await open();
    postponeLateTurns();
    // The ping of the first round has the frame before it, and then no answer comes.
    const release = stall();
    const frame = new Uint8Array(16 << 10);
    let sentBytes = 0;
    const sending = (async () => {
      for (; sentBytes < 4 * ROUND_BYTES_FIRST; sentBytes += frame.length) await bulk.near.send(frame);
    })();
    await until(() => sentBytes >= ROUND_BYTES_FIRST);
    for (let count = 0; count < 100; count++) await chat.near.send(Uint8Array.of(1));
    expect(sentBytes).toBe(ROUND_BYTES_FIRST);

    release();
    const closing = sending.then(() => bulk.near.close());
    let receivedBytes = 0;
    for await (const { length } of bulk.far.frames) receivedBytes += length;
    await closing;
    expect(receivedBytes).toBe(4 * ROUND_BYTES_FIRST);
  });

  it("stops waiting when it is aborted", async () => {
    const { open, stall } = await behindProxy(side);
    const { near } = await open();
    stall();
    await near.send(new Uint8Array(ROUND_BYTES_FIRST));
    const waiting = near.send(new Uint8Array(FRAME_BYTES));
    near.abort();
    await expect(waiting).rejects.toMatchObject({ code: "closed" });
  });
});

function useFakeTimers(): void {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
}

/** On a slow machine, a sender would stop waiting for the ping in the middle of a test. */
function postponeLateTurns(): void {
  const start = setTimeout;
  vi.stubGlobal("setTimeout", (run: () => void, ms?: number, ...rest: []) =>
    start(run, ms === TURN_WAIT_MS_MAX ? 1_000 * ms : ms, ...rest),
  );
  onTestFinished(() => void vi.unstubAllGlobals());
}

/** Starts senders that never end. The result grows by the bytes that are queued after each frame. */
function simulate(link: { bytesPerMs: number; roundTripMs: number; senderCount: number }): number[] {
  useFakeTimers();
  let freeMs = 0;
  const queuedMs = (): number => Math.max(0, freeMs - Date.now());
  const pace = new BulkPace(() => {
    const ms = queuedMs() + link.roundTripMs;
    return new Promise((resolve) => setTimeout(resolve, ms, ms));
  });
  void pace.ping();
  const queues: number[] = [];
  const send = (): void => {
    freeMs = Date.now() + queuedMs() + FRAME_BYTES / link.bytesPerMs;
    queues.push(queuedMs() * link.bytesPerMs);
    pace.afterFrame(FRAME_BYTES, () => queueMicrotask(send));
  };
  for (let count = 0; count < link.senderCount; count++) send();
  return queues;
}

let seedCount = 0;

async function openTransport(): Promise<Transport> {
  const seed = seedOf(9800 + seedCount++);
  const transport = await openLibp2pTransport({ seed, listen: [{ host: "127.0.0.1" }], dialsQuic: true });
  onTestFinished(() => transport.close());
  return transport;
}

async function behindProxy(side: "opened" | "accepted") {
  const ann = await openTransport();
  const ben = await openTransport();
  const port = Number(/\/tcp\/(\d+)/.exec(ben.addresses().join())![1]);
  let flowing = Promise.resolve();
  const proxy = createServer((near) => {
    const far = connect(port, "127.0.0.1");
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.on("data", (bytes) => void flowing.then(() => to.write(bytes)));
      from.on("error", () => to.destroy()).on("close", () => to.destroy());
    }
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const addresses = [`/ip4/127.0.0.1/tcp/${(proxy.address() as AddressInfo).port}`];
  let accept: (channel: Channel) => void;
  ben.handle("/test", (channel) => accept(channel));
  return {
    open: async (): Promise<{ near: Channel; far: Channel }> => {
      const accepting = new Promise<Channel>((resolve) => (accept = resolve));
      const [opened, accepted] = await Promise.all([ann.open(ben.self, "/test", { addresses }), accepting]);
      return side === "opened" ? { near: opened, far: accepted } : { near: accepted, far: opened };
    },
    stall: (): (() => void) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      flowing = promise;
      onTestFinished(() => resolve());
      return resolve;
    },
  };
}
