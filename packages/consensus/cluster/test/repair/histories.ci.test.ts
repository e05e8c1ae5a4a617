/** Members whose directories were restored from old copies, or lost. */
import { cpSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { etcdserverpb } from "@lattice/etcd-proto";
import { MemoryTimelineFile } from "@lattice/raft-node/testing";
import { expect, test } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import {
  askCluster,
  askMaintenance,
  put,
  statusOfCall,
  valueOf,
} from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { stateFiles } from "../../src/machine/state-directory.ts";

/** Resolves when one member has saved that many incarnations of another. */
async function untilKnown(cluster: LocalCluster, [by, of]: [string, string], count: number): Promise<void> {
  const path = join(cluster.directoryOf(by), "log", "timelines");
  const { id } = cluster.get(of).member;
  const read = () => Object.assign(new MemoryTimelineFile(), { bytes: readFileSync(path) });
  await cluster.clock.hurry(until(() => read().incarnationCount(id) === count));
}

/** Stops m2, copies its directory and starts it again. Returns a function that puts the copy back. */
async function copyM2(cluster: LocalCluster): Promise<() => void> {
  const directory = cluster.directoryOf("m2");
  const copy = join(cluster.directory, "copy");
  await untilKnown(cluster, ["m2", "m2"], 1);
  await cluster.stop("m2");
  cpSync(directory, copy, { recursive: true });
  await cluster.start("m2");
  await put(await cluster.leader(), "k", "after the copy");
  return () => {
    rmSync(directory, { recursive: true });
    cpSync(copy, directory, { recursive: true });
  };
}

async function stopAll(cluster: LocalCluster): Promise<void> {
  await Promise.all(cluster.all.map(({ name }) => cluster.stop(name)));
}

async function alarmsOf(seat: TestMember): Promise<etcdserverpb.AlarmMember[]> {
  return (await askMaintenance<etcdserverpb.AlarmResponse>(seat, "Alarm")).alarms;
}

/** Lets m2 and m3 go on alone until their logs no longer reach back to m1, then starts m1. Returns its id. */
async function expectM1ToStop(cluster: LocalCluster): Promise<bigint> {
  await Promise.all(["m2", "m3"].map((name) => cluster.start(name, { snapshotCount: 5, tailCount: 2 })));
  const leader = await cluster.leader();
  for (let at = 0; at < 40; at++) await put(leader, "k", "other");
  const { member } = await cluster.start("m1");
  const { error } = await cluster.clock.hurry(member.ended);
  expect(error).toMatchObject({
    code: "failed-precondition",
    message: expect.stringMatching(
      /^this member has another history .* at revision \d+, .* --force-new-cluster, .* member remove/,
    ),
  });
  expect(cluster.log.filter((line) => line.includes("to keep the data of"))).toEqual([
    `m1 error ${error!.message}`,
  ]);
  expect(readdirSync(cluster.directoryOf("m1")).filter((name) => name.startsWith("damaged"))).toEqual([]);
  const alarm = { memberID: BigInt(member.id), alarm: etcdserverpb.AlarmType.CORRUPT };
  await until(async () => expect(await alarmsOf(leader)).toEqual([alarm]));
  expect(await statusOfCall(put(leader, "k", "more"))).toMatch(/corrupt cluster/);
  return alarm.memberID;
}

async function expectM1ToKeep(cluster: LocalCluster, value: string): Promise<void> {
  await stopAll(cluster);
  await cluster.start("m1", { forcesNewCluster: true });
  expect(await valueOf(await cluster.leader(), "k")).toBe(value);
}

/** All members found the cluster again with empty directories. Only the disk of m1 comes back. */
async function loseTwoDisks(cluster: LocalCluster): Promise<void> {
  await put(cluster.get("m1"), "k", "acknowledged");
  for (const name of ["m2", "m3"]) await untilKnown(cluster, ["m1", name], 1);
  await stopAll(cluster);
  for (const name of ["m2", "m3"]) rmSync(cluster.directoryOf(name), { recursive: true });
  await cluster.found(["m1", "m2", "m3"], (name) =>
    name === "m1" ? { dataDirectory: cluster.directoryOf("empty") } : {},
  );
}

test("a member that is restored from an old copy elects nobody, and is replaced", async () => {
  await using cluster = await LocalCluster.start(3);
  const restore = await copyM2(cluster);
  const { id } = cluster.get("m2").member;
  await untilKnown(cluster, ["m3", "m2"], 2);
  await cluster.stop("m3");
  await put(cluster.get("m1"), "k", "acknowledged");
  await stopAll(cluster);
  restore();
  await cluster.start("m3");
  const { member } = await cluster.start("m2");
  await until(() =>
    cluster.log.some((line) => /^m2 error the log went backwards.*asking the cluster/.test(line)),
  );
  await cluster.start("m1");
  await cluster.clock.hurry(until(() => member.id !== id));
  await cluster.leader();
  for (const seat of cluster.all)
    expect(await until(async () => (await valueOf(seat, "k")) ?? "")).toBe("acknowledged");
  expect(await alarmsOf(cluster.get("m1"))).toEqual([]);
});

test("if a restored member has gone on with one that could not know, the third stops and keeps its data", async () => {
  await using cluster = await LocalCluster.start(3);
  await cluster.stop("m3");
  const restore = await copyM2(cluster);
  await untilKnown(cluster, ["m1", "m2"], 2);
  await put(cluster.get("m1"), "k", "acknowledged");
  await stopAll(cluster);
  restore();
  await expectM1ToStop(cluster);
  await expectM1ToKeep(cluster, "acknowledged");
});

test("removing the member with the other history ends the alarm", async () => {
  await using cluster = await LocalCluster.start(3);
  await loseTwoDisks(cluster);
  const id = await expectM1ToStop(cluster);
  const leader = await cluster.leader();
  await askCluster(leader, "MemberRemove", { id });
  await until(async () => expect(await alarmsOf(leader)).toEqual([]));
  await put(leader, "k", "more");
});

test("a flipped bit in the timelines is logged, and the member stays", async () => {
  await using cluster = await LocalCluster.start(2);
  const { id } = cluster.get("m2").member;
  await untilKnown(cluster, ["m1", "m2"], 1);
  await cluster.stop("m2");
  const path = join(cluster.directoryOf("m2"), "log", "timelines");
  const bytes = readFileSync(path);
  bytes[10]! ^= 1;
  writeFileSync(path, bytes);
  const back = await cluster.start("m2");
  await put(await cluster.leader(), "k", "v");
  expect(back.member.id).toBe(id);
  expect(cluster.log.filter((line) => /damaged| error /.test(line))).toEqual([
    `m2 warn ${path} is damaged, and is repaired from its second copy: check the disk of this machine`,
  ]);
});

test("a survivor with a damaged state takes none from two emptied members, which raise the alarm", async () => {
  await using cluster = await LocalCluster.start(3, { snapshotCount: 5, tailCount: 2 });
  for (let at = 0; at < 20; at++) await put(cluster.get("m1"), "k", "earlier");
  const memberID = BigInt(cluster.get("m1").member.id);
  await loseTwoDisks(cluster);
  const [state] = stateFiles(join(cluster.directoryOf("m1"), "state"));
  truncateSync(state!, 9000);
  const { ino } = statSync(state!);
  await Promise.all(["m2", "m3"].map((name) => cluster.start(name)));
  const leader = await cluster.leader();
  for (let at = 0; at < 50; at++) await put(leader, "k", "other");
  await expect(cluster.clock.hurry(cluster.start("m1"))).rejects.toThrow(
    /no member could repair it \(member \w+ has another history; .*nothing was changed$/,
  );
  expect(statSync(state!).ino).toBe(ino);
  expect(await alarmsOf(leader)).toEqual([{ memberID, alarm: etcdserverpb.AlarmType.CORRUPT }]);
});

test("a restored member that waits to be replaced can be forced, and then stays", async () => {
  await using cluster = await LocalCluster.start(3);
  await put(cluster.get("m1"), "k", "in the copy");
  await cluster.leader();
  const restore = await copyM2(cluster);
  const { id } = cluster.get("m2").member;
  await untilKnown(cluster, ["m3", "m2"], 2);
  await stopAll(cluster);
  restore();
  for (const name of ["m3", "m2"]) await cluster.start(name);
  await until(() => cluster.log.some((line) => line.includes("asking the cluster to replace")));
  await stopAll(cluster);
  for (const options of [{ forcesNewCluster: true }, {}]) {
    const { member } = await cluster.start("m2", options);
    expect([member.id, await valueOf(await cluster.leader(), "k")]).toEqual([id, "in the copy"]);
    await cluster.stop("m2");
  }
});
