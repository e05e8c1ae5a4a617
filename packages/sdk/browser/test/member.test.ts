/** What tabs ask of the leading tab, beside the API of the same node. */
import { inProcessClient, nodeHandlers, type LatticeClient } from "@lattice/api";
import { kvstore, kvstoreV1 } from "@lattice/kvstore";
import { idText, signerFromSeed, toHex, utf8, type FileRef, type LatticeError } from "@lattice/model";
import { Node, NodeCore } from "@lattice/node";
import { MemoryNetwork } from "@lattice/testkit";
import { IDBKeyRange, indexedDB } from "fake-indexeddb";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { startMember, type Handlers, type Member } from "../src/member/member.ts";
import { Lease } from "../src/storage/lease.ts";

beforeAll(() => void vi.stubGlobal("indexedDB", indexedDB).stubGlobal("IDBKeyRange", IDBKeyRange));
afterAll(() => void vi.unstubAllGlobals());

const { signal } = new AbortController();
const { BatchRequest, PutRequest, WatchRequest } = kvstoreV1;
const { type } = kvstore;
const PUT = { method: "Put", message: PutRequest.toBinary(PutRequest.create({ key: utf8("k") })) };
const WATCH = { method: "Watch", message: WatchRequest.toBinary(WatchRequest.create()) };
let count = 0;

interface Started extends Member {
  readonly page: Handlers;
  readonly api: LatticeClient;
  /** The ids that `onStale` has got. */
  readonly stale: string[];
}

async function start(network = new MemoryNetwork()): Promise<Started> {
  const database = `member ${++count}`;
  const { lease, blocks } = await Lease.take({ database, tab: "tab", term: 0, onLost: () => {} });
  // The API needs the whole node.
  vi.spyOn(NodeCore, "start").mockImplementationOnce((options) => Node.start(options));
  const stale: string[] = [];
  const member = await startMember({
    lease,
    blocks,
    types: [kvstore],
    openTransport: async ({ seed }) => network.transport(signerFromSeed(seed).publicKey),
    onReplaced: () => {},
    onStale: (store) => void stale.push(store),
  });
  onTestFinished(() => member.close());
  const api = inProcessClient(nodeHandlers(member.node as Node, { dataDirectory: "", version: "", pid: 0 }));
  return { ...member, page: member.handlers, api, stale };
}

async function withStore(network?: MemoryNetwork): Promise<Started & { store: string }> {
  const started = await start(network);
  const store = idText((await started.api.store.create({ name: "notes" })).id);
  return { ...started, store };
}

async function upload(page: Handlers, store: string): Promise<FileRef> {
  const hash = await page.putChunk({ store, data: utf8("content") });
  return await page.putFile({ store, size: 7n, hashes: [hash] });
}

async function collect<T>(stream: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of stream) all.push(item);
  return all;
}

async function expectRefused(
  code: string,
  ...calls: [page: Promise<unknown>, api: Promise<unknown>]
): Promise<void> {
  const failureOf = (error: LatticeError): string => `${error.code}: ${error.message}`;
  const [page, api] = await Promise.all(calls.map((call) => call.then(() => "no error", failureOf)));
  expect(page).toMatch(new RegExp(`^${code}: `));
  expect(page).toBe(api);
}

describe("a page refuses what the API refuses", () => {
  it.each([
    ["with several lines", "two\nlines"],
    ["that is too long", "n".repeat(2000)],
  ])("the name of a store %s", async (_what, name) => {
    const { page, api, store } = await withStore();
    const request = { parent: store, name, type };
    await expectRefused("invalid-argument", page.createChild(request), api.store.create(request));
    expect(await page.list(undefined)).toHaveLength(1);
  });

  it("a request that cannot be decoded", async () => {
    const { page, api, store } = await withStore();
    const request = { store, method: "Put", message: Uint8Array.of(255) };
    await expectRefused("invalid-argument", page.call(request, signal), api.dynamic.call(request));
  });

  it("a request with too many elements", async () => {
    const { page, api, store } = await withStore();
    const writes = Array.from({ length: 70_000 }, () => ({ key: utf8("k") }));
    const request = {
      store,
      method: "Batch",
      message: BatchRequest.toBinary(BatchRequest.create({ writes })),
    };
    await expectRefused("too-large", page.call(request, signal), api.dynamic.call(request));
  });

  it("a read beyond the end of a file", async () => {
    const { page, api, store } = await withStore();
    const file = await upload(page, store);
    const read = collect(api.store.readFile({ store, file, offset: 8n }));
    await expectRefused("invalid-argument", page.readChunk({ store, file, start: 8 }, signal), read);
  });

  it("the files of an archived store", async () => {
    const { page, api, store } = await withStore();
    const request = { store, file: await upload(page, store), start: 0 };
    expect(await page.readChunk(request, signal)).toEqual(utf8("content"));
    await api.store.archive({ store });
    const read = collect(api.store.readFile({ store, file: request.file }));
    await expectRefused("failed-precondition", page.readChunk(request, signal), read);
  });
});

describe("the invite of a page", () => {
  const request = { role: "writer", expiresMs: 0, isForPage: false } as const;

  async function adminPage(network: MemoryNetwork): Promise<{ host: Started; page: Started; store: string }> {
    const host = await withStore(network);
    const page = await start(network);
    const { token } = await host.api.store.invite({ store: host.store, role: "owner" });
    await collect(page.page.join({ invite: token, type, name: "page" }, signal));
    return { host, page, store: host.store };
  }

  it("is at a node when it is returned, which admits with it after the page has closed", async () => {
    const network = new MemoryNetwork();
    const { page, store } = await adminPage(network);
    const invite = await page.page.invite({ ...request, store }, signal);
    await page.close();
    const steps = await collect((await start(network)).page.join({ invite, type, name: "new" }, signal));
    expect(steps.at(-1)!.store).toMatchObject({ id: store });
  });

  it("is closed if no page could redeem it, also one for a device", async () => {
    const { page, store } = await adminPage(new MemoryNetwork());
    for (const call of ["invite", "addDevice"] as const)
      await expect(page.page[call]({ ...request, store, isForPage: true }, signal)).rejects.toThrow(
        "address for pages",
      );
    const { invites } = await page.api.store.listInvites({ store });
    expect(invites.map(({ state }) => state).sort()).toEqual(["revoked", "revoked", "used"]);
  });

  it("is refused and withdrawn if nobody could redeem it", async () => {
    const { host, page, store } = await adminPage(new MemoryNetwork());
    await expect(page.page.invite({ ...request, store, isForPage: true }, signal)).rejects.toThrow(
      "address for pages",
    );
    await host.close();
    await until(() => page.node.livePeers().length === 0);
    await expect(page.page.invite({ ...request, store }, signal)).rejects.toMatchObject({
      code: "unavailable",
    });
    const { invites } = await page.api.store.listInvites({ store });
    expect(invites.map(({ state }) => state).sort()).toEqual(["revoked", "used"]);
  });
});

describe("a page reports that saved rows are stale", () => {
  async function joined() {
    const network = new MemoryNetwork();
    const host = await withStore(network);
    const page = await start(network);
    const { token } = await host.api.store.invite({ store: host.store, role: "writer" });
    await collect(page.page.join({ invite: token, type, name: "page" }, signal));
    return { host, page, store: host.store };
  }

  it("after an erasure", async () => {
    const { host, page, store } = await joined();
    const { id } = await host.page.createChild({
      parent: store,
      name: "child",
      type,
      windowMs: 30 * 86_400_000,
    });
    await host.page.call({ store: id, ...PUT }, signal);
    await until(async () => expect(await page.page.list(undefined)).toHaveLength(2));
    await page.api.store.sync({ store: id });
    expect(page.stale).not.toContain(id);
    await host.page.prune({ store: id, isErasure: true, force: true }, signal);
    await until(() => page.stale.includes(id));
  });

  it("after its removal", async () => {
    const { host, page, store } = await joined();
    expect(page.stale).toEqual([]);
    await host.api.store.revoke({ store, member: toHex(page.node.self), force: true });
    await until(() => page.stale.includes(store));
  });
});

describe("a page", () => {
  it("cannot create a root store without a keeper", async () => {
    await expect((await start()).page.create({ name: "notes", type })).rejects.toMatchObject({
      code: "unimplemented",
    });
  });

  it("lists its stores with their parents, and marks destroyed ones", async () => {
    const { page, api, store } = await withStore();
    const { id } = await page.createChild({ parent: store, name: "old", type });
    await api.store.destroy({ store: id });
    expect(await page.list(undefined)).toEqual([
      { id: store, name: "notes", type, parent: undefined },
      { id, name: "old", type, parent: store, isDestroyed: true },
    ]);
  });

  it("frees unused content, and answers with a number", async () => {
    const { page, store } = await withStore();
    expect(await page.freeFiles(store)).toBe(0);
  });

  it("checks whether the clock was set before it tells its status", async () => {
    const { page, node, store } = await withStore();
    const notice = vi.spyOn(node, "noticeClock");
    await page.status(store);
    expect(notice).toHaveBeenCalled();
  });

  it("asks for a reload if the leading tab lacks a method", async () => {
    const { page, store } = await withStore();
    await expect(page.call({ ...PUT, store, method: "Newer" }, signal)).rejects.toThrow("reload all tabs");
  });

  it("fails a watch with `closed` when its store is forgotten", async () => {
    const { page, store } = await withStore();
    await page.call({ store, ...PUT }, signal);
    const watching = async (): Promise<void> => {
      for await (const { resume } of page.subscribe({ store, ...WATCH }, signal))
        if (resume.length > 0) await page.forget({ store, force: true });
    };
    await expect(watching()).rejects.toMatchObject({ code: "closed" });
  });

  it("passes on the node's warning when it returns while a member is away", async () => {
    const network = new MemoryNetwork();
    const { api, store } = await withStore(network);
    const away = await start(network);
    const { page } = await start(network);
    const join = async (who: Handlers, invite: string) =>
      (await collect(who.join({ invite, type, name: undefined }, signal))).at(-1)!.store!;
    await join(away.page, (await api.store.invite({ store })).token);
    expect((await join(page, (await api.store.invite({ store })).token)).advice).toEqual([]);
    await page.call({ store, ...PUT }, signal);
    await page.confirmed(store, signal);
    await api.store.sync({ store });
    await away.close();
    await page.forget({ store, force: true });
    const { advice } = await join(page, (await api.store.link({ store })).link);
    expect(advice).toEqual([expect.stringContaining("not connected")]);
  });
});

it("searches more keys than one step reads, in one call", async () => {
  const { api, store } = await withStore();
  const { SearchRequest, SearchReply } = kvstoreV1;
  const writes = Array.from({ length: 5000 }, (_, at) => ({ key: utf8(`k${at}`), value: utf8(`V${at}.`) }));
  await api.dynamic.call({
    store,
    method: "Batch",
    message: BatchRequest.toBinary(BatchRequest.create({ writes })),
  });
  const message = SearchRequest.toBinary(SearchRequest.create({ text: "v999." }));
  const reply = await api.dynamic.call({ store, method: "Search", message });
  expect(SearchReply.fromBinary(reply.message).found).toMatchObject([{ excerpt: "V999." }]);
});
