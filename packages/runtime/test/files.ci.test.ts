/** Files on real nodes with real sockets, through the client and over HTTP. */
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { downloadFile, methodsOfStore, uploadFile } from "@lattice/api";
import { importExport, verifyExport } from "@lattice/api/backup";
import { KvStoreClient } from "@lattice/kvstore";
import {
  CHUNK_BYTES,
  formatStoreId,
  INLINE_BYTES_MAX,
  sha256,
  toHex,
  utf8,
  type FileRef,
} from "@lattice/model";
import { describe, expect, it, onTestFinished } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { openRuntime, type Runtime, type RuntimeOptions } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

const store = "s";
const CONTENT = randomBytes(CHUNK_BYTES + 1000);

async function open(options: Partial<RuntimeOptions> = {}): Promise<Runtime> {
  const listen = [{ host: "127.0.0.1" }];
  const runtime = await openRuntime({ dataDirectory: dataDirectory(), listen, serve: false, ...options });
  onTestFinished(() => runtime.close());
  return runtime;
}

async function founder(options: Partial<RuntimeOptions> = {}): Promise<Runtime> {
  const runtime = await open(options);
  await runtime.client.store.create({ name: store });
  return runtime;
}

async function guestOf(host: Runtime, role = "writer"): Promise<Runtime> {
  const guest = await open();
  await allOf(guest.client.node.join({ token: (await host.client.store.invite({ store, role })).token }));
  return guest;
}

async function put({ client }: Runtime, key: string, content: Uint8Array = CONTENT): Promise<FileRef> {
  const file = await uploadFile(client, { store, content: [content] });
  await methodsOfStore(client, { store, service: KvStoreClient }).put({ key: utf8(key), file });
  return file;
}

async function read({ client }: Runtime, file: FileRef, name = store): Promise<string> {
  return hashOf(Buffer.concat(await allOf(downloadFile(client, { store: name, file }))));
}

async function allOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

function hashOf(bytes: Uint8Array): string {
  return toHex(sha256(bytes));
}

async function* streamOf(parts: readonly { data: Uint8Array }[]): AsyncIterable<Uint8Array> {
  for (const { data } of parts) yield data;
}

describe("files between members", () => {
  it("need no upgrade, are fetched on demand or always, and reach neither other stores nor removed members", async () => {
    const ann = await founder();
    const ben = await guestOf(ann, "reader");
    await ben.client.store.setFileFetching({ store, fetch: "on-demand" });
    const file = await put(ann, "a");
    await ben.client.store.sync({ store });
    expect(await ben.client.store.listFiles({ store })).toMatchObject({ fileCount: 1, storedSize: 0n });
    expect((await ann.client.store.receipts({ store })).summary).toContain(
      "1 file may exist only on this node",
    );
    expect(await read(ben, file)).toBe(hashOf(CONTENT));
    await until(async () => expect((await ann.client.store.receipts({ store })).onlyHereFileCount).toBe(0));
    await expect(put(ben, "b")).rejects.toThrow("not a writer");

    await ben.client.store.setFileFetching({ store, fetch: "always" });
    await put(ann, "b", utf8("second"));
    await until(async () => expect((await ben.client.store.listFiles({ store })).hereCount).toBe(2));

    await ann.client.store.create({ name: "private" });
    const secret = await uploadFile(ann.client, { store: "private", content: [utf8("secret")] });
    await expect(read(ben, secret)).rejects.toThrow("no member that is online");

    await ann.client.store.revoke({ store, member: toHex(ben.node.self) });
    await expect(read(ben, await put(ann, "c", utf8("third")))).rejects.toThrow("no member that is online");
  });

  it.each([
    { kind: "leaving" },
    { kind: "returning", waitsFor: "whole-copy", holders: [] },
    { kind: "not-writer", cause: "removed" },
    { kind: "missing-own-writes", cause: "backup" },
  ] as const)("are refused before the upload if the block $kind would stop their write", async (block) => {
    const ann = await founder();
    ann.node.open(store).gate.set(block.kind, () => block);
    await expect(ann.client.store.putChunk({ store, data: utf8("chunk") })).rejects.toMatchObject({
      details: { block: block.kind },
    });
  });

  it("are waited for, and handed over before a member leaves", async () => {
    const ann = await founder();
    const ben = await guestOf(ann);
    const waited = await put(ben, "a");
    expect((await ben.client.store.wait({ store, files: [waited] })).holders).toHaveLength(2);
    expect((await ann.client.store.listFiles({ store })).hereCount).toBe(1);
    const lost = { size: 5n, hash: sha256(utf8("never uploaded")) };
    await expect(ben.client.store.wait({ store, files: [lost], timeoutMs: 300n })).rejects.toThrow(
      "only 1 of 2 members hold the content",
    );

    const last = await put(ben, "b", utf8("last"));
    await ben.client.store.leave({ store });
    await until(async () => expect((await ben.client.store.resolve({ store })).status).toBe("left"));
    await ben.client.store.delete({ store });
    expect(readdirSync(join(ben.dataDirectory, "stores"))).toEqual([]);
    expect(await read(ann, last)).toBe(hashOf(utf8("last")));
  });

  it("keep a removed member from deleting the only copy by accident", async () => {
    const ann = await founder();
    const ben = await guestOf(ann);
    await put(ben, "a");
    await ben.node.holdings.wait(ben.node.open(store), (holders) => holders.length === 2, {
      timeoutMs: 60_000,
    });
    await ann.client.store.revoke({ store, member: toHex(ben.node.self), force: true });
    await until(async () => expect((await ben.client.store.resolve({ store })).status).toBe("removed"));
    await expect(ben.client.store.delete({ store })).rejects.toThrow(
      '1 file in "s" (a) may exist only on this node',
    );
  });
});

describe("the files of one node", () => {
  it("survive a rebuild, and go into copies and into full and incremental exports", async () => {
    const ann = await founder();
    const directory = join(ann.dataDirectory, "stores", formatStoreId(ann.node.open(store).id), "files");
    expect(existsSync(directory)).toBe(false);
    const first = await put(ann, "a");
    await ann.client.store.rebuild({ store });
    expect(await ann.client.store.freeFiles({ store })).toEqual({ size: 0n });
    await ann.client.store.copy({ store, name: "copy" });
    expect(await read(ann, first, "copy")).toBe(hashOf(CONTENT));

    const full = await allOf(ann.client.store.export({ store }));
    const second = await put(ann, "b", utf8("second"));
    const lost = { size: 5n, hash: sha256(utf8("never uploaded")) };
    await methodsOfStore(ann.client, { store, service: KvStoreClient }).put({ key: utf8("c"), file: lost });
    const later = await allOf(ann.client.store.export({ store, since: await verifyExport(streamOf(full)) }));
    expect(later.flatMap(({ warnings }) => warnings)).toEqual([
      expect.stringContaining("lacks the content of 1 file"),
    ]);
    expect(later.reduce((sum, { data }) => sum + data.length, 0)).toBeLessThan(10_000);
    const ben = await open();
    for (const parts of [full, later]) await importExport(ben.client, streamOf(parts));
    expect([await read(ben, first), await read(ben, second)]).toEqual([CONTENT, utf8("second")].map(hashOf));
  });

  it("are streamed over HTTP, also in ranges", async () => {
    const ann = await founder({ web: { port: 0 } });
    const authorization = `Bearer ${readFileSync(join(ann.dataDirectory, "lattice.token"), "utf8").trim()}`;
    const call = (key: string, init: RequestInit = {}, headers: Record<string, string> = {}) =>
      fetch(`${ann.web!.url}/stores/s/keys/${key}`, { ...init, headers: { authorization, ...headers } });
    const bodyOf = async (response: Response) => hashOf(new Uint8Array(await response.arrayBuffer()));
    await call("film.mp4", { method: "PUT", body: CONTENT });
    await call("unsized", { method: "PUT", body: new Blob([CONTENT]).stream(), duplex: "half" });
    await call("value", { method: "PUT", body: CONTENT.subarray(0, INLINE_BYTES_MAX) });
    const { files } = await ann.client.store.listFiles({ store });
    expect(files.map(({ names }) => names.length)).toEqual([2]);

    const whole = await call("film.mp4");
    expect([whole.headers.get("content-type"), await bodyOf(whole)]).toEqual(["video/mp4", hashOf(CONTENT)]);
    expect((await call("film.mp4", { method: "HEAD" })).headers.get("content-length")).toBe(
      `${CONTENT.length}`,
    );
    const part = await call("film.mp4", {}, { range: `bytes=${CHUNK_BYTES - 2}-${CHUNK_BYTES + 1}` });
    expect([part.status, await bodyOf(part)]).toEqual([
      206,
      hashOf(CONTENT.subarray(CHUNK_BYTES - 2, CHUNK_BYTES + 2)),
    ]);
    expect(await bodyOf(await call("film.mp4", {}, { range: "bytes=-3" }))).toBe(
      hashOf(CONTENT.subarray(-3)),
    );
    expect((await call("film.mp4", {}, { range: `bytes=${CONTENT.length}-` })).status).toBe(416);
    expect(await bodyOf(await call("film.mp4", {}, { range: "bytes=0-1", "if-range": '"old"' }))).toBe(
      hashOf(CONTENT),
    );

    const lost = { size: 5n, hash: sha256(utf8("never uploaded")) };
    await methodsOfStore(ann.client, { store, service: KvStoreClient }).put({
      key: utf8("lost"),
      file: lost,
    });
    expect((await call("lost")).status).toBe(503);
  });
});

it("an upload into a deleted folder fails, and does not bring a part of it back", async () => {
  const folder = dataDirectory();
  const runtime = await openRuntime({ dataDirectory: folder, listen: [], serve: false });
  await runtime.client.store.create({ name: store });
  await put(runtime, "first");
  rmSync(folder, { recursive: true });
  const content = [randomBytes(CHUNK_BYTES)];
  await expect(uploadFile(runtime.client, { store, content })).rejects.toThrow("deleted, moved or replaced");
  await expect(runtime.close()).rejects.toThrow("deleted, moved or replaced");
  expect(existsSync(folder)).toBe(false);
});
