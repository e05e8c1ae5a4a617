/** The source is a Lattice cluster here, which speaks etcd's API. `test/cluster/backup` uses a real etcd. */
import { Readable } from "node:stream";
import { etcdserverpb, mvccpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { LocalCluster, type Overrides } from "../../../../../test/harness/clusters/local-cluster.ts";
import { put, range, statusOfCall } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { openClusterClient, type ClusterClient, type ClusterClientOptions } from "../../src/client/index.ts";
import { Import, type ImportState, type ImportStep } from "../../src/gen/lattice/cluster/v1/import.ts";
import { ImportTarget } from "../../src/import/importer/import-target.ts";
import { abortImport, importEtcd, type ImportEvent, type ImportOptions } from "../../src/index.ts";
import { ALL_KEYS, fillKeys, fillUsers, pictureOf, READER, ROOT } from "../restore/sample-data.ts";
import { WritingLoad } from "./writing-load.ts";

const KEY = Buffer.from("key");

let sources: LocalCluster;
let targets: LocalCluster;
let source: ClusterClient;
let events: ImportEvent[];

beforeEach(async () => {
  sources = new LocalCluster();
  targets = new LocalCluster();
  events = [];
  onTestFinished(
    async () => void (await Promise.all([sources, targets].map((each) => each[Symbol.asyncDispose]()))),
  );
  await Promise.all([sources.start("one"), targets.start("one")]);
  source = await clientOf(sources);
});

function addressOf(cluster: LocalCluster): ClusterClientOptions {
  return { endpoints: [cluster.get("one").endpoint], timeoutMs: 60_000 };
}

async function clientOf(
  cluster: LocalCluster,
  more: Partial<ClusterClientOptions> = {},
): Promise<ClusterClient> {
  const client = await openClusterClient({ ...addressOf(cluster), ...more });
  onTestFinished(() => client.close());
  return client;
}

function optionsOf(more: Partial<ImportOptions> = {}): ImportOptions {
  return {
    source: addressOf(sources),
    target: addressOf(targets),
    onEvent: (event) => events.push(event),
    ...more,
  };
}

/** Stops the importer at the event, as Ctrl-C does. */
async function importUntil(kind: ImportEvent["kind"], more: Partial<ImportOptions> = {}): Promise<void> {
  const stop = new AbortController();
  const onEvent = (event: ImportEvent): void => void (event.kind === kind && stop.abort());
  await expect(importEtcd(optionsOf({ ...more, onEvent, signal: stop.signal }))).rejects.toThrow(
    /abort|cancel/,
  );
}

async function restartTarget(overrides: Overrides = {}): Promise<void> {
  await targets.stop("one");
  await targets.start("one", overrides);
}

/** Raises the fence of an importer that was killed. */
async function leaveFence(): Promise<void> {
  await source.maintenance.alarm({
    action: etcdserverpb.AlarmRequest_AlarmAction.ACTIVATE,
    alarm: etcdserverpb.AlarmType.CORRUPT,
    memberID: 0x6c617474_00000001n,
  });
}

const warnings = (): string[] => events.flatMap((event) => (event.kind === "warning" ? [event.text] : []));
const kinds = (): string[] => events.map(({ kind }) => kind);

it("a switch under load loses no write, and keeps history, leases and users", async () => {
  await fillKeys(source);
  await fillUsers(source);
  const root = await clientOf(sources, { user: ROOT });
  const load = new WritingLoad(root);
  const asRoot = { source: { ...addressOf(sources), user: ROOT } };
  const following = importEtcd(optionsOf(asRoot)).catch((error: Error) => error.message);
  await until(() => kinds().includes("caught-up") && load.acknowledged.size > 20);
  await root.kv.compact({ revision: 50n });
  await root.auth.userChangePassword({ name: READER.name, password: "changed" });

  const { revision } = await importEtcd(optionsOf({ ...asRoot, switches: true }));
  expect(await following).toBe("lattice: another command has taken over the import");
  expect(new Set(await load.ended)).toEqual(new Set(["etcdserver: corrupt cluster"]));
  const target = await clientOf(targets, { user: ROOT });
  expect(await load.lostIn(target)).toEqual([]);
  expect(await pictureOf(target)).toEqual(await pictureOf(root));
  await (
    await clientOf(targets, { user: { ...READER, password: "changed" } })
  ).kv.range({ key: Buffer.from("k/0") });
  expect((await target.kv.put({ key: KEY })).header?.revision).toBe(BigInt(revision + 1));
  expect(await importEtcd(optionsOf({ ...asRoot, switches: true }))).toEqual({ revision });
});

it("the cluster refuses clients until the switch, also after a restart, and then expires leases", async () => {
  const { id } = await source.lease.leaseGrant({ ttl: 1n });
  const renewing = Readable.from(source.keepAlive(id))
    .toArray()
    .catch(() => []);
  await source.kv.put({ key: KEY, lease: id });
  await importUntil("caught-up");
  await restartTarget();
  for (const call of [put(targets.get("one"), "a", "b"), range(targets.get("one"), "a")].map(statusOfCall))
    expect(await call).toMatch(/^14 lattice: the cluster is importing/);
  const url = `http://${addressOf(targets).endpoints[0]}`;
  expect([(await fetch(`${url}/livez`)).status, (await fetch(`${url}/readyz`)).status]).toEqual([200, 503]);
  expect((await fetch(`${url}/v3/kv/range`, { method: "POST", body: '{"key":"YQ=="}' })).status).toBe(503);
  await importEtcd(optionsOf({ switches: true }));
  expect(kinds()).not.toContain("copied");
  const target = await clientOf(targets);
  expect((await target.kv.range({ key: KEY, revision: 2n })).kvs).toMatchObject([{ lease: id }]);
  await targets.clock.hurry(until(async () => (await target.kv.range({ key: KEY })).count === 0n));
  await source.close();
  await renewing;
});

it("the copy starts again if the source has compacted what is missing", async () => {
  await source.kv.put({ key: KEY });
  await importUntil("caught-up");
  await source.kv.deleteRange({ key: KEY });
  await fillKeys(source);
  await importEtcd(optionsOf({ switches: true }));
  expect(events[0]).toEqual({ kind: "warning", text: expect.stringContaining("so the copy starts again") });
  expect(await pictureOf(await clientOf(targets))).toEqual(await pictureOf(source));
});

it("a revision of several steps survives the loss of the cluster", async () => {
  const importing = importEtcd(optionsOf()).catch(() => {});
  await until(() => kinds().includes("caught-up"));
  for (let at = 0; at < 150; at++) await source.kv.put({ key: Buffer.from(String(at).padEnd(4_000)) });
  await source.kv.deleteRange(ALL_KEYS);
  await restartTarget();
  await importEtcd(optionsOf({ switches: true }));
  await importing;
  expect(await pictureOf(await clientOf(targets))).toEqual(await pictureOf(source));
});

it("an interrupted switch lets the source write again, and an abort empties the cluster", async () => {
  await source.kv.put({ key: KEY });
  await importUntil("fenced", { switches: true });
  await source.kv.put({ key: KEY });
  await leaveFence();
  await abortImport(optionsOf());
  await source.kv.put({ key: KEY });
  const { kv } = await clientOf(targets);
  expect(await kv.range(ALL_KEYS)).toMatchObject({ count: 0n, header: { revision: 1n } });
  await kv.put({ key: KEY });
  await expect(importEtcd(optionsOf())).rejects.toThrow("import into a new cluster");
  await expect(abortImport(optionsOf())).rejects.toThrow("nothing to abort");
});

it("an import names the key that exceeds the quota, and continues with a larger one", async () => {
  await restartTarget({ quotaBytes: 1 << 20 });
  await source.kv.put({ key: KEY, value: Buffer.alloc(1 << 20) });
  await expect(importEtcd(optionsOf())).rejects.toThrow('no room for the key "key" of revision 2');
  await restartTarget();
  expect(await importEtcd(optionsOf({ switches: true }))).toEqual({ revision: 2 });
  for (const alarm of (await source.maintenance.alarm({})).alarms)
    await source.maintenance.alarm({ ...alarm, action: etcdserverpb.AlarmRequest_AlarmAction.DEACTIVATE });
  await source.kv.put({ key: KEY });
  await expect(importEtcd(optionsOf())).rejects.toThrow("etcd has taken writes since");
});

it("a cluster with users needs an administrator, and keeps them if the source has none", async () => {
  await fillUsers(await clientOf(targets));
  const as = (user: typeof ROOT): ImportOptions =>
    optionsOf({ target: { ...addressOf(targets), user }, switches: true });
  await expect(importEtcd(as(READER))).rejects.toThrow("permission denied");
  await importEtcd(as(ROOT));
  expect(await statusOfCall(put(targets.get("one"), "a", "b"))).toContain("user name is empty");
});

it("members apply a step once, and refuse one that does not fit", async () => {
  await importUntil("caught-up");
  const client = await clientOf(targets);
  const state = (await client.call(Import.methods[0]!, {})) as ImportState;
  const send = (action: ImportStep["action"], more = {}): Promise<object> =>
    client.call(Import.methods[1]!, { run: state.run, seq: state.seq + 1, action, ...more });
  const putAt = (main: number, key: Uint8Array = KEY): ImportStep["action"] => {
    const fields = { key, createRevision: 2n, modRevision: BigInt(main), version: 1n };
    const keyValue = mvccpb.KeyValue.toBinary(mvccpb.KeyValue.create(fields));
    return {
      oneofKind: "changes",
      changes: { changes: [{ main, sub: 0, isDelete: false, keyValue }], endsRevision: true },
    };
  };
  const unfit: ImportStep["action"][] = [
    putAt(3),
    putAt(2, new Uint8Array()),
    putAt(2, Buffer.alloc(5_000)),
    { oneofKind: "compact", compact: 2 },
    { oneofKind: "copied", copied: 9 },
    { oneofKind: "finish", finish: { revision: 2 } },
    { oneofKind: "stage", stage: { rows: [{ kind: 2, key: KEY, value: Uint8Array.of(255) }] } },
    { oneofKind: undefined },
  ];
  for (const action of unfit) await expect(send(action)).rejects.toThrow("does not fit");
  await expect(send(putAt(2), { run: 2n })).rejects.toThrow("taken over");
  expect(await send(putAt(2))).toEqual(await send(putAt(2)));
  await expect(importEtcd(optionsOf())).rejects.toThrow("etcd has gone back to revision 1");
  await source.kv.put({ key: KEY, value: Buffer.from("other") });
  await expect(importEtcd(optionsOf({ switches: true }))).rejects.toThrow(
    "the hashes of etcd and the cluster differ",
  );
});

it("if the cluster is new or down, a warning says how to let the source write again", async () => {
  await expect(abortImport(optionsOf())).rejects.toThrow("nothing to abort");
  expect(warnings()).toEqual([]);
  await leaveFence();
  await expect(abortImport(optionsOf())).rejects.toThrow("nothing to abort");
  const options = optionsOf({ target: { ...addressOf(targets), timeoutMs: 100 } });
  await targets.stop("one");
  for (const run of [abortImport, importEtcd]) await expect(run(options)).rejects.toThrow(LatticeError);
  const advice: unknown = expect.stringMatching(/^etcd still refuses writes.*"etcdctl alarm disarm"/);
  expect(warnings()).toEqual([advice, advice, advice]);
  await expect(source.kv.put({ key: KEY })).rejects.toThrow("corrupt cluster");
});

it("a switch that is repeated warns if the source accepts writes again", async () => {
  await importEtcd(optionsOf({ switches: true }));
  await importEtcd(optionsOf({ switches: true }));
  expect(warnings()).toEqual([]);
  for (const alarm of (await source.maintenance.alarm({})).alarms)
    await source.maintenance.alarm({ ...alarm, action: etcdserverpb.AlarmRequest_AlarmAction.DEACTIVATE });
  await importEtcd(optionsOf({ switches: true }));
  expect(warnings()).toEqual([expect.stringContaining("etcd accepts writes again")]);
});

/** Adds a role at the source just before the importer sends its first step of this kind. */
function addRoleBefore(kind: ImportStep["action"]["oneofKind"]): void {
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its own `this`.
  const { step } = ImportTarget.prototype;
  const spy = vi.spyOn(ImportTarget.prototype, "step");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(async function (this: ImportTarget, action) {
    if (action.oneofKind === kind) {
      spy.mockRestore();
      await source.auth.roleAdd({ name: "late" });
    }
    await step.call(this, action);
  });
}

it("a switch starts again if roles change after they were copied", async () => {
  await source.auth.roleAdd({ name: "early" });
  addRoleBefore("stage");
  await importEtcd(optionsOf({ switches: true }));
  expect((await (await clientOf(targets)).auth.roleList({})).roles).toEqual(["early", "late"]);
});

it("a switch warns if roles change during its last step", async () => {
  addRoleBefore("finish");
  await importEtcd(optionsOf({ switches: true }));
  expect(warnings()).toEqual([expect.stringContaining("repeat that change in the cluster")]);
});
