import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { LatticeError } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { aborted, type FakeMethods } from "../../../../test/harness/nodes/fake-handlers.ts";
import { until } from "../../../../test/harness/until.ts";
import { serve, TOKEN, type Served } from "./served.ts";

const EVENTS = "/api/lattice.daemon.v1.NodeService/Events";
const BEARER = { authorization: `Bearer ${TOKEN}` };

/** Collects the bytes of a stream as they arrive. */
class Reading {
  readonly socket: Socket;
  text = "";
  readonly #watchers = new Set<() => void>();

  constructor(socket: Socket) {
    this.socket = socket;
    onTestFinished(() => void socket.destroy());
    socket.on("error", () => undefined);
    socket.on("data", (bytes: Buffer) => {
      this.text += bytes.toString();
      for (const watcher of this.#watchers) watcher();
    });
  }

  /** Resolves when the text contains `part`. */
  async until(part: string | RegExp): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = (): void => {
      if (typeof part === "string" ? this.text.includes(part) : part.test(this.text)) resolve();
    };
    this.#watchers.add(check);
    check();
    await promise;
    this.#watchers.delete(check);
  }
}

/** Opens a stream on a plain socket, which a test can stop reading. */
function open(served: Served, path = EVENTS, headers: Record<string, string> = {}): Reading {
  const socket = connect(served.server.port, "127.0.0.1");
  const lines = { host: served.host, ...BEARER, ...headers };
  const head = Object.entries(lines).map(([name, value]) => `${name}: ${value}\r\n`);
  socket.write(`GET ${path} HTTP/1.1\r\n${head.join("")}\r\n`);
  return new Reading(socket);
}

function countingFrom(first: number, count: number): FakeMethods {
  return {
    node: {
      async *events({ resume }) {
        const from = resume.length === 0 ? first : resume[0]! + 1;
        for (let at = from; at < first + count; at++)
          yield { text: `event ${at}`, resume: new Uint8Array([at]) };
      },
    },
  };
}

describe("a stream", () => {
  test("sends events with their positions, and then its end", async () => {
    const served = await serve(countingFrom(1, 2));
    const { status, headers, text } = await served.call("NodeService/Events");
    expect(status).toBe(200);
    expect(headers).toMatchObject({
      "content-type": "text/event-stream; charset=utf-8",
      "cache-control": "no-store",
    });
    const event = (at: number, id: string) =>
      `id: ${id}\ndata: ${JSON.stringify(
        daemon.NodeEvent.toJson(
          daemon.NodeEvent.create({ text: `event ${at}`, resume: new Uint8Array([at]) }),
          { emitDefaultValues: true },
        ),
      )}\n\n`;
    expect(text).toBe(`retry: 1000\n\n${event(1, "AQ")}${event(2, "Ag")}event: end\ndata: {}\n\n`);
  });

  test("in binary has its messages in base64", async () => {
    const served = await serve(countingFrom(7, 1));
    const headers = { "content-type": "application/x-protobuf" };
    const { text } = await served.call("NodeService/Events", {}, { body: "", headers });
    const [, data] = /^data: (.*)$/m.exec(text)!;
    expect(daemon.NodeEvent.fromBinary(new Uint8Array(Buffer.from(data!, "base64")))).toMatchObject({
      text: "event 7",
    });
  });

  test("continues after the position in the request", async () => {
    const served = await serve(countingFrom(1, 5));
    for (const ask of [{ method: "POST" }, { method: "GET", body: "" }]) {
      const { text } = await served.call(
        "NodeService/Events",
        {},
        { ...ask, headers: { "last-event-id": "Aw" } },
      );
      expect(text.match(/event \d/g)).toEqual(["event 4", "event 5"]);
    }
  });

  test("starts from the beginning if the position is empty", async () => {
    const served = await serve(countingFrom(1, 2));
    const { text } = await served.call("NodeService/Events", {}, { headers: { "last-event-id": "" } });
    expect(text.match(/event \d/g)).toEqual(["event 1", "event 2"]);
  });

  test("sends an empty position for an event without one", async () => {
    const served = await serve({
      node: {
        async *events() {
          yield { text: "a", resume: new Uint8Array([1]) };
          yield { text: "b" };
        },
      },
    });
    const { text } = await served.call("NodeService/Events");
    expect(text.match(/^id: .*$/gm)).toEqual(["id: AQ", "id: "]);
  });

  test("without positions rejects a request to continue", async () => {
    const served = await serve({ node: { async *join() {} } });
    const { json } = await served.call("NodeService/Join", {}, { headers: { "last-event-id": "AQ" } });
    expect(json).toMatchObject({ status: 400, code: "invalid-argument" });
  });

  test("that changes something cannot be a link", async () => {
    const served = await serve({ node: { async *join() {} } });
    expect((await served.call("NodeService/Join", {}, { method: "GET", body: "" })).status).toBe(405);
    expect((await served.call("NodeService/Join")).text).toContain("event: end");
  });

  test("that fails before its first event is answered with an error status", async () => {
    const served = await serve({
      node: {
        // eslint-disable-next-line require-yield
        async *events() {
          throw new LatticeError("not-found", "no events here");
        },
      },
    });
    const answer = await served.call("NodeService/Events");
    expect(answer).toMatchObject({ status: 404, json: { code: "not-found", detail: "no events here" } });
  });

  test("that fails later ends with an error event", async () => {
    const served = await serve({
      node: {
        async *events() {
          yield { text: "first" };
          throw new LatticeError("corrupt", "it broke", { details: { where: "here" } });
        },
      },
    });
    const { status, text } = await served.call("NodeService/Events");
    expect(status).toBe(200);
    const [, data] = /^event: problem\ndata: (.*)\n\n$/m.exec(text)!;
    expect(JSON.parse(data!)).toMatchObject({
      status: 500,
      code: "corrupt",
      detail: "it broke",
      details: { where: "here" },
    });
  });

  test("without events is opened at once, and sends heartbeats", async () => {
    const served = await serve(
      { node: { events: (_, { signal }) => silence(signal) } },
      { limits: { heartbeatMs: 5 } },
    );
    const reading = open(served);
    await reading.until("retry: 1000");
    await reading.until(/: \n\n[^]*: \n\n/);
    expect(reading.text).not.toContain("\ndata:");
  });

  test("frees its resources when the reader disconnects", async () => {
    const started = Promise.withResolvers<AbortSignal>();
    const served = await serve({
      node: {
        events: (_, { signal }) => {
          started.resolve(signal);
          return silence(signal);
        },
      },
    });
    const reading = open(served);
    const signal = await started.promise;
    expect(signal.aborted).toBe(false);
    reading.socket.destroy();
    await aborted(signal);
  });

  test("ends with an error event when the server closes", async () => {
    const served = await serve({ node: { events: (_, { signal }) => silence(signal) } });
    const reading = open(served);
    await reading.until("retry:");
    const ended = once(reading.socket, "end");
    await served.server.close();
    await ended;
    expect(reading.text).toMatch(/event: problem\r?\ndata: .*"code":"closed"/);
  });

  test("ends when its timeout has passed", async () => {
    const served = await serve({ node: { events: (_, { signal }) => silence(signal) } });
    const { text } = await served.call("NodeService/Events", {}, { headers: { "lattice-timeout-ms": "20" } });
    expect(text).toMatch(/event: problem\ndata: .*"code":"timeout"/);
  });
});

describe("a slow reader", () => {
  /** Handlers that send endlessly and count their events. */
  function torrent() {
    const counts = { told: 0, isOver: false };
    const methods: FakeMethods = {
      node: {
        async *events() {
          try {
            for (;;) {
              counts.told += 1;
              yield { text: "x".repeat(10_000) };
            }
          } finally {
            counts.isOver = true;
          }
        },
      },
    };
    return { counts, methods };
  }

  /** Resolves when the stream no longer advances, with the number of events so far. */
  async function atRest(counts: { told: number }): Promise<number> {
    for (let last = -1; ;) {
      for (let turn = 0; turn < 200; turn++) await new Promise((resolve) => setImmediate(resolve));
      if (counts.told === last) return last;
      last = counts.told;
    }
  }

  test("slows down the source of its stream", async () => {
    const { counts, methods } = torrent();
    const served = await serve(methods);
    const reading = open(served);
    await reading.until("retry:");
    reading.socket.pause();
    const stopped = await atRest(counts);
    // Socket buffers hold at most some megabytes.
    expect(stopped).toBeLessThan(3000);
    expect(counts.isOver).toBe(false);
    reading.socket.resume();
    const more = reading.text.length + 50_000_000;
    while (reading.text.length < more) await once(reading.socket, "data");
    expect(counts.told).toBeGreaterThan(stopped);
  });

  test("that stops reading for too long is disconnected", async () => {
    const { counts, methods } = torrent();
    const served = await serve(methods, { limits: { stallMs: 50 } });
    const reading = open(served);
    await reading.until("retry:");
    reading.socket.pause();
    await until(() => expect(counts.isOver).toBe(true));
  });
});

async function* silence(signal: AbortSignal): AsyncGenerator<Partial<daemon.NodeEvent>> {
  await aborted(signal);
  yield* [];
}
