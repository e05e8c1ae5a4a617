import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { expect, onTestFinished, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { until } from "../../../../../test/harness/until.ts";
import { openClusterClient, openClusterView } from "../../src/client/index.ts";
import { type OpenClusterView } from "../../src/client/cluster-view.ts";

const decoder = new TextDecoder();

async function fill(cluster: LocalCluster, values: Readonly<Record<string, string>>): Promise<bigint> {
  await using client = await openClusterClient({ endpoints: [cluster.get("a").endpoint], timeoutMs: 60_000 });
  await Promise.all(
    Object.entries(values).map(([key, value]) => client.kv.put({ key: utf8(key), value: utf8(value) })),
  );
  return (await client.maintenance.status({})).header!.clusterId;
}

async function view(clusters: readonly LocalCluster[], user?: { name: string; password: string }) {
  const opened = await openClusterView({
    endpoints: clusters.map((cluster) => cluster.get("a").endpoint),
    user,
  });
  onTestFinished(() => opened.close());
  return opened;
}

async function searchAll(clusters: OpenClusterView, request: Partial<daemon.SearchClusterRequest>) {
  const lines: string[] = [];
  let cursor: Uint8Array = new Uint8Array();
  do {
    const { found, next } = await clusters.search(daemon.SearchClusterRequest.create({ ...request, cursor }));
    for (const { key, keyCount, hasMoreKeys, excerpt } of found)
      lines.push(`${decoder.decode(key)} ${keyCount ?? excerpt}${hasMoreKeys ? "+" : ""}`);
    cursor = next;
  } while (cursor.length > 0);
  return lines;
}

test("a search finds text and counts folders, with pages of any size", async () => {
  await using cluster = await LocalCluster.start(["a"]);
  const many = Array.from(
    { length: 150 },
    (_, at) => [`b/${100 + at}`, at === 140 ? "Zürich" : "Oslo"] as const,
  );
  const clusterId = await fill(cluster, {
    a: "1",
    ...Object.fromEntries(many),
    b0: "zür",
    "c/d/e": "2",
    "c/f": "3",
  });
  const clusters = await view([cluster]);
  for (const limit of [0, 1, 2]) {
    const search = (request: object) => searchAll(clusters, { clusterId, limit, ...request });
    expect(await search({ folders: true })).toEqual(["a 1", "b/ 150", "b0 zür", "c/ 2"]);
    expect(await search({ folders: true, prefix: utf8("c/") })).toEqual(["c/d/ 1", "c/f 3"]);
    expect(await search({ text: "ZÜR" })).toEqual(["b/240 Zürich", "b0 zür"]);
    expect(await search({ text: "oslo", folders: true })).toEqual(["b/ 15+"]);
    expect(await search({ prefix: utf8("b/") })).toHaveLength(150);
  }
  const cancelled = clusters.search(daemon.SearchClusterRequest.create({ clusterId }), AbortSignal.abort());
  await expect(cancelled).rejects.toMatchObject({ code: "cancelled" });
});

test("large values after small ones do not fail a search", async () => {
  await using cluster = await LocalCluster.start(["a"]);
  const small = Array.from({ length: 16 }, (_, at) => [`a${at}`, ""] as const);
  const large = Array.from({ length: 17 }, (_, at) => [`b${at}`, "x".repeat(1 << 20)] as const);
  const clusterId = await fill(cluster, Object.fromEntries([...small, ...large, ["c", "needle"]]));
  expect(await searchAll(await view([cluster]), { clusterId, text: "needle" })).toEqual(["c needle"]);
});

test("a key has its revisions and the time of its lease", async () => {
  await using cluster = await LocalCluster.start(["a"]);
  const clusterId = await fill(cluster, { k: "one" });
  await using client = await openClusterClient({ endpoints: [cluster.get("a").endpoint], timeoutMs: 60_000 });
  const { id: lease } = await client.lease.leaseGrant({ ttl: 600n });
  await client.kv.put({ key: utf8("k"), value: utf8("two"), lease });
  const clusters = await view([cluster]);
  const found = await clusters.get({ clusterId, key: utf8("k") });
  expect(found).toMatchObject({ createRevision: 2n, modRevision: 3n, version: 2n, lease, size: 3n });
  expect(decoder.decode(found.value)).toBe("two");
  expect(found.leaseSeconds).toBeGreaterThan(0n);
  await expect(clusters.get({ clusterId, key: utf8("x") })).rejects.toMatchObject({ code: "not-found" });
  await expect(clusters.get({ clusterId: 1n, key: utf8("k") })).rejects.toThrow(
    "no member of cluster 1 answers",
  );
});

test("keys are read as the configured user, also after the configured member has gone", async () => {
  const { Auth } = etcdserverpb;
  await using cluster = await LocalCluster.start(["a", "b", "c"]);
  const clusterId = await fill(cluster, { k: "v" });
  const { client } = cluster.get("a");
  const root = { name: "root", password: "secret" };
  const guest = { name: "guest", password: "secret" };
  for (const user of [root, guest]) await client.ask(Auth, "UserAdd", user);
  await client.ask(Auth, "UserGrantRole", { user: "root", role: "root" });
  await client.ask(Auth, "AuthEnable", {});
  await expect(searchAll(await view([cluster], guest), { clusterId })).rejects.toThrow("may not read");
  await expect(searchAll(await view([cluster]), { clusterId })).rejects.toThrow();
  const clusters = await view([cluster], root);
  expect(await searchAll(clusters, { clusterId })).toEqual(["k v"]);
  await until(async () =>
    expect(await clusters.members()).toMatchObject([{ away: "" }, { away: "" }, { away: "" }]),
  );
  await cluster.stop("a");
  await until(async () => expect(await searchAll(clusters, { clusterId })).toEqual(["k v"]));
});
