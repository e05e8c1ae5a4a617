/** `etcd-3.5.db.gz` is what `etcdctl snapshot save` got from etcd 3.5.30 after `fillKeys` and `fillUsers`. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { encodeBolt, measureBolt, type BucketSource, type Row } from "@lattice/bbolt";
import { authpb, etcdserverpb, mvccpb } from "@lattice/etcd-proto";
import { LmdbLoader } from "@lattice/storage";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { snapshotOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { openClusterClient, type ClusterClient } from "../../src/client/index.ts";
import { type UserPassword } from "../../src/client/auth-token.ts";
import { restoreSnapshot, type RestoreOptions } from "../../src/index.ts";
import { encodeRevisionKey } from "../../src/restore/etcd-buckets.ts";
import { wantedFormat } from "../../src/restore/snapshot-format.ts";
import { ALL_KEYS, fillKeys, fillUsers, pictureOf, READER, ROOT } from "./sample-data.ts";

const FIXTURE = gunzipSync(readFileSync(join(import.meta.dirname, "etcd-3.5.db.gz")));

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster();
  onTestFinished(() => cluster[Symbol.asyncDispose]());
});

async function clientOf(name: string, user?: UserPassword): Promise<ClusterClient> {
  const endpoints = [cluster.get(name).endpoint];
  const client = await openClusterClient({ endpoints, user, timeoutMs: 60_000 });
  onTestFinished(() => client.close());
  return client;
}

async function restore(content: Uint8Array, options: Partial<RestoreOptions> = {}): Promise<unknown> {
  const file = join(cluster.directory, "saved");
  writeFileSync(file, content);
  const initial = { members: { new: await cluster.addressOf("new") } };
  return await restoreSnapshot({
    file,
    name: "new",
    dataDirectory: cluster.directoryOf("new"),
    initial,
    ...options,
  });
}

async function startRestored(user?: UserPassword): Promise<ClusterClient> {
  await cluster.start("new", { initial: undefined });
  return await clientOf("new", user);
}

async function startFilled(): Promise<ClusterClient> {
  await cluster.start("old");
  const client = await clientOf("old");
  await fillKeys(client);
  await fillUsers(client);
  return await clientOf("old", ROOT);
}

async function save(client: ClusterClient, snapshotFormat: "etcd" | "lattice"): Promise<Buffer> {
  const blobs: Uint8Array[] = [];
  for await (const { blob } of client.maintenance.snapshot({}, { snapshotFormat })) blobs.push(blob);
  return Buffer.concat(blobs);
}

/** A database of etcd without a checksum. */
function databaseOf(rows: readonly Row[], name = "key"): Buffer {
  return boltOf([{ name, rows: () => rows }]);
}

function databaseWithUser(key: Uint8Array, name: Uint8Array): Buffer {
  const row: Row = [key, authpb.User.toBinary(authpb.User.create({ name }))];
  return boltOf([
    { name: "authUsers", rows: () => [row] },
    { name: "key", rows: () => [] },
  ]);
}

function boltOf(buckets: readonly BucketSource[]): Buffer {
  for (const steps = measureBolt(buckets); ;) {
    const { done, value } = steps.next();
    if (done === true) return Buffer.concat([...encodeBolt(buckets, value)]);
  }
}

function putRow(main: number, key: Uint8Array, value: Uint8Array = new Uint8Array()): Row {
  const createRevision = BigInt(main);
  const modRevision = BigInt(main);
  const keyValue = mvccpb.KeyValue.toBinary({
    key,
    value,
    createRevision,
    modRevision,
    version: 1n,
    lease: 0n,
  });
  return [encodeRevisionKey({ main, sub: 0, isDelete: false }), keyValue];
}

it("a snapshot of etcd restores what the same requests give in Lattice, and its users can log in", async () => {
  const expected = await pictureOf(await startFilled());
  await restore(FIXTURE);
  expect(await pictureOf(await startRestored(ROOT))).toEqual(expected);
  const reader = await clientOf("new", READER);
  expect((await reader.kv.range({ key: Buffer.from("k/0") })).count).toBe(1n);
  await expect(reader.kv.range(ALL_KEYS)).rejects.toThrow("permission denied");
  const wrong = await clientOf("new", { ...READER, password: "wrong" });
  await expect(wrong.kv.range(ALL_KEYS)).rejects.toThrow("authentication failed");
});

it.each(["etcd", "lattice"] as const)("a snapshot in the format of %s keeps everything", async (format) => {
  const old = await startFilled();
  await restore(await save(old, format));
  const restored = await startRestored(ROOT);
  expect(await pictureOf(restored)).toEqual(await pictureOf(old));
  for (const { kv, lease } of [old, restored]) {
    await lease.leaseRevoke({ id: 7n });
    await kv.compact({ revision: 45n, physical: true });
  }
  expect(await pictureOf(restored)).toEqual(await pictureOf(old));
});

it("a snapshot for etcd keeps sessions, and the cluster version", async () => {
  const session = { "lattice-session": "ab".repeat(16), "lattice-seq": "1" };
  const put = (name: string): Promise<etcdserverpb.PutResponse> =>
    cluster.get(name).client.ask(etcdserverpb.KV, "Put", { key: Buffer.from("once") }, session);
  await cluster.start("old");
  const { maintenance } = await clientOf("old");
  await until(async () => (await maintenance.status({})).release?.clusterVersion === 4);
  await put("old");
  await restore(Buffer.concat((await snapshotOf(cluster.get("old"))).map(({ blob }) => blob)));
  await expect(cluster.start("new", { initial: undefined, supportedVersion: 1 })).rejects.toThrow(
    "version 4",
  );
  await (await startRestored()).kv.range(ALL_KEYS);
  expect((await put("new")).header?.revision).toBe(2n);
});

it("a bumped revision is compacted, and the keys stay", async () => {
  expect(await restore(FIXTURE, { bumpRevision: 2 ** 40 })).toMatchObject({ revision: 2 ** 40 + 48 });
  const { kv } = await startRestored(ROOT);
  const key = Buffer.from("k/0");
  await expect(kv.range({ key, revision: 48n })).rejects.toThrow("compacted");
  const [before] = (await kv.range({ key })).kvs;
  await kv.put({ key });
  expect((await kv.range({ key })).kvs).toMatchObject([{ modRevision: 2n ** 40n + 49n }]);
  expect((await kv.range({ key, revision: 2n ** 40n + 48n })).kvs).toEqual([before]);
});

it("the empty row of etcd's bumped revision counts only as a revision", async () => {
  const marker: Row = [encodeRevisionKey({ main: 1_002, sub: 0, isDelete: false }), new Uint8Array()];
  const database = databaseOf([putRow(2, Buffer.from("a")), marker]);
  expect(await restore(database, { skipsHashCheck: true })).toMatchObject({ revision: 1_002 });
});

it("an interrupted restore does not start, and can be repeated", async () => {
  const directory = cluster.directoryOf("new");
  const left = cluster.directoryOf("left");
  // The copy is what a crash at this moment leaves.
  const finish = vi.spyOn(LmdbLoader.prototype, "finish").mockImplementationOnce(() => {
    cpSync(directory, left, { recursive: true, filter: (path) => !/lock/i.test(basename(path)) });
    throw new Error("interrupted");
  });
  onTestFinished(() => finish.mockRestore());
  await expect(restore(FIXTURE)).rejects.toThrow("interrupted");
  cpSync(left, directory, { recursive: true });
  await expect(cluster.start("new")).rejects.toThrow(/was interrupted: run .* restore" again/);
  await restore(FIXTURE);
  const { kv } = await startRestored(ROOT);
  expect((await kv.range({ key: Buffer.from("k/0") })).count).toBe(1n);
});

it.each(["log", "state"])("a %s without cluster.json is neither started nor overwritten", async (kept) => {
  await restore(FIXTURE);
  const directory = cluster.directoryOf("new");
  for (const name of readdirSync(directory))
    if (name !== kept) rmSync(join(directory, name), { recursive: true });
  await expect(cluster.start("new")).rejects.toThrow("holds data but no cluster.json");
  await expect(restore(FIXTURE)).rejects.toThrow("is not empty");
  expect(readdirSync(directory)).toEqual([kept]);
});

describe("a restore fails, and leaves nothing behind", () => {
  const skip = { skipsHashCheck: true };
  const large = Buffer.alloc(1 << 20);
  it.each<[string, Uint8Array, Partial<RestoreOptions>]>([
    ["has no checksum", FIXTURE.subarray(0, -32), {}],
    ["its checksum is wrong", FIXTURE.with(5_000, 1), {}],
    ["is damaged: it has only 20480 of its", FIXTURE.subarray(0, 20_480), skip],
    ["is not a snapshot", new Uint8Array(), skip],
    ["but not one of etcd", databaseOf([], "other"), skip],
    ["the change at revision 3 is invalid", databaseOf([[putRow(3, large)[0], Uint8Array.of(255)]]), skip],
    [`the key "${"x".repeat(80)}…" has 4097 bytes`, databaseOf([putRow(2, Buffer.alloc(4_097, "x"))]), skip],
    [
      `the key "big" has 2097155 bytes with`,
      databaseOf([putRow(2, Buffer.from("big"), Buffer.alloc(2 << 20))]),
      skip,
    ],
    [
      'quota of 1500000 bytes at the key "k3"',
      databaseOf([2, 3, 4].map((main) => putRow(main, Buffer.from(`k${main}`), large))),
      { ...skip, quotaBytes: 1_500_000 },
    ],
    [
      "the revision after 0 is invalid",
      databaseOf([[putRow(2 ** 53 - 1, large)[0], new Uint8Array()]]),
      skip,
    ],
    [
      'the user "a\uFFFD" has a name that is not UTF-8',
      databaseWithUser(Buffer.of(97, 255), Buffer.of(97, 255)),
      skip,
    ],
    ['the user "a" has a different name', databaseWithUser(Buffer.from("a"), Buffer.from("b")), skip],
    ["can be raised to at most", FIXTURE, { bumpRevision: 2 ** 53 }],
  ])("with: %s", async (text, content, options) => {
    await expect(restore(content, options)).rejects.toThrow(text);
    const directory = cluster.directoryOf("new");
    expect(existsSync(directory) ? readdirSync(directory) : []).toEqual([]);
  });
});

it.each([
  ["etcd", { "user-agent": "grpc-go/1.59.0", hasleader: "true" }],
  ["etcd", { "user-agent": "grpc-node-js/1.14.7" }],
  ["etcd", { "user-agent": "grpc-node-js/1.14.7", hasleader: "true" }],
  ["lattice", { "lattice-snapshot-format": "lattice" }],
])("the format is %s for the headers %j", (format, headers) => {
  expect(wantedFormat(new Map(Object.entries(headers)))).toBe(format);
});
