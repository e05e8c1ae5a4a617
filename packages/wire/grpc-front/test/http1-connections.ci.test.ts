import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { ByteBudget } from "../src/capacity/byte-budget.ts";
import { FrontLimits, type HttpHandler } from "../src/index.ts";
import { ANSWER_BYTES_MAX, ANSWER_TIMEOUT_MS } from "../src/limits.ts";
import { Http1Connections, type Http1ConnectionsOptions } from "../src/plain/http1-connections.ts";
import {
  FIRST_REQUEST_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  PIPELINED_COUNT_MAX,
  SPARE_CONNECTION_MS,
} from "../src/plain/limits.ts";
import { aborted } from "./suite/opened.ts";

const get = (path: string): string => `GET ${path} HTTP/1.1\r\nhost: h\r\n\r\n`;

/** Answers with the path. `/wait` never ends. */
const handle: HttpHandler = async (exchange) => {
  const { target, signal } = exchange;
  exchange.respond({
    status: 200,
    headers: target === "/wait" ? {} : { "content-length": `${target.length}` },
  });
  exchange.send(Buffer.from(target));
  if (target === "/wait") await aborted(signal);
};

/** Returns a function that connects, and resolves with both ends once the server has accepted. */
async function listening(
  options: Partial<Http1ConnectionsOptions> = {},
): Promise<() => Promise<[Socket, Socket]>> {
  const connections = new Http1Connections({
    handle,
    limits: new FrontLimits(),
    budget: new ByteBudget({ bytesMax: Infinity }),
    acceptHttp2: (socket) => socket.pipe(socket),
    ...options,
  });
  const server = createServer((socket) => connections.accept(socket)).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return async () => {
    const client = connect((server.address() as AddressInfo).port, "127.0.0.1").on("error", () => {});
    onTestFinished(() => void client.destroy());
    const [accepted] = (await once(server, "connection")) as [Socket];
    return [client, accepted];
  };
}

function useFakeTimeouts(): void {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
}

test.each([
  ["RI * HTTP/2.0", /^PRI \* HTTP\/2.0$/],
  ["UT /x HTTP/1.1\r\nhost: h\r\n\r\n", /^HTTP\/1.1 200 /],
  ["\0\0\0", /^HTTP\/1.1 400 /],
  [`UT /x HTTP/1.1\r\nhost: ${"h".repeat(40_000)}`, /^HTTP\/1.1 431 /],
])("the protocol is recognized although the first byte arrives alone (%#)", async (rest, answer) => {
  const [client, accepted] = await (await listening())();
  client.write("P");
  await once(accepted, "data");
  client.write(rest);
  expect(String(await once(client, "data"))).toMatch(answer);
});

test("pipelined requests are answered in order, and too many end the connection", async () => {
  const onMet = vi.fn<(limit: string) => void>();
  const dial = await listening({ limits: new FrontLimits({ onMet }) });
  const [client] = await dial();
  client.write(`${get("/a")}${get("/b")}GET /c HTTP/1.0\r\n\r\n`);
  expect((await text(client)).match(/\n\/[abc]/g)).toEqual(["\n/a", "\n/b", "\n/c"]);
  const [greedy, accepted] = await dial();
  greedy.write(get("/wait").repeat(PIPELINED_COUNT_MAX + 1));
  await once(accepted, "close");
  expect(onMet.mock.calls).toEqual([["pipelined-requests"]]);
});

test("silent, slow and idle connections time out, but a running request does not", async () => {
  useFakeTimeouts();
  const dial = await listening();
  const silent = await dial();
  const slow = await dial();
  const idle = await dial();
  const busy = await dial();
  const closed = (): boolean[] => [silent, slow, idle, busy].map(([, accepted]) => accepted.destroyed);
  slow[0].write("GET / HTTP/1.1\r\nho");
  idle[0].write(get("/"));
  busy[0].write(get("/wait"));
  await Promise.all([once(idle[0], "data"), once(busy[0], "data")]);
  vi.advanceTimersByTime(FIRST_REQUEST_TIMEOUT_MS);
  expect(closed()).toEqual([true, true, false, false]);
  vi.advanceTimersByTime(IDLE_TIMEOUT_MS);
  expect(closed()).toEqual([true, true, true, false]);
});

test("a client that receives nothing is disconnected", async () => {
  useFakeTimeouts();
  const full = Promise.withResolvers<AbortSignal>();
  const dial = await listening({
    handle: async (exchange) => {
      exchange.respond({ status: 200, headers: {} });
      if (!exchange.send(Buffer.alloc(32 << 20))) full.resolve(exchange.signal);
      await exchange.drained();
    },
  });
  (await dial())[0].write(get("/"));
  const signal = await full.promise;
  vi.advanceTimersByTime(ANSWER_TIMEOUT_MS);
  expect((await aborted(signal)).message).toBe("context canceled");
});

test("at the limit, a new connection replaces an idle one, or else stays only briefly", async () => {
  useFakeTimeouts();
  const dial = await listening({ limits: new FrontLimits({ connectionsMax: 1 }) });
  const sockets: Socket[] = [];
  for (const path of ["/", "/wait", "/wait"]) {
    const [client, accepted] = await dial();
    client.write(get(path));
    await once(client, "data");
    sockets.push(accepted);
  }
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, false, false]);
  vi.advanceTimersByTime(SPARE_CONNECTION_MS);
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, false, true]);
});

test.each([
  { partBytes: 1 << 20, count: 2 * (ANSWER_BYTES_MAX >> 20), isCut: true },
  { partBytes: ANSWER_BYTES_MAX + 1, count: 1, isCut: false },
])(
  "unsent responses are limited, but one part can have any size: %o",
  async ({ partBytes, count, isCut }) => {
    const sent = Promise.withResolvers<void>();
    const dial = await listening({
      handle: async (exchange) => {
        exchange.respond({ status: 200, headers: {} });
        const part = Buffer.alloc(partBytes);
        for (let at = 0; at < count; at++) exchange.send(part);
        sent.resolve();
      },
    });
    const [client, accepted] = await dial();
    client.write(get("/"));
    await sent.promise;
    expect(accepted.destroyed).toBe(isCut);
  },
);
