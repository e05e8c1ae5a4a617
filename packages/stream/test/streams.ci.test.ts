import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { admit, idText } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { WebSocket as WsSocket, WebSocketServer, type ServerOptions } from "ws";
import { uncheckedCalls } from "../../../test/harness/unchecked-calls.ts";
import { authorIn, copyStore, serveStore, syncStore, type ByteStream, type Served } from "../src/index.ts";
import { PROOF_WAIT_MS, SILENCE_MS_MAX } from "../src/limits.ts";
import { closedAfterTest, get, memberOf, newDirectory, original, pipePair, put } from "./copies.ts";

type Connect = (serve: (stream: ByteStream) => void) => Promise<ByteStream> | ByteStream;

const KINDS: Record<string, Connect> = {
  "the global WebSocket": async (serve) => new WebSocket(await webSocketServer(serve)),
  "a WebSocket of ws": async (serve) => new WsSocket(await webSocketServer(serve)),
  "a WebSocket that compresses": async (serve) =>
    new WsSocket(await webSocketServer(serve, { perMessageDeflate: true }), { maxPayload: 65_536 }),
  "a TCP socket": async (serve) => {
    const server = createServer(serve).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    return connect((server.address() as AddressInfo).port, "127.0.0.1");
  },
  "a MessagePort": (serve) => {
    const { port1, port2 } = new MessageChannel();
    serve(port1);
    return port2;
  },
  "web streams": (serve) => {
    const up = new TransformStream();
    const down = new TransformStream();
    serve({ readable: up.readable, writable: down.writable });
    return { readable: down.readable, writable: up.writable };
  },
};

async function webSocketServer(
  serve: (stream: ByteStream) => void,
  options: ServerOptions = {},
): Promise<string> {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0, maxPayload: 65_536, ...options });
  onTestFinished(() => server.close());
  await once(server.on("connection", serve), "listening");
  return `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe.each(Object.entries(KINDS))("over %s", (_name, connectTo) => {
  it("refuses, copies once admitted, and syncs both ways more than fits a window", async () => {
    const office = await original();
    const results: Promise<Served>[] = [];
    const stream = () => connectTo((end) => void results.push(serveStore(office, end)));
    const options = { directory: newDirectory(), type: kvstore, id: idText(office.id) };
    const author = authorIn(options.directory);
    await expect(copyStore(await stream(), options)).rejects.toMatchObject({
      code: "permission-denied",
      details: { author },
    });

    await admit(office, author);
    await put(office, "first");
    const laptop = closedAfterTest(await copyStore(await stream(), options));
    expect(await get(laptop, "first")).toBe("yes");

    const large = randomBytes(250_000).toString("hex");
    for (let at = 0; at < 16; at++)
      await Promise.all([put(office, `o${at}`, large), put(laptop, `l${at}`, large)]);
    const synced = await syncStore(laptop, await stream());
    expect(synced).toEqual({ peer: idText(office.author), same: true, sent: 16, received: 16 });
    expect(office.history.isDurable(office.history.end)).toBe(true);
    expect([await get(office, "l15"), await get(laptop, "o15")].map((each) => each === large)).toEqual([
      true,
      true,
    ]);
    expect((await Promise.all(results)).map(({ peer, error }) => [peer, error?.code])).toEqual([
      [author, "permission-denied"],
      [author, undefined],
      [author, undefined],
    ]);
  });
});

describe("over a pipe to a child process", () => {
  async function child(...more: string[]) {
    const directory = newDirectory();
    const office = await original(directory);
    const laptop = await memberOf(office);
    await put(office, "far");
    await office.close();
    const program = join(import.meta.dirname, "serve.program.ts");
    const running = spawn(process.execPath, ["--conditions=@lattice/source", program, directory, ...more], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    const stream = { readable: running.stdout, writable: running.stdin };
    return { laptop, stream, exit: once(running, "exit") };
  }

  it("syncs, and the child ends by itself", async () => {
    const { laptop, stream, exit } = await child();
    expect(await syncStore(laptop, stream)).toMatchObject({ same: true });
    expect(await get(laptop, "far")).toBe("yes");
    expect(await exit).toEqual([0, null]);
  });

  it("explains output that is not part of the sync", async () => {
    const { laptop, stream, exit } = await child("Welcome to the office!");
    await expect(syncStore(laptop, stream)).rejects.toThrow("nothing else writes to the stream");
    expect(await exit).toEqual([3, null]);
  });
});

describe("a stream that does not work", () => {
  afterEach(() => void vi.useRealTimers());

  it("fails if it has ended before the call", async () => {
    const store = await original();
    const ended = new PassThrough().destroy();
    await expect(syncStore(store, ended)).rejects.toMatchObject({ code: "unavailable" });
    expect((await serveStore(store, ended)).error?.code).toBe("unavailable");
  });

  it("fails if the server drops the WebSocket", async () => {
    const url = await webSocketServer((socket) => (socket as WsSocket).terminate());
    await expect(syncStore(await original(), new WebSocket(url))).rejects.toMatchObject({
      code: "unavailable",
    });
  });

  it("fails if it carries text", async () => {
    const url = await webSocketServer((socket) => (socket as WsSocket).send("hello"));
    await expect(syncStore(await original(), new WebSocket(url))).rejects.toThrow("only bytes");
  });

  it("fails if both ends call syncStore", async () => {
    const store = await original();
    const results = await Promise.allSettled(pipePair().map((end) => syncStore(store, end)));
    expect(results).toMatchObject([{ status: "rejected" }, { status: "rejected" }]);
    expect(results.map((each) => String((each as PromiseRejectedResult).reason)).join()).toMatch(
      "serveStore",
    );
  });

  it("times out if it is silent", async () => {
    const store = await original();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const serving = serveStore(store, pipePair()[0]);
    const syncing = syncStore(store, pipePair()[0]).catch((error: unknown) => error);
    vi.advanceTimersByTime(PROOF_WAIT_MS);
    expect((await serving).error?.code).toBe("timeout");
    vi.advanceTimersByTime(SILENCE_MS_MAX);
    expect(await syncing).toMatchObject({ code: "timeout" });
  });

  it("refuses an option before it uses the stream", async () => {
    const store = await original();
    const leading = { serveStore: [store, {}], syncStore: [store, {}], copyStore: [{}] };
    expect(await uncheckedCalls({ serveStore, syncStore, copyStore }, { leading })).toEqual([]);
  });

  it("names the kinds of streams if it is not one", async () => {
    await expect(syncStore(await original(), "ws://office" as never)).rejects.toThrow(/Duplex.*not a string/);
  });
});
