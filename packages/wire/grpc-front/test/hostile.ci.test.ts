/** Clients that try to make the server work, buffer or wait without limit. */
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { ByteBudget } from "../src/capacity/byte-budget.ts";
import { TokenBucket } from "../src/http2/token-bucket.ts";
import {
  CONTINUATION_COUNT_MAX,
  OVERHEAD_FRAME_COUNT_MAX,
  OVERHEAD_FRAMES_PER_SECOND,
  HEADER_TIMEOUT_MS,
  HELLO_TIMEOUT_MS,
  PING_TIMEOUT_MS,
  REQUEST_BYTES_KEPT_MAX,
  RESET_MEMORY_COUNT,
  SILENCE_MS,
  STREAM_WINDOW_BYTES,
} from "../src/http2/limits.ts";
import { GrpcCode } from "../src/index.ts";
import { ANSWER_BYTES_MAX, ANSWER_TIMEOUT_MS } from "../src/limits.ts";
import { call, CoreClient, STREAM_COUNT_MAX } from "./core-client.ts";
import {
  ACK,
  block,
  callHeaders,
  Code,
  data,
  END_HEADERS,
  frame,
  headers,
  message,
  ping,
  PREFACE,
  reset,
  setting,
  Type,
  windowUpdate,
} from "./raw-frames.ts";
import { ECHO, stream, STREAM, unary } from "./suite/opened.ts";

const WAIT = "/test.Echo/Wait";
const LARGE = "/test.Echo/Large";
const never = () => new Promise<never>(() => {});
const waits = { [WAIT]: unary(never), [STREAM]: stream(never) };

/**
 * Sends `bytes` repeatedly until the server sends GOAWAY, but at most `countMax` times. Returns the count.
 */
function repeatUntilGoodbye(
  client: CoreClient,
  bytes: (index: number) => Uint8Array,
  countMax: number,
): number {
  for (let count = 0; count < countMax; count++) {
    if (client.goodbye !== undefined) return count;
    client.frames.length = 0;
    client.send(bytes(count));
  }
  return countMax;
}

describe("requests without a purpose are limited", () => {
  const ENOUGH = OVERHEAD_FRAME_COUNT_MAX + 100;
  const floods: [string, (index: number) => Uint8Array][] = [
    ["PING", () => ping()],
    ["SETTINGS", () => frame(Type.SETTINGS, 0, 0, setting(4, 65_535))],
    ["PRIORITY", () => frame(Type.PRIORITY, 0, 1, Buffer.alloc(5))],
    ["unknown frames", () => frame(0xbe, 0, 0)],
    ["GOAWAY", () => frame(Type.GOAWAY, 0, 0, Buffer.alloc(8))],
    [
      "DATA without data",
      (index) => Buffer.concat([index === 0 ? headers(1, callHeaders(ECHO)) : data(1, [])]),
    ],
    [
      "padding without data",
      (index) => (index === 0 ? headers(1, callHeaders(ECHO)) : frame(Type.DATA, 8, 1, [3, 0, 0, 0])),
    ],
    [
      "cancelled calls",
      (index) => Buffer.concat([headers(2 * index + 1, callHeaders(WAIT)), reset(2 * index + 1)]),
    ],
    ["malformed requests", (index) => headers(2 * index + 1, callHeaders(""))],
    [
      "errors on streams",
      (index) => Buffer.concat([headers(2 * index + 1, callHeaders(WAIT)), windowUpdate(2 * index + 1, 0)]),
    ],
    ["DATA for closed streams", (index) => (index === 0 ? call(1) : data(1, [1]))],
  ];

  it.each(floods)("%s", (_, bytes) => {
    const client = CoreClient.hello(waits);
    const count = repeatUntilGoodbye(client, bytes, ENOUGH);
    expect(client.goodbye).toBe(Code.ENHANCE_YOUR_CALM);
    expect(count).toBeGreaterThan(OVERHEAD_FRAME_COUNT_MAX - 10);
    expect(client.connection.isFinished).toBe(true);
    expect(client.budget.bytes).toBe(0);
  });

  it.each(floods.slice(0, 4))("%s below the rate limit is accepted", (_, bytes) => {
    const client = CoreClient.hello(waits);
    for (let second = 0; second < 30; second++) {
      const count = repeatUntilGoodbye(client, bytes, OVERHEAD_FRAMES_PER_SECOND);
      expect(count).toBe(OVERHEAD_FRAMES_PER_SECOND);
      client.nowMs += 1_000;
    }
  });

  it("a client with useful calls may send as many other frames, at any rate", () => {
    const client = CoreClient.hello();
    for (let index = 0; index < 5 * OVERHEAD_FRAME_COUNT_MAX; index++) {
      client.send(call(2 * index + 1), ping());
      client.write();
      client.frames.length = 0;
    }
    expect(client.goodbye).toBeUndefined();
  });

  it("windows that are opened byte by byte", () => {
    const client = CoreClient.hello({}, setting(4, 0));
    client.send(call(1, Buffer.alloc(10_000)));
    const count = repeatUntilGoodbye(client, () => windowUpdate(1, 1), OVERHEAD_FRAME_COUNT_MAX + 100);
    expect(client.goodbye).toBe(Code.ENHANCE_YOUR_CALM);
    expect(count).toBeLessThanOrEqual(OVERHEAD_FRAME_COUNT_MAX + 2);
    expect(client.answer(1).hasEnded).toBe(false);
    expect([...client.met]).toEqual(["useless-frames"]);
  });

  it("concurrent calls", () => {
    const client = CoreClient.hello(waits);
    const ids = Array.from({ length: STREAM_COUNT_MAX + 5 }, (_, index) => 2 * index + 1);
    client.send(...ids.map((streamId) => call(streamId, [], WAIT)));
    client.write();
    expect(client.connection.callCount).toBe(STREAM_COUNT_MAX);
    for (const streamId of ids.slice(STREAM_COUNT_MAX))
      expect(client.answer(streamId).reset).toBe(Code.REFUSED_STREAM);
    // When a call ends, there is space for another.
    client.send(reset(1), call(99_999));
    expect(client.answer(99_999).trailers.get("grpc-status")).toBeUndefined();
  });

  it("but a client may cancel all calls that have lasted", () => {
    const client = CoreClient.hello(waits);
    const ids = Array.from({ length: OVERHEAD_FRAME_COUNT_MAX + 50 }, (_, index) => 2 * index + 1);
    client.send(...ids.map((streamId) => call(streamId, [], WAIT)));
    client.connection.poll();
    client.connection.poll();
    client.send(...ids.map((streamId) => reset(streamId)));
    expect(client.goodbye).toBeUndefined();
    expect([...client.met]).toEqual([]);
  });

  it("handlers whose client is gone", () => {
    let running = 0;
    const client = CoreClient.hello({
      [WAIT]: unary(() => {
        running += 1;
        return never();
      }),
    });
    for (let index = 0; index < 2 * STREAM_COUNT_MAX; index++) {
      client.nowMs += 1_000 / OVERHEAD_FRAMES_PER_SECOND;
      client.send(call(2 * index + 1, [], WAIT), reset(2 * index + 1));
      client.write();
      client.frames.length = 0;
    }
    expect(running).toBe(STREAM_COUNT_MAX);
    client.send(call(99_999));
    expect(client.answer(99_999).reset).toBe(Code.REFUSED_STREAM);
  });

  it("CONTINUATION without end", () => {
    for (const size of [0, 1, 16_000]) {
      const client = CoreClient.hello();
      client.send(frame(Type.HEADERS, 0, 1, block(callHeaders(ECHO))));
      const bytes = () => frame(Type.CONTINUATION, 0, 1, block([["x", "y".repeat(size)]]));
      const count = repeatUntilGoodbye(client, bytes, 100);
      expect(client.goodbye).toBe(Code.ENHANCE_YOUR_CALM);
      expect(count).toBeLessThanOrEqual(CONTINUATION_COUNT_MAX + 1);
    }
  });

  it("short headers that expand to many", () => {
    const client = CoreClient.hello();
    const large = Buffer.concat([
      block(callHeaders(ECHO)),
      Buffer.from([0x40, 1, 0x78, 0x7f, 0xa1, 0x1e]),
      Buffer.alloc(4_000, 0x79),
    ]);
    client.send(frame(Type.HEADERS, END_HEADERS, 1, large), data(1, message(), { isLast: true }));
    expect(client.answer(1).trailers.get("grpc-status")).toBe("0");
    client.send(
      frame(
        Type.HEADERS,
        END_HEADERS,
        3,
        Buffer.concat([block(callHeaders(ECHO)), Buffer.alloc(10_000, 0xbe)]),
      ),
    );
    expect(client.answer(3).head.get(":status")).toBe("431");
    expect([...client.met]).toEqual(["headers"]);
    client.send(call(5));
    expect(client.answer(5).trailers.get("grpc-status")).toBe("0");
  });
});

it("an allowance permits a burst, and then a rate", () => {
  const allowance = new TokenBucket({ countMax: 10, perSecond: 4, nowMs: 0 });
  const spent = (nowMs: number) => {
    for (let count = 0; ; count++) if (!allowance.spend(() => nowMs)) return count;
  };
  expect([spent(0), spent(0), spent(500), spent(500), spent(1_500), spent(60_000), spent(60_000)]).toEqual([
    10, 0, 2, 0, 4, 10, 0,
  ]);
  for (let count = 0; count < 20; count++) allowance.earn();
  expect(spent(60_000)).toBe(10);
});

describe("buffers are limited", () => {
  it("data beyond a stream's window", () => {
    const client = CoreClient.hello(waits);
    client.send(headers(1, callHeaders(STREAM)));
    const piece = message(Buffer.alloc(16_000));
    for (let bytes = 0; bytes < STREAM_WINDOW_BYTES; bytes += piece.length) {
      expect(client.answer(1).reset).toBeUndefined();
      client.send(data(1, piece));
    }
    expect(client.answer(1).reset).toBe(Code.FLOW_CONTROL_ERROR);
    expect(client.budget.bytes).toBe(0);
  });

  it("requests that never end, on many streams", () => {
    const client = CoreClient.hello();
    const piece = Buffer.concat([message(Buffer.alloc(2_000_000)).subarray(0, 5), Buffer.alloc(16_000)]);
    const ids = Array.from({ length: 4_000 }, (_, index) => 2 * index + 1);
    let mostBytes = 0;
    for (const streamId of ids) {
      client.send(
        headers(streamId, callHeaders(ECHO)),
        data(streamId, piece),
        data(streamId, Buffer.alloc(16_000)),
      );
      mostBytes = Math.max(mostBytes, client.budget.bytes);
    }
    expect(mostBytes).toBeLessThan(REQUEST_BYTES_KEPT_MAX + 100_000);
    const { trailers } = client.answer(ids.at(-1)!);
    expect(trailers.get("grpc-status")).toBe(`${GrpcCode.RESOURCE_EXHAUSTED}`);
    expect(trailers.get("grpc-message")).toContain("too many bytes");
    expect([...client.met]).toEqual(["request-bytes"]);
    client.connection.drop();
    expect(client.budget.bytes).toBe(0);
  });

  it("requests that never end, on streams that are already open", () => {
    const client = CoreClient.hello();
    const ids = Array.from({ length: 200 }, (_, index) => 2 * index + 1);
    client.send(...ids.map((streamId) => headers(streamId, callHeaders(ECHO))));
    const begin = message(Buffer.alloc(2_000_000)).subarray(0, 5);
    for (const streamId of ids) client.send(data(streamId, begin));
    const piece = Buffer.alloc(16_000);
    for (let round = 0; round < 60; round++) {
      for (const streamId of ids) client.send(data(streamId, piece));
      expect(client.budget.bytes).toBeLessThan(REQUEST_BYTES_KEPT_MAX + 3_000_000);
    }
    client.write();
    const refused = ids.filter((streamId) => client.answer(streamId).trailers.get("grpc-status") === "8");
    expect(refused.length).toBeGreaterThan(100);
    // Calls that are within the limit continue.
    expect(refused.length).toBeLessThan(200);
  });

  it("empty messages that nobody reads", () => {
    const client = CoreClient.hello(waits);
    client.send(headers(1, callHeaders(STREAM)));
    const empty = Buffer.concat(Array.from({ length: 3_000 }, () => message()));
    for (let count = 0; count < 130; count++) client.send(data(1, empty));
    expect(client.budget.bytes).toBeGreaterThan(40_000_000);
    client.send(reset(1));
    expect(client.budget.bytes).toBe(0);
  });

  it("answers that the client does not receive: large ones are refused, small ones are sent", () => {
    const answer = Buffer.alloc(1 << 20);
    const client = CoreClient.hello({ [LARGE]: unary(() => answer) }, setting(4, 0));
    let streamId = 1;
    for (; client.budget.bytes <= ANSWER_BYTES_MAX; streamId += 2) client.send(call(streamId, [], LARGE));
    client.send(call(streamId, [], LARGE), call(streamId + 2), windowUpdate(streamId + 2, 100));
    expect(client.answer(streamId).trailers.get("grpc-status")).toBe(`${GrpcCode.RESOURCE_EXHAUSTED}`);
    expect(client.answer(streamId + 2).trailers.get("grpc-status")).toBe("0");
    expect([...client.met]).toEqual(["answer-bytes"]);
    // After the client has received the answers, large ones are accepted again.
    client.send(windowUpdate(0, 1 << 30), frame(Type.SETTINGS, 0, 0, setting(4, 2 << 20)));
    expect(client.answer(streamId - 2).messages.map(({ length }) => length)).toEqual([1 << 20]);
    expect(client.budget.bytes).toBe(0);
    client.send(call(streamId + 4, [], LARGE));
    expect(client.answer(streamId + 4).trailers.get("grpc-status")).toBe("0");
  });

  it("an answer that the client does not receive for long", () => {
    const client = CoreClient.hello({ [LARGE]: unary(() => Buffer.alloc(1 << 20)) });
    client.send(windowUpdate(0, 1 << 30), call(1, [], LARGE), call(3, [], LARGE));
    const poll = (afterMs: number) => {
      client.nowMs += afterMs;
      client.connection.poll();
      client.write();
    };
    poll(0);
    // The client receives some of the first answer and nothing of the second.
    client.send(windowUpdate(1, 1_000));
    poll(1_000);
    client.send(windowUpdate(1, 1_000));
    poll(ANSWER_TIMEOUT_MS);
    expect(client.answer(3).hasEnded).toBe(false);
    client.send(windowUpdate(1, 1_000));
    poll(1_000);
    expect(client.answer(1).hasEnded).toBe(false);
    expect(client.answer(3).trailers.get("grpc-status")).toBe(`${GrpcCode.RESOURCE_EXHAUSTED}`);
    expect(client.answer(3).trailers.get("grpc-message")).toContain("took nothing");
    expect([...client.met]).toEqual(["unread-answers"]);
    expect(client.budget.bytes).toBeLessThan(1.1 * (1 << 20));
  });

  it("an answer that waits for others of its connection is not dropped", () => {
    const client = CoreClient.hello({ [LARGE]: unary(() => Buffer.alloc(1 << 20)) }, setting(4, 2 << 20));
    client.send(call(1, [], LARGE), call(3, [], LARGE));
    for (let taken = 0; taken < 2 * (1 << 20); taken += 16_384) {
      client.nowMs += ANSWER_TIMEOUT_MS / 2;
      client.send(windowUpdate(0, 16_384));
      client.write();
      client.connection.poll();
    }
    expect(client.answer(1).trailers.get("grpc-status")).toBe("0");
    expect(client.answer(3).trailers.get("grpc-status")).toBe("0");
  });

  it.each(["is prepared", "is made"])("a long answer that is cancelled while it %s", async (when) => {
    const go = Promise.withResolvers<void>();
    const isPrepared = when === "is made";
    const parts = async function* () {
      if (isPrepared) await go.promise;
      yield Buffer.alloc(1_000);
    };
    const answer = async () => {
      if (!isPrepared) await go.promise;
      return { length: 1_000, parts: parts() };
    };
    const client = CoreClient.hello({ [LARGE]: unary(() => answer) });
    client.send(call(1, [], LARGE));
    await turn();
    client.send(reset(1));
    go.resolve();
    await turn();
    client.write();
    expect(client.frames.filter(({ type }) => type === Type.DATA)).toEqual([]);
    expect(client.budget.bytes).toBe(0);
  });

  it("messages of a handler that ignores flow control", () => {
    const sent = Buffer.alloc(1 << 20);
    let sentCount = 0;
    const client = CoreClient.hello({
      "/test.Echo/Flood": stream(async (flood) => {
        for (; sentCount < 1_000 && !flood.signal.aborted; sentCount++) flood.send(sent);
      }),
    });
    client.send(headers(1, callHeaders("/test.Echo/Flood"), { isLast: true }), call(3));
    expect(client.answer(1).trailers.get("grpc-status")).toBe(`${GrpcCode.RESOURCE_EXHAUSTED}`);
    expect(client.answer(3).trailers.get("grpc-status")).toBe("0");
    expect(sentCount).toBeLessThan(300);
    expect(client.budget.bytes).toBe(0);
  });

  it("when memory is short, only connections over their share are refused", () => {
    const whole = new ByteBudget({ bytesMax: 100 });
    const [greedy, modest] = [0, 1].map(() => new ByteBudget({ bytesMax: 1_000, whole, shareBytes: 10 }));
    greedy!.change(200);
    modest!.change(10);
    expect([greedy!.isExceeded, modest!.isExceeded]).toEqual([true, false]);
    modest!.change(1);
    expect(modest!.isExceeded).toBe(true);
    greedy!.change(-200);
    expect(modest!.isExceeded).toBe(false);
  });
});

describe("waits are limited", () => {
  it("for a client that sends nothing, or an incomplete first frame", () => {
    for (const bytes of [
      Buffer.alloc(0),
      PREFACE,
      Buffer.concat([PREFACE, frame(Type.SETTINGS, 0, 0, setting(1, 1)).subarray(0, 12)]),
    ]) {
      const client = new CoreClient();
      client.send(bytes);
      expect(client.connection.poll()).toBe(true);
      client.nowMs += HELLO_TIMEOUT_MS + 1;
      expect(client.connection.poll()).toBe(false);
    }
  });

  it("for a client that does not finish its headers", () => {
    const client = CoreClient.hello();
    client.send(frame(Type.HEADERS, 0, 1, block(callHeaders(ECHO))));
    client.nowMs += HEADER_TIMEOUT_MS;
    expect(client.connection.poll()).toBe(true);
    client.nowMs += 1;
    expect(client.connection.poll()).toBe(false);
  });

  it("a silent client gets a PING, and stays if it answers", () => {
    const client = CoreClient.hello();
    client.connection.poll();
    for (let round = 0; round < 3; round++) {
      client.nowMs += SILENCE_MS;
      expect(client.connection.poll()).toBe(true);
      const [asked] = client.write();
      expect(asked).toMatchObject({ type: Type.PING, flags: 0 });
      client.nowMs += PING_TIMEOUT_MS;
      expect(client.connection.poll()).toBe(true);
      client.send(frame(Type.PING, ACK, 0, asked!.payload));
      expect(client.connection.poll()).toBe(true);
    }
  });

  it("a client that does not answer the PING is gone, even if it sends half a frame", () => {
    const client = CoreClient.hello();
    client.connection.poll();
    client.nowMs += SILENCE_MS;
    client.connection.poll();
    client.send(call(1).subarray(0, 30));
    client.nowMs += PING_TIMEOUT_MS + 1;
    expect(client.connection.poll()).toBe(false);
  });
});

describe("closed streams", () => {
  it("accept nothing more if both sides have closed them", () => {
    const client = CoreClient.hello();
    client.send(call(1));
    client.write();
    client.send(windowUpdate(1, 1), reset(1), data(1, [1]));
    expect(client.answer(1).reset).toBe(Code.STREAM_CLOSED);
    client.send(headers(1, callHeaders(ECHO), { isLast: true }));
    expect(client.goodbye).toBe(Code.STREAM_CLOSED);
  });

  it("ignore frames that were on their way when the server closed them", () => {
    const client = CoreClient.hello();
    client.send(headers(1, callHeaders("")), data(1, [1]), data(1, [2]));
    client.write();
    client.send(data(1, [3]), windowUpdate(1, 1), headers(1, [["x", "y"]], { isLast: true }), call(3));
    expect(client.answer(1).reset).toBe(Code.PROTOCOL_ERROR);
    expect(client.frames.filter(({ type }) => type === Type.RST_STREAM).length).toBe(1);
    expect(client.answer(3).trailers.get("grpc-status")).toBe("0");
    client.send(data(1, [4]));
    client.write();
    expect(client.frames.filter(({ type }) => type === Type.RST_STREAM).length).toBe(2);
  });
});

it("only a limited number of reset streams is remembered", () => {
  const client = CoreClient.hello();
  const ids = Array.from({ length: RESET_MEMORY_COUNT + 1 }, (_, index) => 2 * index + 1);
  client.send(...ids.map((streamId) => headers(streamId, callHeaders(""))));
  client.write();
  client.frames.length = 0;
  client.send(data(1, [1]), data(3, [1]));
  expect(client.write().map(({ type, streamId }) => [type, streamId])).toEqual([[Type.RST_STREAM, 1]]);
});

it("an answer to a PING that was not sent is ignored", () => {
  const client = CoreClient.hello();
  client.send(frame(Type.PING, ACK, 0, Buffer.alloc(8)), call(1));
  expect(client.answer(1).trailers.get("grpc-status")).toBe("0");
});
