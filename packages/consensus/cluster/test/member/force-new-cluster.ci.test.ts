import { existsSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import type { etcdserverpb } from "@lattice/etcd-proto";
import { EntryKind, logIndex, memberId, membershipOf } from "@lattice/raft";
import { openRaftLog } from "@lattice/raft-log";
import { expect, test } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster, put, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { stateFiles } from "../../src/machine/state-directory.ts";
import { readMemberFile } from "../../src/member/start/member-file.ts";
import { loadOrRecoverIdentity } from "../../src/recovery/force-new-cluster.ts";
import { readRecovery, writeRecovery } from "../../src/recovery/recovery-file.ts";

const FORCE = { forcesNewCluster: true };

async function namesAt(seat: TestMember): Promise<string[]> {
  const { members } = await askCluster<etcdserverpb.MemberListResponse>(seat, "MemberList");
  return members.map(({ name }) => name).toSorted();
}

/** Returns a member's value when it has a leader. */
async function read(cluster: LocalCluster, seat: TestMember): Promise<string | undefined> {
  await cluster.leader();
  return valueOf(seat, "k");
}

async function addLearner(cluster: LocalCluster, name: string): Promise<TestMember> {
  const peerURLs = [`http://${await cluster.addressOf(name)}`];
  await askCluster(await cluster.leader(), "MemberAdd", { peerURLs, isLearner: true });
  const seat = await cluster.join(name);
  await seat.member.ready();
  return seat;
}

async function stopAll(cluster: LocalCluster): Promise<void> {
  await Promise.all(cluster.all.map(({ name }) => cluster.stop(name)));
}

test("old members stop for good, even if they are a majority with newer data", async () => {
  await using cluster = await LocalCluster.start(3);
  await put(cluster.get("m1"), "k", "shared");
  const { id, clusterId } = cluster.get("m1").member;
  await cluster.stop("m1");
  await cluster.leader();
  await expect(cluster.start("m1", FORCE)).rejects.toThrow("a majority of the cluster is running");
  for (let at = 0; at < 10; at++) await put(cluster.get("m2"), "k", "newer");
  await stopAll(cluster);

  const forced = await cluster.start("m1", FORCE);
  expect(forced.member).toMatchObject({ id, clusterId });
  expect(await namesAt(forced)).toEqual(["m1"]);
  expect(await read(cluster, forced)).toBe("shared");
  const { term } = forced.member.status();
  await expect(cluster.start("m2", FORCE)).rejects.toThrow("continues the cluster without this one");
  for (const { member } of await Promise.all([cluster.start("m2"), cluster.start("m3")]))
    expect(await member.ended).toMatchObject({
      reason: "removed",
      message: expect.stringContaining("--force-new-cluster"),
    });
  expect(forced.member.status()).toMatchObject({ role: "leader", term });

  await stopAll(cluster);
  await expect(cluster.start("m2")).rejects.toThrow("another member was started with --force-new-cluster");
  // The administrator can still choose the other data.
  expect(await read(cluster, await cluster.start("m2", FORCE))).toBe("newer");
});

test("a flag that is left on keeps new members, and a learner can be forced", async () => {
  await using cluster = await LocalCluster.start(1);
  await put(cluster.get("m1"), "k", "v");
  await cluster.stop("m1");
  await cluster.start("m1", FORCE);
  await addLearner(cluster, "m2");
  await cluster.leader();
  await stopAll(cluster);
  for (const options of [FORCE, {}]) {
    const seat = await cluster.start("m1", options);
    await read(cluster, seat);
    expect(await namesAt(seat)).toEqual(["m1", "m2"]);
    await cluster.stop("m1");
  }
  expect(cluster.log.filter((line) => line.includes("is ignored: remove it"))).toHaveLength(1);
  expect(await namesAt(await cluster.start("m1", FORCE))).toEqual(["m1"]);
  await cluster.stop("m1");
  expect(await read(cluster, await cluster.start("m2", FORCE))).toBe("v");
});

test("the next start finishes an interrupted recovery, even if the log ends with the member's removal", async () => {
  await using cluster = await LocalCluster.start(2);
  await put(cluster.get("m1"), "k", "v");
  const other = cluster.get("m2").member.id;
  await stopAll(cluster);
  const directory = cluster.directoryOf("m1");
  {
    await using log = await openRaftLog({ directory: join(directory, "log") });
    const { index, term } = log.persisted.entries.at(-1)!;
    const removal = {
      kind: EntryKind.MEMBERSHIP,
      data: new Uint8Array(),
      membership: membershipOf([other, memberId(7)]),
    };
    await log.write({ entries: [{ ...removal, index: logIndex(index + 1), term }] });
  }
  // A crash can come before or after the write to the log.
  for (const _ of ["before", "after"]) {
    writeRecovery(directory, { stage: "begun", former: [] });
    const seat = await cluster.start("m1");
    expect(await read(cluster, seat)).toBe("v");
    expect(await namesAt(seat)).toEqual(["m1"]);
    expect(readRecovery(directory)).toEqual({ stage: "over", former: expect.arrayContaining([other, 7]) });
    await cluster.stop("m1");
  }
});

test("an interrupted recovery rebuilds a damaged state, and then knows no former member to ask", async () => {
  await using cluster = await LocalCluster.start(2);
  await put(cluster.get("m1"), "k", "v");
  await stopAll(cluster);
  const directory = cluster.directoryOf("m1");
  writeRecovery(directory, { stage: "begun", former: [] });
  truncateSync(stateFiles(join(directory, "state"))[0]!, 9000);
  await expect(cluster.start("m1", FORCE)).rejects.toThrow("start once without the flag");
  // This is all that has happened if the member crashes right after the recovery.
  await loadOrRecoverIdentity(cluster.options("m1"));
  expect(readMemberFile(directory)!.known.rows.map(({ name }) => name)).toEqual(["m1"]);
  expect(await read(cluster, await cluster.start("m1"))).toBe("v");
});

test("a member whose state is damaged or missing is refused, and can still be repaired by the others", async () => {
  await using cluster = await LocalCluster.start(3, { snapshotCount: 5, tailCount: 2 });
  for (let at = 0; at <= 20; at++) await put(cluster.get("m1"), "k", String(at));
  await stopAll(cluster);
  const [state] = stateFiles(join(cluster.directoryOf("m1"), "state"));
  for (const harm of [() => truncateSync(state!, 9000), () => rmSync(state!)]) {
    harm();
    await expect(cluster.start("m1", FORCE)).rejects.toThrow(/is refused, .*use another member/);
    expect(readRecovery(cluster.directoryOf("m1"))).toBeUndefined();
  }
  await Promise.all([cluster.start("m2"), cluster.start("m3")]);
  const back = await cluster.start("m1");
  expect(await read(cluster, back)).toBe("20");
  expect(await namesAt(back)).toEqual(["m1", "m2", "m3"]);
});

test("an empty directory is not taken for a survivor", async () => {
  await using cluster = new LocalCluster();
  await expect(cluster.start("m1", FORCE)).rejects.toThrow("holds no member");
  expect(existsSync(cluster.directoryOf("m1"))).toBe(false);
});
