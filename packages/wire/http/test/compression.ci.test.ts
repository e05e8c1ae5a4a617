/** Compressed requests, byte by byte. connect.test.ts has those of Connect's client for Node. */
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import { daemon } from "@lattice/proto";
import { describe, expect, test } from "vitest";
import type { FakeMethods } from "../../../../test/harness/nodes/fake-handlers.ts";
import { BINARY_BYTES_MAX } from "../src/limits.ts";
import { serve, TOKEN, type Answer, type Served } from "./served.ts";

const UNARY = "/lattice.daemon.v1.StoreService/Status";
const STREAM = "/lattice.daemon.v1.DynamicStoreService/Subscribe";
const HEADERS = { authorization: `Bearer ${TOKEN}`, "connect-protocol-version": "1" };

/** The requests of both methods begin with the field `store`. They answer with its length. */
const methods: FakeMethods = {
  store: { status: async ({ store }) => ({ store: { name: `size ${store.length}.` } }) },
  dynamic: {
    async *subscribe({ store }) {
      yield { message: Buffer.from(`size ${store.length}.`) };
    },
  },
};

const requestOf = (bytes: number): Uint8Array =>
  daemon.CallRequest.toBinary(daemon.CallRequest.create({ store: "x".repeat(bytes) }));

type Way = (served: Served, data: Buffer, compression: string) => Promise<Answer>;

/** Those of Connect are as its client for Python sends them, which compresses even an empty message. */
const WAYS = {
  "a Connect POST": (served, body, compression) =>
    served.ask(UNARY, {
      method: "POST",
      headers: {
        ...HEADERS,
        "content-type": "application/proto",
        "content-encoding": compression,
        "accept-encoding": "gzip",
      },
      body,
    }),
  "a Connect GET": (served, data, compression) => {
    const message = data.toString("base64").replaceAll("+", "-").replaceAll("/", "_");
    const query = new URLSearchParams({
      connect: "v1",
      message,
      base64: "1",
      encoding: "proto",
      compression,
    });
    return served.ask(`${UNARY}?${query.toString()}`, { headers: HEADERS });
  },
  "a Connect stream": (served, data, compression, flags = 1) => {
    const head = Buffer.from([flags, 0, 0, 0, 0]);
    head.writeUInt32BE(data.length, 1);
    return served.ask(STREAM, {
      method: "POST",
      headers: {
        ...HEADERS,
        "content-type": "application/connect+proto",
        "connect-content-encoding": compression,
        "connect-accept-encoding": "gzip",
        "transfer-encoding": "chunked",
      },
      body: Buffer.concat([head, data]),
    });
  },
  "a POST to /api": (served, body, compression) =>
    served.ask(`/api${UNARY}`, {
      method: "POST",
      headers: { ...HEADERS, "content-type": "application/x-protobuf", "content-encoding": compression },
      body,
    }),
} satisfies Record<string, Way>;

const FAST = { params: { [constants.BROTLI_PARAM_QUALITY]: 2 } };
/** Tag and length take five bytes. */
const LARGEST = BINARY_BYTES_MAX - 5;

describe.each(Object.entries<Way>(WAYS))("%s", (name, send) => {
  const isApi = name.includes("/api");
  const tooLarge = isApi ? '"code":"too-large"' : '"code":"resource_exhausted"';
  const invalid = /"code":"invalid.argument".*not valid (gzip|br)/;

  test.each<[string, string, () => Buffer, string | RegExp]>([
    ["a message", "gzip", () => gzipSync(requestOf(100)), "size 100."],
    ["a message", "GZIP", () => gzipSync(requestOf(100)), "size 100."],
    ["a message", "br", () => brotliCompressSync(requestOf(100)), "size 100."],
    ["an empty message", "gzip", () => gzipSync(""), "size 0."],
    ["no bytes", "gzip", () => Buffer.alloc(0), "size 0."],
    ["the largest message", "gzip", () => gzipSync(requestOf(LARGEST)), `size ${LARGEST}.`],
    ["one byte more", "gzip", () => gzipSync(requestOf(LARGEST + 1)), tooLarge],
    ["one byte more", "br", () => brotliCompressSync(requestOf(LARGEST + 1), FAST), tooLarge],
    ["plain bytes", "gzip", () => Buffer.from("plain"), invalid],
    ["half a message", "gzip", () => gzipSync(requestOf(100)).subarray(0, 15), invalid],
    ["half a message", "br", () => brotliCompressSync(requestOf(100)).subarray(0, 5), invalid],
  ])("with %s in %s is answered correctly", async (_, compression, data, expected) => {
    expect((await send(await serve(methods), data(), compression)).text).toMatch(expected);
  });

  test("with another compression gets a list of the supported ones", async () => {
    const { text, headers } = await send(await serve(methods), Buffer.from("x"), "snappy");
    expect(text).toMatch(isApi ? '"status":415' : '"code":"unimplemented"');
    expect(text).toMatch("use one of gzip, br, identity");
    expect(headers[name.includes("stream") ? "connect-accept-encoding" : "accept-encoding"]).toBe(
      "gzip, br, identity",
    );
  });
});

test("a stream can announce a compression and send its message without it", async () => {
  const { text } = await WAYS["a Connect stream"](await serve(methods), Buffer.from(requestOf(3)), "gzip", 0);
  expect(text).toMatch("size 3.");
});

test("decompression stops at the limit, before it reaches the end of a bomb", async () => {
  const gibibyte = Array.from<Buffer>({ length: 1024 }).fill(gzipSync(Buffer.alloc(1 << 20)));
  const bomb = Buffer.concat([...gibibyte, Buffer.from("\x1f\x8b broken", "latin1")]);
  const { status, json } = await WAYS["a Connect POST"](await serve(methods), bomb, "gzip");
  expect([status, json["message"]]).toEqual([429, `the body is longer than ${BINARY_BYTES_MAX} bytes`]);
});

test("decompressed bytes count towards the limit of all bodies, until they are decoded", async () => {
  const served = await serve(methods, { limits: { bodiesBytesMax: 100_000 } });
  const send = (bytes: number): Promise<Answer> =>
    WAYS["a POST to /api"](served, gzipSync(requestOf(bytes)), "gzip");
  expect((await send(100_001)).json).toMatchObject({ code: "resource-exhausted" });
  expect((await send(99_000)).text).toMatch("size 99000.");
});
