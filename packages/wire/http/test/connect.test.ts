/** The Connect protocol, with its own client, whose messages come from the node's descriptors. */
import { createFileRegistry, fromBinary } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { Code, ConnectError, createClient, type CallOptions, type Interceptor } from "@connectrpc/connect";
import { compressionBrotli, compressionGzip, createConnectTransport } from "@connectrpc/connect-node";
import { describeService } from "@lattice/rpc";
import { kvstore, kvstoreV1 } from "@lattice/kvstore";
import { ERROR_CODES, LatticeError, type ErrorCode } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { describe, expect, test } from "vitest";
import { aborted, type FakeMethods } from "../../../../test/harness/nodes/fake-handlers.ts";
import { serve, TOKEN, type Answer, type Ask, type Served } from "./served.ts";

const BEARER = { authorization: `Bearer ${TOKEN}` };
const NODE = "lattice.daemon.v1.NodeService";
const STORE = "lattice.daemon.v1.StoreService";
const KV = "lattice.kvstore.v1.KvStore";

const registry = createFileRegistry(
  fromBinary(
    FileDescriptorSetSchema,
    describeService(daemon.NodeService, daemon.StoreService, kvstore.service),
  ),
);

type Message = Record<string, unknown>;
type Unary = (request: object, options?: CallOptions) => Promise<Message>;
type Stream = (request: object, options?: CallOptions) => AsyncIterable<Message>;

interface Format {
  readonly useBinaryFormat: boolean;
  readonly useHttpGet?: boolean;
  readonly compression?: "gzip" | "br";
}

const FORMATS: readonly Format[] = [
  { useBinaryFormat: false },
  { useBinaryFormat: true },
  { useBinaryFormat: false, useHttpGet: true },
  { useBinaryFormat: true, useHttpGet: true },
  { useBinaryFormat: true, compression: "gzip" },
  { useBinaryFormat: false, compression: "br" },
  { useBinaryFormat: true, useHttpGet: true, compression: "gzip" },
];

function clientOf<Method = Unary>(
  served: Served,
  service: string,
  { token = TOKEN, compression, ...format }: Partial<Format> & { token?: string } = {},
): Record<string, Method> {
  const authorize: Interceptor = (next) => (request) => {
    request.header.set("authorization", `Bearer ${token}`);
    return next(request);
  };
  const transport = createConnectTransport({
    httpVersion: "1.1",
    baseUrl: served.server.url,
    interceptors: [authorize],
    ...format,
    ...(compression && {
      sendCompression: { gzip: compressionGzip, br: compressionBrotli }[compression],
      compressMinBytes: 0,
    }),
  });
  return createClient(registry.getService(service)!, transport) as Record<string, Method>;
}

async function failureOf(work: Promise<unknown>): Promise<ConnectError> {
  return await work.then(
    () => {
      throw new Error("did not fail");
    },
    (error: unknown) => ConnectError.from(error),
  );
}

async function collect(stream: AsyncIterable<Message>, seen: Message[] = []): Promise<Message[]> {
  for await (const message of stream) seen.push(message);
  return seen;
}

const failing = (error: Error): FakeMethods => ({
  node: {
    getStatus: async () => {
      throw error;
    },
    async *events() {
      yield { text: "one" };
      throw error;
    },
  },
});

describe.each(FORMATS)("a client with %j", (format) => {
  test("calls methods of the node", async () => {
    const asked: unknown[] = [];
    const served = await serve(
      { store: { status: async ({ store }) => ({ store: { name: store }, intentionCount: 2n ** 63n }) } },
      { log: (_level, _text, facts) => void asked.push(facts?.["method"]) },
    );
    const reply = await clientOf(served, STORE, format)["status"]!({ store: "köln & co" });
    expect(reply).toMatchObject({ store: { name: "köln & co" }, intentionCount: 2n ** 63n });
    await served.server.close();
    expect(asked).toContain(format.useHttpGet === true ? "GET" : "POST");
  });

  test("calls methods of a store type, with the store in a header", async () => {
    const served = await serve(
      {
        store: { resolve: async ({ store }) => ({ name: store, type: kvstore.type }) },
        dynamic: {
          call: async ({ store, message }) => {
            const { key } = kvstoreV1.GetRequest.fromBinary(message);
            const value = Buffer.from(`${store} ${Buffer.from(key).toString("hex")}`);
            return { message: kvstoreV1.GetReply.toBinary({ value, conflicted: false }) };
          },
        },
      },
      { types: [kvstore] },
    );
    const client = clientOf(served, KV, format);
    const request = { key: new Uint8Array([0, 255]) };
    for (const store of ["notes", "köln"]) {
      const { value } = await client["get"]!(request, { headers: { "lattice-store": store } });
      expect(Buffer.from(value as Uint8Array).toString()).toBe(`${store} 00ff`);
    }
    const { code, rawMessage } = await failureOf(client["get"]!(request));
    expect([code, rawMessage]).toEqual([Code.InvalidArgument, expect.stringContaining("Lattice-Store")]);
  });

  test("reads streams until they end or fail", async () => {
    const error = new LatticeError("closed", "the node was closed");
    const served = await serve(failing(error));
    const seen: Message[] = [];
    const failure = await failureOf(collect(clientOf<Stream>(served, NODE, format)["events"]!({}), seen));
    expect(seen).toMatchObject([{ text: "one" }]);
    expect([failure.code, failure.rawMessage]).toEqual([Code.Unavailable, error.message]);
    const ending = await serve({
      node: {
        async *events() {
          yield { text: "one" };
          yield { text: "two" };
        },
      },
    });
    const events = await collect(clientOf<Stream>(ending, NODE, format)["events"]!({}));
    expect(events).toMatchObject([{ text: "one" }, { text: "two" }]);
  });
});

/** The statuses are those of the protocol's table. */
const CONNECT_CODES: readonly (readonly [string, number, ...ErrorCode[]])[] = [
  ["canceled", 499, "cancelled"],
  ["invalid_argument", 400, "invalid-argument", "ambiguous"],
  ["deadline_exceeded", 504, "timeout"],
  ["not_found", 404, "not-found"],
  ["already_exists", 409, "already-exists"],
  ["permission_denied", 403, "permission-denied", "invite-invalid"],
  ["resource_exhausted", 429, "resource-exhausted", "disk-full"],
  ["failed_precondition", 400, "failed-precondition", "invite-expired", "invite-used", "unsupported-schema"],
  ["aborted", 409, "conflict"],
  ["out_of_range", 400, "too-large"],
  ["unimplemented", 501, "unimplemented"],
  ["internal", 500, "internal"],
  ["unavailable", 503, "unavailable", "in-use", "closed"],
  ["data_loss", 500, "corrupt"],
  ["unauthenticated", 401, "unauthenticated"],
];

describe("an error", () => {
  test.each(ERROR_CODES)("with code %s has its Connect code, message and details", async (code) => {
    const served = await serve(failing(new LatticeError(code, 'no "köln"', { details: { store: "köln" } })));
    const failure = await failureOf(clientOf(served, NODE)["getStatus"]!({}));
    expect(failure.rawMessage).toBe('no "köln"');
    expect(failure.details).toMatchObject([{ type: "google.rpc.ErrorInfo" }]);
    const { value } = failure.details[0] as { value: Uint8Array };
    const text = Buffer.from(value).toString();
    for (const part of [code, "lattice", "store", "köln"]) expect(text).toContain(part);
    const [name, status] = CONNECT_CODES.find(([, , ...codes]) => codes.includes(code))!;
    const details = [{ type: "google.rpc.ErrorInfo", value: expect.stringMatching(/^[A-Za-z\d+/]+$/) }];
    const json = { code: name, message: 'no "köln"', details };
    expect(await post(served, `${NODE}/GetStatus`)).toMatchObject({ status, json });
    const stream = { headers: { "content-type": "application/connect+proto" }, body: Buffer.alloc(5) };
    const { bytes } = await post(served, `${NODE}/Events`, stream);
    const last = bytes.subarray(5 + bytes.readUInt32BE(1));
    expect([last[0], JSON.parse(last.subarray(5).toString())]).toEqual([2, { error: json }]);
  });

  test("about the token reaches clients of unary methods and streams", async () => {
    const served = await serve({ node: { async *events() {} } });
    const unary = clientOf(served, NODE, { token: "no" })["getStatus"]!({});
    const stream = collect(clientOf<Stream>(served, NODE, { token: "no" })["events"]!({}));
    for (const { code, rawMessage } of await Promise.all([failureOf(unary), failureOf(stream)])) {
      expect([code, rawMessage]).toEqual([Code.Unauthenticated, expect.stringContaining("wrong token")]);
    }
  });
});

describe("a timeout or cancellation", () => {
  test("of the client also ends the call on the node", async () => {
    const begun = Promise.withResolvers<void>();
    const ended = Promise.withResolvers<void>();
    const served = await serve({
      node: {
        getStatus: async (_, { signal }) => {
          begun.resolve();
          await aborted(signal);
          ended.resolve();
          return {};
        },
      },
    });
    const client = new AbortController();
    const failure = failureOf(clientOf(served, NODE)["getStatus"]!({}, { signal: client.signal }));
    await begun.promise;
    client.abort();
    expect((await failure).code).toBe(Code.Canceled);
    await ended.promise;
  });

  test("of the node has the code deadline_exceeded", async () => {
    const served = await serve({ node: { getStatus: (_, { signal }) => aborted(signal).then(() => ({})) } });
    const { status, json } = await post(served, `${NODE}/GetStatus`, {
      headers: { "connect-timeout-ms": "5" },
    });
    expect({ status, code: json["code"] }).toEqual({ status: 504, code: "deadline_exceeded" });
  });

  test("closes an idle stream", async () => {
    const ended = Promise.withResolvers<void>();
    const served = await serve({
      node: {
        async *events(_, { signal }) {
          yield { text: "one" };
          await aborted(signal);
          ended.resolve();
        },
      },
    });
    for await (const { text } of clientOf<Stream>(served, NODE)["events"]!({})) {
      expect(text).toBe("one");
      break;
    }
    await ended.promise;
  });
});

function post(served: Served, method: string, { headers = {}, ...ask }: Ask = {}): Promise<Answer> {
  const type = { "content-type": "application/json" };
  return served.ask(`/${method}`, {
    method: "POST",
    ...(ask.method === "GET" ? {} : { body: "{}" }),
    ...ask,
    headers: { ...BEARER, ...type, ...headers },
  });
}

const methods: FakeMethods = { node: { getStatus: async () => ({ name: "ada" }), async *events() {} } };

describe("an invalid request", () => {
  test.each<[string, Ask, number, string]>([
    [`${NODE}/No`, {}, 404, "unimplemented"],
    ["no.Service/GetStatus", {}, 404, "unimplemented"],
    [`${NODE}/GetStatus`, { body: "{" }, 400, "invalid_argument"],
    [`${NODE}/GetStatus`, { method: "PUT" }, 405, "invalid_argument"],
    [`${STORE}/Create?connect=v1&encoding=json&message={}`, { method: "GET" }, 405, "invalid_argument"],
    [`${NODE}/GetStatus?encoding=xml&message=`, { method: "GET" }, 415, "invalid_argument"],
    [`${NODE}/GetStatus?encoding=proto&base64=1&message=*`, { method: "GET" }, 400, "invalid_argument"],
    [`${NODE}/GetStatus?connect=v2&message={}`, { method: "GET" }, 400, "invalid_argument"],
    [`${NODE}/GetStatus`, { headers: { "content-type": "text/plain" } }, 415, "invalid_argument"],
    [
      `${NODE}/GetStatus`,
      { headers: { "content-type": "application/connect+json" } },
      415,
      "invalid_argument",
    ],
    [`${NODE}/Events`, {}, 415, "invalid_argument"],
    [`${NODE}/Events`, { headers: { "content-type": "application/connect+xml" } }, 415, "invalid_argument"],
    [
      `${NODE}/Events`,
      { method: "PUT", headers: { "content-type": "application/connect+json" } },
      405,
      "invalid_argument",
    ],
    [`${NODE}/GetStatus`, { headers: { "content-encoding": "snappy" } }, 501, "unimplemented"],
    [
      `${NODE}/GetStatus?encoding=json&compression=snappy&message={}`,
      { method: "GET" },
      501,
      "unimplemented",
    ],
    [`${STORE}/Status?encoding=json&message={"store":"%ff"}`, { method: "GET" }, 400, "invalid_argument"],
    [`${NODE}/GetStatus`, { headers: { "content-length": 1 << 30 } }, 429, "resource_exhausted"],
    [`${NODE}/GetStatus`, { headers: { "connect-timeout-ms": "1".repeat(11) } }, 400, "invalid_argument"],
    [`${NODE}/GetStatus`, { headers: { "connect-protocol-version": "2" } }, 400, "invalid_argument"],
    [`${NODE}/GetStatus`, { headers: { "connect-timeout-ms": "soon" } }, 400, "invalid_argument"],
    [`${NODE}/GetStatus`, { headers: { authorization: "Bearer no" } }, 401, "unauthenticated"],
    [`${NODE}/GetStatus`, { headers: { origin: "http://localhost:3000" } }, 403, "permission_denied"],
  ])("%s with %j gets status %i and %s", async (method, ask, expected, code) => {
    const { status, headers, json } = await post(await serve(methods), method, ask);
    expect({ status, code: json["code"] }).toEqual({ status: expected, code });
    expect(headers["content-type"]).toBe("application/json");
  });

  test.each([
    ["", "unimplemented"],
    ["00", "invalid_argument"],
    ["0000000002 7b", "invalid_argument"],
    ["00ffffffff 7b7d", "invalid_argument"],
    ["0100000002 7b7d", "invalid_argument"],
    ["0200000002 7b7d", "invalid_argument"],
    ["0000000002 7b7d 0000000002 7b7d", "unimplemented"],
    ["0000000001 7b", "invalid_argument"],
  ])("for a stream, %j, gets %s in its last message", async (hex, code) => {
    const served = await serve(methods);
    const headers = { "content-type": "application/connect+json" };
    const body = Buffer.from(hex.replaceAll(" ", ""), "hex");
    const { status, headers: got, bytes } = await post(served, `${NODE}/Events`, { headers, body });
    expect([status, got["content-type"]]).toEqual([200, "application/connect+json"]);
    expect([bytes[0], bytes.readUInt32BE(1)]).toEqual([2, bytes.length - 5]);
    expect(JSON.parse(bytes.subarray(5).toString())).toMatchObject({ error: { code } });
  });
});

test("a message in the query can be percent-encoded binary", async () => {
  const served = await serve({ store: { status: async ({ store }) => ({ store: { name: store } }) } });
  const path = `/${STORE}/Status?connect=v1&encoding=proto&message=%0a%05k%c3%b6ln`;
  const { headers, bytes } = await served.ask(path, { headers: BEARER });
  expect(headers["content-type"]).toBe("application/proto");
  expect(daemon.StoreStatus.fromBinary(bytes).store?.name).toBe("köln");
});
