/** Each door refuses input past a limit with a line that names the limit, under a cap on memory, and serves on. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request, type ClientRequest } from "node:http";
import { connect as connectHttp2, type IncomingHttpHeaders } from "node:http2";
import { connect } from "node:net";
import { join } from "node:path";
import type { Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { daemon } from "../../packages/proto/src/index.ts";
import { VERSION } from "../../packages/model/src/version.ts";
import { dataPaths, guestSocketPath, socketPath } from "../../packages/runtime/src/data-directory.ts";
import { openMap } from "../../packages/runtime/src/index.ts";
import { encodeFrame, readFrames, type ToGuest } from "../../packages/runtime/src/sharing/frames.ts";
import { rowsV1 } from "../../packages/types/rows/src/index.ts";
import { CappedProgram } from "../harness/capped-program.ts";
import { suiteDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";
import type { Steps } from "./doors.program.ts";

type Refusals = [input: keyof Steps, code: string, words: string][];

const HUGE = 200e6;
const PIECE = Buffer.alloc(1e6);
const nested = (levels: number): string => "[".repeat(levels) + "]".repeat(levels);

const root = suiteDirectory();
const folder = join(root, "shared");
const start = (): CappedProgram<Steps> => new CappedProgram(new URL("doors.program.ts", import.meta.url));
let programs: Record<"kernel" | "owner" | "guest", CappedProgram<Steps>>;
let address: ReturnType<Steps["address"]>;

beforeAll(async () => {
  // The other two start after the owner, so they find its compiled code in the cache.
  const owner = start();
  await owner.run("openFolder", folder);
  programs = { kernel: start(), owner, guest: start() };
  await Promise.all([programs.kernel.run("openKernel", root), programs.guest.run("openFolder", folder)]);
  address = (await programs.owner.run("address")) as typeof address;
});

afterAll(() => Promise.all(Object.values(programs).map((program) => program.close())));

/** It also fails if the program has passed its cap meanwhile. */
async function expectServing(name: keyof typeof programs): Promise<void> {
  expect(await programs[name].run("writeAndRead", name)).toBe(name);
}

/** Ends early if the other side stops the stream. */
async function sendHuge(stream: Writable): Promise<void> {
  for (let sent = 0; sent < HUGE && stream.writable; sent += PIECE.length)
    await new Promise((resolve) => stream.write(PIECE, resolve));
}

const OF_STORES: Refusals = [
  ["huge bytes", "too-large", "512 KiB"],
  ["a huge text", "too-large", "512 KiB"],
  ["a huge text in an object", "too-large", "512 KiB"],
  ["a huge key", "too-large", "4096 bytes"],
  ["a deep value", "invalid-argument", "nested too deeply"],
  ["a deep operation", "invalid-argument", "more than 100 levels"],
  ["a huge operation", "too-large", "more than 1 MiB"],
];
const OF_ROWS: Refusals = [
  ["a deep field", "too-large", "more than 32 levels"],
  ["a huge field", "too-large", "limit of 256"],
  ["a deep filter", "invalid-argument", '"in" cannot take'],
];

describe.each<[keyof typeof programs, Refusals]>([
  ["kernel", [...OF_STORES, ["a stranger's endless bytes", "invalid-argument", "not from @lattice/stream"]]],
  ["guest", [...OF_STORES, ...OF_ROWS, ["a large request", "too-large", "at most 32 MiB"]]],
])("the %s", (name, refusals) => {
  test.each(refusals)("refuses %s", async (input, code, words) => {
    await expect(programs[name].run(input)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(words),
    });
    await expectServing(name);
  });
});

test("the owner skips a huge frame, and answers the next call on that connection", async () => {
  const socket = connect(guestSocketPath(folder));
  onTestFinished(() => void socket.destroy());
  const answers: ToGuest[] = [];
  readFrames<ToGuest>(socket, (message) => message.kind !== "hello" && answers.push(message));
  const callOf = (id: number): Buffer =>
    encodeFrame({ kind: "call", tab: "guest", id, term: 1, name: "list" });
  socket.write(encodeFrame({ kind: "hello", version: VERSION }));
  const huge = callOf(1);
  huge.writeUInt32BE(HUGE, 4);
  socket.write(huge);
  await sendHuge(socket);
  socket.write(callOf(2));
  await until(() => answers.length === 2);
  expect(answers).toMatchObject([
    { kind: "failed", id: 1, code: "too-large", message: expect.stringContaining("at most 32 MiB") },
    { kind: "done", id: 2 },
  ]);
  await expectServing("owner");
});

describe("gRPC", () => {
  /** Returns the words of the status. */
  async function call(length: number, send: (stream: Writable) => unknown): Promise<string> {
    const session = connectHttp2("http://localhost", { createConnection: () => connect(socketPath(folder)) });
    onTestFinished(() => session.destroy());
    const stream = session.request({
      ":method": "POST",
      ":path": "/lattice.daemon.v1.DynamicStoreService/Call",
      "content-type": "application/grpc",
      te: "trailers",
    });
    const status = new Promise<string>((resolve, reject) => {
      const note = ({ "grpc-message": words }: IncomingHttpHeaders): void => {
        if (typeof words === "string") resolve(decodeURIComponent(words));
      };
      stream.on("response", note).on("trailers", note).on("error", reject).resume();
      stream.on("close", () => reject(new Error("the call has ended without a status")));
    });
    const head = Buffer.alloc(5);
    head.writeUInt32BE(length, 1);
    stream.write(head);
    void send(stream);
    return await status;
  }

  function callStore(store: string, method: string, message: Uint8Array): Promise<string> {
    const bytes = daemon.CallRequest.toBinary(daemon.CallRequest.create({ store, method, message }));
    return call(bytes.length, (stream) => stream.end(bytes));
  }

  test("refuses a huge message", async () => {
    expect(await call(HUGE, sendHuge)).toContain(`${8 << 20}`);
    await expectServing("owner");
  });

  const deep = `{"x":${nested(4e6)}}`;
  const wide = `{"x":[${"{},".repeat(2.7e6)}0]}`;

  test.each([
    ["a deep operation", "more than 100 levels", `{"x":${nested(100_000)}}`],
    ["an operation as wide as a message holds", "more than 1 MiB", wide],
  ])("refuses %s", async (_, words, op) => {
    // An operation is the first field of its request, like the store of a call.
    const message = daemon.CallRequest.toBinary(daemon.CallRequest.create({ store: op }));
    expect(await callStore(address.json, "Submit", message)).toContain(words);
    await expectServing("owner");
  });

  test.each([
    ["deep", "more than 32 levels", deep],
    ["wide", "at most 500000 arrays and objects", wide],
  ])("refuses a row as %s as a message holds", async (_, words, fields) => {
    const message = rowsV1.InsertRequest.toBinary(rowsV1.InsertRequest.create({ table: "notes", fields }));
    expect(await callStore(address.rows, "Insert", message)).toContain(words);
    await expectServing("owner");
  });
});

describe("HTTP", () => {
  async function send(
    method: string,
    path: string,
    write: (sent: ClientRequest) => unknown,
  ): Promise<string> {
    const authorization = `Bearer ${readFileSync(dataPaths(folder).token, "utf8").trim()}`;
    // Asked to close, the node would do so at once, and a write could fail before the answer is read.
    const headers = { authorization, "content-type": "application/json", connection: "keep-alive" };
    const sent = request(new URL(path, address.url), { method, headers, agent: false });
    // The node closes the connection after its answer, while the body is still on its way.
    sent.on("error", () => undefined);
    onTestFinished(() => void sent.destroy());
    void write(sent);
    const [response] = await once(sent, "response");
    return `${response.statusCode} ${await text(response)}`;
  }

  test("refuses a huge file and a huge message", async () => {
    const announce = (sent: ClientRequest): void => sent.setHeader("content-length", 2e9).flushHeaders();
    expect(await send("PUT", `/stores/${address.map}/keys/k`, announce)).toMatch(/^413 .*1 GiB/);
    expect(await send("POST", `/api/KvStore/Put?store=${address.map}`, sendHuge)).toMatch(/^413 .*12582912/);
    await expectServing("owner");
  });

  test.each([
    [200, "more than 100 levels"],
    [4e6, "more than 512 levels"],
  ])("refuses an operation with %i levels", async (levels, words) => {
    const path = `/api/JsonTestLast/Submit?store=${address.json}`;
    expect(await send("POST", path, (stream) => stream.end(`{"op":{"x":${nested(levels)}}}`))).toContain(
      words,
    );
    await expectServing("owner");
  });
});

test("a guest moves a file that is larger than a call may be", async () => {
  await using map = await openMap(folder, { listen: [], discovery: false, portMapping: false });
  const file = await map.uploadFile(new Blob([new Uint8Array(33 << 20)]));
  expect((await map.downloadFile(file)).size).toBe(33 << 20);
});
