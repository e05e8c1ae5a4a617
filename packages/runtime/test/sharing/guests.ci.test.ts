/** Maps and devices that share a folder. They use its socket, although they run in one process. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { connect as connectNode } from "@lattice/api";
import { kvstore, mapOf } from "@lattice/kvstore";
import { Node } from "@lattice/node";
import { system } from "@lattice/system";
import { expect, onTestFinished, test, vi } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { until } from "../../../../test/harness/until.ts";
import { folderDevice, openMap, openRuntime, socketPath, type OpenMapOptions } from "../../src/index.ts";
import { keeperToken, openKeeper } from "../../src/keeper/index.ts";
import { encodeFrame } from "../../src/sharing/frames.ts";
import { Guests } from "../../src/sharing/guests.ts";
import { OwnerLink } from "../../src/sharing/owner-link.ts";
import { dataDirectory } from "../data-directories.ts";
import { keysOf, OFFLINE } from "./program.ts";

const LOOPBACK = { listen: [{ host: "127.0.0.1" }] };
const type = { type: kvstore };
const counter = { ...kvstore, type: "example:counter" };

async function open(folder: string, options: OpenMapOptions = {}) {
  const map = await openMap(folder, { ...OFFLINE, ...options });
  onTestFinished(() => map.close());
  return map;
}

async function ownedFolder(): Promise<string> {
  const folder = dataDirectory();
  const runtime = await openRuntime({ ...LOOPBACK, dataDirectory: folder });
  onTestFinished(() => runtime.close());
  return folder;
}

test("maps that come and go all the time lose no write", async () => {
  const folder = dataDirectory();
  const runCount = effort(8, 60);
  const runs = async (name: number): Promise<void> => {
    for (let run = 0; run < runCount; run++) {
      await using map = await openMap(folder, OFFLINE);
      for (let write = 0; write < name; write++) await map.set(`${name} ${run} ${write}`, "");
    }
  };
  await Promise.all([0, 1, 2, 3, 4].map(runs));
  expect(await keysOf(await open(folder))).toHaveLength(10 * runCount);
});

test("a guest has all calls of a handle, with their errors", async () => {
  const map = await open(await ownedFolder());
  const content = new Uint8Array(3_000_000).map((_, at) => at);
  const file = await map.uploadFile(new Blob([content]));
  expect(Buffer.from(await (await map.downloadFile(file)).arrayBuffer()).equals(content)).toBe(true);
  await using child = await map.child("docs", { ...type, create: true });
  expect(await map.children()).toMatchObject([{ id: child.id }]);
  await expect(map.child("none", type)).rejects.toMatchObject({ name: "LatticeError", code: "not-found" });
  await expect(map.operations.revoke({ member: (() => 0) as never })).rejects.toThrow("takes plain data");
  await expect(map.get("key", { signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "cancelled" });
  const invite = await map.invite();
  const folder = await ownedFolder();
  const joined = await Promise.all([open(folder, { invite }), open(folder, { invite })]);
  expect(joined.map(({ id }) => id)).toEqual([map.id, map.id]);
});

test("a guest's map gets its keeper", async () => {
  const place = { dataDirectory: dataDirectory() };
  const keeper = await openKeeper({ ...place, listen: [{ host: "127.0.0.1", port: 0 }], browsers: false });
  onTestFinished(() => keeper.close());
  const options = { keeper: keeperToken({ ...place, account: "tool" }) };
  const folder = await ownedFolder();
  const [map, same] = await Promise.all([open(folder, options), open(folder, options)]);
  expect([map.isEncrypted, same.id]).toEqual([true, map.id]);
  await map.set("key", "value");
  await map.confirmed();
  expect(await same.keepers()).toHaveLength(1);
});

test("a guest hears that the owner lacks its type, and brings the type when it takes over", async () => {
  const folder = dataDirectory();
  const device = folderDevice(folder, OFFLINE);
  await (await device.create("count", { type: counter })).close();
  const owner = await open(folder);
  await using _held = await device.open(owner.id, type);
  for (const call of [
    () => device.open("count", { type: counter }),
    () => device.create("more", { type: counter }),
  ])
    await expect(call()).rejects.toThrow(
      `process ${process.pid} runs the node of this folder, and does not know the type example:counter`,
    );
  await owner.close();
  await using count = await device.open("count", { type: counter });
  await using same = await folderDevice(folder, OFFLINE).open("count", { type: counter });
  expect(same.id).toBe(count.id);
});

test("a creation returns a store of its name only if this program has just missed that", async () => {
  const folder = await ownedFolder();
  const device = folderDevice(folder, OFFLINE);
  await expect(device.open("notes", type)).rejects.toMatchObject({ code: "not-found" });
  await using client = await connectNode(socketPath(folder));
  await client.store.create({ name: "notes" });
  await using _first = await device.create("notes", type);
  expect((await client.store.list({})).stores).toHaveLength(1);
  await using _second = await device.create("notes", type);
  expect((await client.store.list({})).stores).toHaveLength(2);
});

test("nobody signs out of a shared folder, but the last one does", async () => {
  const folder = dataDirectory();
  const owner = folderDevice(folder, OFFLINE);
  const guest = folderDevice(folder, OFFLINE);
  const first = await owner.create("notes", type);
  await using second = await guest.open("notes", type);
  for (const device of [owner, guest])
    await expect(device.signOut({ force: true })).rejects.toMatchObject({ code: "in-use" });
  await first.close();
  await mapOf(second.client).set("key", "value");
  await guest.signOut({ force: true });
  await expect(owner.open("notes", type)).rejects.toMatchObject({ code: "not-found" });
});

test("a guest that signs out while it takes over is alone", async () => {
  const folder = dataDirectory();
  const guest = folderDevice(folder, OFFLINE);
  const first = await open(folder);
  await using _second = await guest.open(undefined, type);
  await first.close();
  await expect(guest.signOut({ force: true })).resolves.toBeUndefined();
});

test("a creation that fails does not use up the miss", async () => {
  const folder = await ownedFolder();
  const device = folderDevice(folder, OFFLINE);
  await expect(device.open("notes", type)).rejects.toMatchObject({ code: "not-found" });
  await expect(device.create("notes", { ...type, signal: AbortSignal.abort() })).rejects.toThrow();
  await using client = await connectNode(socketPath(folder));
  await client.store.create({ name: "notes" });
  await using _notes = await device.create("notes", type);
  expect((await client.store.list({})).stores).toHaveLength(1);
});

test.each(["succeeds", "fails"])(
  "a program that comes during a sign-out that %s waits for it",
  async (how) => {
    const folder = dataDirectory();
    const owner = folderDevice(folder, OFFLINE);
    await using old = await owner.create("old", type);
    const [oldSelf] = await old.members();
    const stop = new AbortController();
    const pause = vi.spyOn(Guests.prototype, "pause");
    const held = Promise.withResolvers<void>();
    const started = vi.spyOn(Node.prototype, "whenStarted").mockReturnValueOnce(held.promise);
    onTestFinished(() => void vi.restoreAllMocks());
    const signedOut = owner.signOut({ force: true, signal: stop.signal }).then(
      () => "succeeds",
      () => "fails",
    );
    await until(() => expect(started).toHaveBeenCalled());
    const link = vi.spyOn(OwnerLink, "open");
    const creating = folderDevice(folder, OFFLINE).create("new", type);
    await until(() => expect(link).toHaveBeenCalled());
    // A call on the other socket gives the owner the time to accept.
    await using client = await connectNode(socketPath(folder));
    await client.store.list({});
    expect((pause.mock.contexts[0] as Guests).count).toBe(0);
    if (how === "fails") stop.abort();
    held.resolve();
    expect(await signedOut).toBe(how);
    await using made = await creating;
    await mapOf(made.client).set("key", "value");
    const [self] = await made.members();
    expect(self!.key === oldSelf!.key).toBe(how === "fails");
  },
);

test("a sign-out deletes the identity before it frees the folder", async () => {
  const folder = dataDirectory();
  const device = folderDevice(folder, OFFLINE);
  await using _notes = await device.create("notes", type);
  const close = vi.spyOn(Guests.prototype, "close");
  let hadIdentity: boolean | undefined;
  close.mockImplementation(function (this: Guests) {
    hadIdentity = existsSync(join(folder, "identity.key"));
    close.mockRestore();
    return this.close();
  });
  await device.signOut({ force: true });
  expect(hadIdentity).toBe(false);
});

test("an owner whose close fails frees the folder for its guest", async () => {
  const folder = dataDirectory();
  const log = (_level: string, text: string): void => {
    if (text === "node stops") throw new Error("the log is full");
  };
  const owner = await openMap(folder, { ...OFFLINE, log });
  const guest = await open(folder);
  await expect(owner.close()).rejects.toThrow("the log is full");
  await guest.set("key", "value");
  expect(guest.runtime.node.entries()).toHaveLength(1);
});

test("the join of a guest that has gone does not hold up the next map", async () => {
  const invite = await (await open(dataDirectory(), LOOPBACK)).invite();
  const folder = dataDirectory();
  await using runtime = await openRuntime({ ...OFFLINE, dataDirectory: folder });
  const joining = vi.spyOn(runtime.node, "join").mockImplementation(async function* (_invite, choices) {
    await once(choices?.signal ?? new EventTarget(), "abort");
    yield* [];
    throw new Error("stopped");
  });
  const link = (await OwnerLink.open(join(folder, "handles.sock"))) as OwnerLink;
  const address = { tab: "guest", id: 1, term: 1 };
  link.send({ ...address, kind: "call", name: "openMap", argument: { folder, invite }, isWrite: false });
  await until(() => expect(joining).toHaveBeenCalled());
  link.close();
  await using map = await openMap(folder, OFFLINE);
  expect(await keysOf(map)).toEqual([]);
});

test("serve: false neither takes guests nor becomes one", async () => {
  await expect(open(await ownedFolder(), { serve: false })).rejects.toMatchObject({ code: "in-use" });
  const folder = dataDirectory();
  await open(folder, { serve: false });
  await expect(open(folder)).rejects.toThrow("without serve: false");
});

test.each([
  ["text", Buffer.from("GET / HTTP/1.1\r\n\r\n")],
  ["a frame without JSON", Buffer.from([0, 0, 0, 1, 0, 0, 0, 0, 0])],
  ["a frame without a message", encodeFrame(null as never)],
])("the owner ends a connection that sends %s, and goes on", async (_, bytes) => {
  const folder = await ownedFolder();
  const socket = connect(system.socketAddress(join(folder, "handles.sock"))).resume();
  socket.write(bytes);
  await once(socket, "close");
  expect(await keysOf(await open(folder))).toEqual([]);
});

test("a watch of a guest gets more events than its window has", async () => {
  const folder = dataDirectory();
  const owner = await open(folder);
  const guest = await open(folder);
  const keys = new Set<string>();
  void (async () => {
    for await (const { key } of guest.watch()) keys.add(key);
  })();
  for (let count = 0; count < 600; count++) await owner.set(`${count}`, "");
  await until(() => expect(keys.size).toBe(600));
});

test("a listen that is narrower than that of the running node is not ignored in silence", async () => {
  const folder = dataDirectory();
  const owner = await open(folder, { listen: [{ host: "127.0.0.1" }] });
  const warnings: string[] = [];
  const log = (level: string, text: string): void => void (level === "error" && warnings.push(text));
  for (const host of ["127.0.0.1", "localhost", "0.0.0.0"])
    await (await open(folder, { listen: [{ host }], log })).close();
  expect(warnings).toEqual([]);
  await open(folder, { listen: [], log });
  expect(warnings).toEqual([expect.stringMatching(/^listen does not apply.* listens on 127\.0\.0\.1: /)]);
  await owner.close();
});

test("a program cannot open its own folder again with a listen that would not hide it", async () => {
  const folder = dataDirectory();
  // The node only claims this host, so that the test opens no port to the network.
  const serve = vi.spyOn(Guests.prototype, "serve");
  serve.mockImplementation(function (this: Guests, node, more) {
    serve.mockRestore();
    this.serve(node, more, ["0.0.0.0"]);
  });
  await open(folder);
  const refusal = {
    code: "failed-precondition",
    message: expect.stringContaining("listens on 0.0.0.0: pass"),
  };
  await expect(open(folder, LOOPBACK)).rejects.toMatchObject(refusal);
  await expect(folderDevice(folder, LOOPBACK).open(undefined, type)).rejects.toMatchObject(refusal);
});
