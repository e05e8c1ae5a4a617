import { chmodSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inProcessClient, nodeHandlers } from "@lattice/api";
import { httpClient } from "@lattice/http-client";
import { kvstoreV1 } from "@lattice/kvstore";
import { idText } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { describe, expect, expectTypeOf, onTestFinished, test } from "vitest";
import { failureOf } from "../../../test/harness/failure-of.ts";
import { openRuntime, type DataPaths, type Runtime, type RuntimeOptions } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

const document = readFileSync(new URL("../../../docs/reference/http.md", import.meta.url), "utf8");

async function open(options: Partial<RuntimeOptions> = {}): Promise<Runtime> {
  const runtime = await openRuntime({
    dataDirectory: dataDirectory(),
    listen: [{ host: "127.0.0.1" }],
    serve: false,
    web: { port: 0 },
    ...options,
  });
  onTestFinished(() => runtime.close());
  return runtime;
}

function tokenOf({ dataDirectory: directory }: { dataDirectory: string }): string {
  return readFileSync(join(directory, "lattice.token"), "utf8").trim();
}

function clientOf(runtime: Runtime) {
  const client = httpClient({ url: runtime.web!.url, token: tokenOf(runtime) });
  onTestFinished(() => client.close());
  return client;
}

async function scrape(runtime: Runtime): Promise<string> {
  const headers = { authorization: `Bearer ${tokenOf(runtime)}` };
  return await (await fetch(`${runtime.web!.url}/metrics`, { headers })).text();
}

const bytes = (text: string) => new TextEncoder().encode(text);

async function put(client: ReturnType<typeof clientOf>, key: string): Promise<void> {
  const message = kvstoreV1.PutRequest.toBinary({ key: bytes(key), value: bytes("v"), if: [] });
  await client.dynamic.call({ store: "notes", method: "Put", message });
}

test("every route reaches the data of a team by its id", async () => {
  const runtime = await open();
  const { client } = runtime;
  await client.node.createTeam({ name: "flat" });
  const id = idText((await client.store.resolve({ store: "flat" })).id);
  const ask = async (path: string, { headers, ...init }: RequestInit = {}): Promise<string> => {
    const all = new Headers(headers);
    all.set("authorization", `Bearer ${tokenOf(runtime)}`);
    const response = await fetch(runtime.web!.url + path, { ...init, headers: all });
    const text = await response.text();
    expect(response.ok, text).toBe(true);
    return text;
  };
  const large = "x".repeat(600_000);
  await ask("/stores/flat/keys/rent", { method: "PUT", body: "900" });
  await ask(`/stores/${id}/keys/lease`, { method: "PUT", body: large, headers: { "lattice-wait": "all" } });

  expect(await ask(`/stores/${id}/keys/rent`)).toBe("900");
  expect(await ask(`/stores/${id}/keys/rent?at=${new Date().toISOString()}`)).toBe("900");
  for (const store of [id, "flat", "flat%2Fteam-data"])
    expect((await ask(`/stores/${store}/keys/lease`)) === large).toBe(true);
  const headers = { "lattice-store": id, "content-type": "application/json" };
  const counted = await ask("/lattice.kvstore.v1.KvStore/Count", { method: "POST", body: "{}", headers });
  expect(JSON.parse(counted)).toMatchObject({ count: "2" });
});

describe("the token", () => {
  test("is created once, readable only by its owner, and kept", async () => {
    const directory = dataDirectory();
    const first = await open({ dataDirectory: directory });
    const token = tokenOf(first);
    expect(token).toMatch(/^[\w-]{43}$/);
    expect(statSync(join(directory, "lattice.token")).mode & 0o777).toBe(0o600);
    await first.close();
    await open({ dataDirectory: directory });
    expect(tokenOf({ dataDirectory: directory })).toBe(token);
  });

  test("is not created without HTTP", async () => {
    const { dataDirectory: directory } = await open({ web: undefined });
    expect(() => tokenOf({ dataDirectory: directory })).toThrow("ENOENT");
  });

  test.each([
    ["can be read by others", (path: string) => chmodSync(path, 0o640), "can be read by others: delete it"],
    ["is invalid", (path: string) => writeFileSync(path, "short\n"), "is not a token: delete it"],
  ])("is refused with a short message if it %s", async (_, spoil, says) => {
    const directory = dataDirectory();
    await (await open({ dataDirectory: directory })).close();
    const path = join(directory, "lattice.token");
    spoil(path);
    expect((await failureOf(open({ dataDirectory: directory }))).message).toContain(says);
    rmSync(path);
    await open({ dataDirectory: directory });
  });

  test("keeps its cookies valid after a restart, until it is deleted", async () => {
    const directory = dataDirectory();
    const first = await open({ dataDirectory: directory });
    const { port, url } = first.web!;
    const visit = await fetch(first.web!.link(), { redirect: "manual" });
    const headers = { cookie: visit.headers.getSetCookie()[0]!.split(";", 1)[0]!, origin: url };
    const status = async () => (await fetch(`${url}/api/session`, { headers })).status;
    expect(await status()).toBe(200);
    await first.close();
    const second = await open({ dataDirectory: directory, web: { port } });
    expect(await status()).toBe(200);
    await second.close();
    rmSync(join(directory, "lattice.token"));
    await open({ dataDirectory: directory, web: { port } });
    expect(await status()).toBe(401);
  });
});

describe("a port that is in use", () => {
  test("stops the node with a clear message", async () => {
    const { port } = (await open()).web!;
    expect(await failureOf(open({ web: { port } }))).toMatchObject({
      code: "in-use",
      message: `port ${port} is in use by another program: choose another port, or turn HTTP off`,
    });
  });

  test("only gives a warning if the web page is optional", async () => {
    const { port } = (await open()).web!;
    const runtime = await open({ web: { port, isOptional: true } });
    expect(runtime.web).toBeUndefined();
    expect(runtime.warnings).toEqual([
      expect.stringContaining(`the web page is not available: port ${port} is in use`),
    ]);
    expect((await runtime.client.node.getStatus({})).warnings).toEqual(runtime.warnings);
    expect((await failureOf(runtime.client.node.webLink({}))).code).toBe("failed-precondition");
  });
});

test("the node can create a link to its web page, which works once", async () => {
  const runtime = await open();
  const { link } = await runtime.client.node.webLink({});
  expect((await fetch(link, { redirect: "manual" })).status).toBe(303);
  expect((await fetch(link, { redirect: "manual" })).status).toBe(401);
});

test("the node reports the clusters that it was given, or none", async () => {
  const member = daemon.ClusterMember.create({ name: "n1", committedIndex: 7n });
  const clusters = {
    endpoints: ["h:1"],
    members: () => Promise.resolve([member]),
    search: ({ cursor }: daemon.SearchClusterRequest) => Promise.resolve({ found: [], next: cursor }),
    get: ({ key }: daemon.GetClusterKeyRequest) => Promise.resolve(daemon.ClusterKey.create({ key })),
  };
  const client = clientOf(await open({ clusters }));
  expect(await client.node.clusterStatus({})).toEqual({ endpoints: ["h:1"], members: [member] });
  expect([...(await client.node.searchCluster({ cursor: Uint8Array.of(1) })).next]).toEqual([1]);
  expect([...(await client.node.getClusterKey({ key: Uint8Array.of(2) })).key]).toEqual([2]);
  const { node } = clientOf(await open());
  expect(await node.clusterStatus({})).toEqual({ endpoints: [], members: [] });
  await expect(node.searchCluster({})).rejects.toThrow("this node knows no clusters");
});

test("a program may give only a link and the members of its clusters, as in release 0.3", async () => {
  const { node } = await open();
  const clusters = { endpoints: [], members: async () => [] };
  const facts = { dataDirectory: "", version: "", pid: 0, webLink: () => "link", clusters };
  const calls = inProcessClient(nodeHandlers(node, facts)).node;
  expect(await calls.webLink({})).toEqual({ link: "link" });
  const refusals = [calls.listDevices({}), calls.searchCluster({}), calls.getClusterKey({})].map(failureOf);
  for (const { code } of await Promise.all(refusals)) expect(code).toBe("failed-precondition");
  expectTypeOf<
    Record<"identity" | "inventory" | "types" | "socket" | "token", string>
  >().toExtend<DataPaths>();
});

describe("the client over HTTP", () => {
  test("gives the same answers as the in-process client", async () => {
    const runtime = await open();
    const client = clientOf(runtime);
    await client.store.create({ name: "notes" });
    expect(await client.store.list({})).toEqual(await runtime.client.store.list({}));
    await put(client, "a");
    const both = [client, runtime.client].map((each) => each.store.digest({ store: "notes" }));
    const [near, far] = await Promise.all(both);
    expect(near).toEqual(far);
    const errors = [client, runtime.client].map((each) => failureOf(each.store.status({ store: "x" })));
    const [one, other] = await Promise.all(errors);
    expect([one!.code, one!.message]).toEqual([other!.code, other!.message]);
  });

  test("continues a watch after the node restarts", async () => {
    const directory = dataDirectory();
    const first = await open({ dataDirectory: directory });
    const { port } = first.web!;
    const client = clientOf(first);
    await client.store.create({ name: "notes" });
    await put(client, "before");
    const told: string[] = [];
    const message = kvstoreV1.WatchRequest.toBinary(kvstoreV1.WatchRequest.create({}));
    const events = client.dynamic
      .subscribe({ store: "notes", method: "Watch", message })
      [Symbol.asyncIterator]();
    const next = async () => {
      const { value } = await events.next();
      const event = kvstoreV1.WatchEvent.fromBinary(value!.message);
      told.push(`${kvstoreV1.WatchEvent_Kind[event.kind]} ${new TextDecoder().decode(event.key)}`.trim());
    };
    await next();
    await next();
    const waiting = next();
    await first.close();
    const second = await open({ dataDirectory: directory, web: { port } });
    await put(clientOf(second), "after");
    await waiting;
    // The write may come before or after the watch reconnects.
    if (told.at(-1) === "READY") await next();
    expect(told.filter((text) => text !== "READY")).toEqual(["PUT before", "PUT after"]);
  });

  test("continues the node's events, and reports a gap if events were missed", async () => {
    const runtime = await open();
    const client = clientOf(runtime);
    const seen: daemon.NodeEvent[] = [];
    const events = client.node.events({})[Symbol.asyncIterator]();
    let isTold = false;
    const first = events.next().finally(() => (isTold = true));
    // The first event shows that the subscription is active.
    for (let count = 0; !isTold; count++) await client.store.create({ name: `store-${count}` });
    seen.push((await first).value);
    await client.store.create({ name: "later" });
    const again = client.node.events({ resume: seen[0]!.resume })[Symbol.asyncIterator]();
    expect((await again.next()).value?.kind).toBe(daemon.NodeEvent_Kind.STORE_OPENED);
    const foreign = client.node.events({ resume: new Uint8Array(16) })[Symbol.asyncIterator]();
    expect((await foreign.next()).value?.kind).toBe(daemon.NodeEvent_Kind.GAP);
    const broken = client.node.events({ resume: new Uint8Array(3) })[Symbol.asyncIterator]();
    expect((await failureOf(broken.next())).code).toBe("invalid-argument");
  });
});

describe("monitoring", () => {
  test("reports writes, syncs and peers under the names in docs/reference/http.md", async () => {
    const alice = await open();
    const bob = await open();
    await alice.client.store.create({ name: "notes" });
    const { token } = await alice.client.store.invite({ store: "notes" });
    for await (const step of bob.client.node.join({ token })) void step;
    await put(clientOf(alice), "a");
    await bob.client.store.sync({ store: "notes" });
    const text = await scrape(alice);
    const value = (name: string) => Number(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, "m").exec(text)?.[1]);
    expect(value("lattice_store_open")).toBe(1);
    expect(value("lattice_store_writes_total")).toBeGreaterThan(2);
    expect(value("lattice_store_projection_lag_intentions")).toBe(0);
    expect(value("lattice_flush_seconds_count")).toBeGreaterThan(2);
    expect(value("lattice_peer_connected")).toBe(1);
    expect(value("lattice_peer_lag_intentions")).toBe(0);
    expect(value("lattice_peer_sent_total")).toBeGreaterThan(0);
    expect(value("lattice_syncs_total")).toBeGreaterThan(0);
    expect(value("lattice_sync_sessions")).toBe(1);
    expect(value("lattice_peer_same_timestamp_seconds")).toBeGreaterThan(1.7e9);
    const bobs = await scrape(bob);
    expect(Number(/^lattice_peer_received_total\{.*\} (\d+)$/m.exec(bobs)?.[1])).toBeGreaterThan(0);
    const told = new Map(text.matchAll(/^# TYPE (\S+) (\S+)$/gm).map(([, name, type]) => [name!, type!]));
    const listed = new Map(
      document
        .matchAll(/^\| `(\w+)` \| (counter|gauge|histogram|summary) \|/gm)
        .map(([, name, type]) => [name!, type!]),
    );
    // This metric has no samples here.
    listed.delete("lattice_store_rejected_total");
    expect(Object.fromEntries(told)).toEqual(Object.fromEntries(listed));
  });

  test("reports problems without the names of stores", async () => {
    const directory = dataDirectory();
    const first = await open({ dataDirectory: directory });
    await first.client.store.create({ name: "secret name" });
    const { stores } = await first.client.store.list({});
    await first.close();
    const id = Buffer.from(stores[0]!.id)
      .toString("hex")
      .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    writeFileSync(join(directory, "stores", id, "intentions", "log.db"), "not a database");
    // Whatever words the operator's program has for advice, they stay out of the answer.
    const wording = new Proxy(
      {},
      { get: () => "a command", getOwnPropertyDescriptor: () => ({ configurable: true }) },
    );
    const second = await open({ dataDirectory: directory, wording });
    const health = await fetch(`${second.web!.url}/healthz`);
    expect(health.status).toBe(503);
    expect(await health.text()).toBe("1 store is not open: see the status of the node\n");
    expect(await scrape(second)).toMatch(/^lattice_store_open\{.*\} 0$/m);
  });
});

test("the log reports what happens on the node", async () => {
  const lines: { level: string; message: string }[] = [];
  const runtime = await open({ log: (level, message) => void lines.push({ level, message }) });
  await runtime.client.store.create({ name: "notes" });
  await runtime.close();
  expect(lines).toContainEqual({ level: "info", message: "serving HTTP" });
  expect(lines).toContainEqual({ level: "info", message: "store-opened" });
  expect(lines).toContainEqual({ level: "info", message: "node started" });
  expect(lines.at(-1)).toEqual({ level: "info", message: "node stops" });
});

describe("a browser", () => {
  async function signIn({ web }: Runtime): Promise<string> {
    const { headers } = await fetch(web!.link(), { redirect: "manual" });
    return /=([\w-]+)/.exec(headers.get("set-cookie")!)![1]!;
  }

  function send({ web }: Runtime, cookie: string, path = "/api/session", method = "GET"): Promise<Response> {
    const headers = { cookie: `lattice-${web!.port}=${cookie}`, origin: web!.url };
    return fetch(web!.url + path, { method, headers });
  }

  test("ends its own cookie and streams when it signs out, also beyond a restart", async () => {
    const first = await open();
    const cookies = [await signIn(first), await signIn(first)];
    const statuses = (runtime: Runtime) =>
      Promise.all(cookies.map(async (cookie) => (await send(runtime, cookie)).status));
    const stream = await send(first, cookies[0]!, "/api/NodeService/Events");
    expect(stream.status).toBe(200);
    const ended = stream.text().catch(String);
    expect((await send(first, cookies[0]!, "/api/session", "DELETE")).status).toBe(204);
    expect(await ended).toContain("terminated");
    expect(await statuses(first)).toEqual([401, 200]);
    await first.close();
    expect(await statuses(await open({ dataDirectory: first.dataDirectory }))).toEqual([401, 200]);
  });

  test("can sign in although the list of browsers is damaged", async () => {
    const directory = dataDirectory();
    await (await open({ dataDirectory: directory })).close();
    writeFileSync(join(directory, "web-browsers.json"), "{");
    const runtime = await open({ dataDirectory: directory });
    expect((await send(runtime, await signIn(runtime))).status).toBe(200);
  });
});
