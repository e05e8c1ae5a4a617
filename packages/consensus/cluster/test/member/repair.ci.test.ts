import { readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { etcdserverpb } from "@lattice/etcd-proto";
import { openRaftLog } from "@lattice/raft-log";
import { openLmdbStorage } from "@lattice/storage";
import { expect, onTestFinished, test } from "vitest";
import {
  LocalCluster,
  type Overrides,
  type TestMember,
} from "../../../../../test/harness/clusters/local-cluster.ts";
import {
  askMaintenance,
  collect,
  put,
  statusOfCall,
  valueOf,
} from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { USER_TABLE } from "../../src/auth/auth-rows.ts";
import { STATE_TABLES } from "../../src/machine/etcd-machine.ts";
import { stateFiles } from "../../src/machine/state-directory.ts";
import { openMachine } from "../../src/member/start/open-machine.ts";
import type { ClusterMemberOptions } from "../../src/member/options.ts";

const SHORT_LOG = { snapshotCount: 5, tailCount: 2 };
const SECRET = "a value that nobody may see changed";

/** Writes until the logs no longer begin at the start, so that they cannot rebuild a state. */
async function filled(count: number, overrides: Overrides = {}): Promise<LocalCluster> {
  const cluster = await LocalCluster.start(count, { ...SHORT_LOG, ...overrides });
  const leader = await cluster.leader();
  await put(leader, "secret", SECRET);
  for (let at = 0; at < 20; at++) await put(leader, "k", String(at));
  for (const seat of cluster.all) await expectWell(seat);
  return cluster;
}

async function expectWell(seat: TestMember): Promise<void> {
  expect(await until(async () => (await valueOf(seat, "secret")) ?? "missing")).toBe(SECRET);
}

function stateFile(cluster: LocalCluster, name: string): string {
  return stateFiles(join(cluster.directoryOf(name), "state"))[0]!;
}

/** Changes the file in place, also in pages that are no longer used. */
function flipSecret(path: string): void {
  const bytes = readFileSync(path);
  expect(bytes.includes(SECRET)).toBe(true);
  for (let at; (at = bytes.indexOf(SECRET)) >= 0;) bytes[at + 2]! ^= 1;
  writeFileSync(path, bytes, { flag: "r+" });
}

/** Adds a row with right checksums, as damage under an older release would. */
async function falsify(cluster: LocalCluster, name: string): Promise<void> {
  const path = stateFile(cluster, name);
  await using storage = openLmdbStorage({ path, tables: STATE_TABLES, durability: "checkpoint" });
  storage.transaction((table) => table(USER_TABLE).put(Buffer.from(name), new Uint8Array()));
  await storage.checkpoint();
}

/** Changes the secret in the log, and keeps the ids of all entries. */
async function falsifyLog(cluster: LocalCluster, name: string): Promise<void> {
  await using log = await openRaftLog({ directory: join(cluster.directoryOf(name), "log") });
  const entries = log.persisted.entries.map((entry) => {
    const text = Buffer.from(entry.data).toString("latin1");
    return { ...entry, data: Buffer.from(text.replace(SECRET, SECRET.toUpperCase()), "latin1") };
  });
  await log.write({ entries });
}

async function page(port: number, path: string): Promise<string> {
  const answer = await fetch(`http://127.0.0.1:${port}${path}`);
  return `${answer.status} ${await answer.text()}`;
}

function untilMetric({ member }: TestMember, line: RegExp): Promise<unknown> {
  return until(async () => line.test(await page(member.ports.client, "/metrics")));
}

test("a member whose state is changed, cut off or missing returns with its id and the right data", async () => {
  await using cluster = await filled(3);
  const { name, member } = await cluster.leader();
  const inodes: number[] = [];
  for (const harm of [flipSecret, (path: string) => truncateSync(path, 9000), rmSync]) {
    await cluster.stop(name);
    inodes.push(statSync(stateFile(cluster, name)).ino);
    harm(stateFile(cluster, name));
    const back = await cluster.start(name);
    expect(await valueOf(back, "secret", { serializable: true })).toBe(SECRET);
    expect(back.member.id).toBe(member.id);
    await untilMetric(back, /^lattice_state_repairs_total 1$/m);
    await cluster.leader();
    for (let at = 0; at < 10; at++) await put(back, "k", "more");
  }
  const kept = (part: string) => statSync(stateFiles(join(cluster.directoryOf(name), part))[0]!).ino;
  expect(["damaged-state", "damaged-state-2"].map(kept)).toEqual(inodes.slice(0, 2));
});

test("a received state is taken over without a pause for a check, and its damage is still never read", async () => {
  await using cluster = await filled(1);
  await cluster.stop("m1");
  const dataDirectory = cluster.directoryOf("m1");
  const machine = openMachine({ dataDirectory } as ClusterMemberOptions);
  onTestFinished(() => machine.close());
  {
    await using view = machine.view();
    await machine.stage(view.id, view.pieces());
  }
  flipSecret(join(dataDirectory, "state", "2.staged", "state.db"));
  await machine.adopt();
  expect(() => [...machine.keys.changes()]).toThrow("does not match its checksum");
});

test("a member that meets damage while it runs sends clients away until it is repaired", async () => {
  // The member keeps a port that the system chose.
  await using cluster = await filled(3, { client: { host: "127.0.0.1", port: 0 } });
  const seat = cluster.get("m1");
  const port = seat.member.ports.client;
  await cluster.stop("m2");
  await cluster.stop("m3");
  await askMaintenance(seat, "Defragment");
  flipSecret(stateFile(cluster, "m1"));
  const snapshot = () => collect(seat, "/etcdserverpb.Maintenance/Snapshot", new Uint8Array());
  expect(await statusOfCall(snapshot())).toMatch(/^14 /);
  await until(async () => (await page(port, "/readyz")).includes("data_corruption failed"));
  expect(await page(port, "/health")).toMatch(/^503 /);
  expect(await page(port, "/livez")).toMatch(/^200 /);
  await until(async () =>
    /^14 .*repairing/.test(await statusOfCall(valueOf(seat, "secret", { serializable: true }))),
  );
  await cluster.start("m2");
  await expectWell(seat);
  await untilMetric(seat, /^lattice_state_damages_total 1$/m);
});

test("a member finds damage that nobody reads", async () => {
  await using cluster = await filled(2);
  await cluster.stop("m1");
  const seat = await cluster.start("m1", { stateChecks: { everyMs: 100 } });
  flipSecret(stateFile(cluster, "m1"));
  await untilMetric(seat, /^lattice_state_repairs_total 1$/m);
  await expectWell(seat);
});

test("a single member keeps its damaged state and says what to do", async () => {
  await using cluster = await filled(1);
  await cluster.stop("m1");
  const path = stateFile(cluster, "m1");
  flipSecret(path);
  const damaged = readFileSync(path);
  await expect(cluster.start("m1")).rejects.toMatchObject({
    code: "corrupt",
    message: expect.stringMatching(/there is no other member.*snapshot restore.*nothing was changed$/),
  });
  expect(readFileSync(path).equals(damaged)).toBe(true);
});

test("a single member whose log is complete rebuilds its state", async () => {
  await using cluster = await LocalCluster.start(1);
  await put(cluster.get("m1"), "secret", SECRET);
  await cluster.stop("m1");
  flipSecret(stateFile(cluster, "m1"));
  const back = await cluster.start("m1");
  await expectWell(back);
  await untilMetric(back, /^lattice_state_repairs_total 1$/m);
});

test("a state that is wrong despite its checksums is outvoted and repaired", async () => {
  await using cluster = await filled(3);
  await cluster.stop("m1");
  await falsify(cluster, "m1");
  await cluster.leader();
  const back = await cluster.start("m1", { stateChecks: { isBeforeServing: true } });
  await untilMetric(back, /^lattice_state_repairs_total 1$/m);
  await untilMetric(back, /^lattice_state_comparisons_total\{verdict="agreed"\} [1-9]/m);
  expect(cluster.log.filter((line) => line.includes(" error "))).toEqual([
    expect.stringMatching(/^m1 error the state differs from that of the majority/),
  ]);
});

test("a member whose own log gives another state raises the alarm after one repair, and starts only by force", async () => {
  await using cluster = await LocalCluster.start(3);
  await put(cluster.get("m1"), "secret", SECRET);
  await cluster.leader();
  const { id } = cluster.get("m1").member;
  await cluster.stop("m1");
  await falsify(cluster, "m1");
  await falsifyLog(cluster, "m1");
  const leader = await cluster.leader();
  const { error } = await cluster.clock.hurry((await cluster.start("m1")).member.ended);
  expect(error?.message).toMatch(/^this member's log gives another state .* nothing was deleted: to keep/);
  await expect(cluster.start("m1")).rejects.toThrow(/^this member has stopped .* --force-new-cluster, /);
  expect(cluster.log.filter((line) => line.includes("tries to repair itself"))).toHaveLength(1);
  const { alarms } = await askMaintenance<etcdserverpb.AlarmResponse>(leader, "Alarm");
  expect(alarms).toEqual([{ memberID: BigInt(id), alarm: etcdserverpb.AlarmType.CORRUPT }]);
  for (const name of ["m2", "m3"]) await cluster.stop(name);
  await cluster.start("m1", { forcesNewCluster: true });
  const forced = await cluster.leader();
  expect(await valueOf(forced, "secret")).toBe(SECRET.toUpperCase());
  const action = etcdserverpb.AlarmRequest_AlarmAction.DEACTIVATE;
  await askMaintenance(forced, "Alarm", { action, ...alarms[0] });
  await put(forced, "k", "more");
});

test("without a majority for any hash, the alarm is raised and nobody is repaired", async () => {
  await using cluster = await filled(2);
  await cluster.stop("m1");
  await falsify(cluster, "m1");
  const back = await cluster.start("m1");
  await until(async () => {
    const { alarms } = await askMaintenance<etcdserverpb.AlarmResponse>(back, "Alarm");
    return alarms.some(({ alarm }) => alarm === etcdserverpb.AlarmType.CORRUPT);
  });
  expect(cluster.log.some((line) => /none has a majority.*delete "state"/.test(line))).toBe(true);
  await untilMetric(back, /^lattice_state_damages_total 0$/m);
});
