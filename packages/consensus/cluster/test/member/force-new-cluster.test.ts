import { existsSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import type { etcdserverpb } from "@lattice/etcd-proto";
import { EntryKind, logIndex, memberId, membershipOf } from "@lattice/raft";
import { openRaftLog } from "@lattice/raft-log";
import { expect, test } from "vitest";
import { stateFiles } from "../../src/machine/state-directory.ts";
import { readMemberFile } from "../../src/member/start/member-file.ts";
import { loadOrRecoverIdentity } from "../../src/recovery/force-new-cluster.ts";
import { readRecovery, writeRecovery } from "../../src/recovery/recovery-file.ts";
import { askCluster, damageLog, Members, putAtLast, until, valueOf, type RunningSeat } from "./members.ts";

const FORCE = { forcesNewCluster: true };

async function namesAt(seat: RunningSeat): Promise<string[]> {
  const { members } = await askCluster<etcdserverpb.MemberListResponse>(seat, "MemberList");
  return members.map(({ name }) => name).toSorted();
}

/** Returns a member's value when it has a leader. */
function read(seat: RunningSeat, key: string): Promise<string> {
  return until(() => valueOf(seat, key).catch(() => undefined));
}

async function addLearner(members: Members, name: string): Promise<RunningSeat> {
  const peerURLs = [`http://${await members.addressOf(name)}`];
  await askCluster(await members.leader(), "MemberAdd", { peerURLs, isLearner: true });
  const seat = await members.start(name, { join: [await members.addressOf("m1")] });
  await seat.member.ready();
  return seat;
}

async function stopAll(members: Members): Promise<void> {
  await Promise.all(members.all.map(({ name }) => members.stop(name)));
}

test("old members stop for good, even if they are a majority with newer data", async () => {
  await using members = await Members.start(3);
  await putAtLast(members.get("m1"), "k", "shared");
  const { id, clusterId } = members.get("m1").member;
  await members.stop("m1");
  await expect(members.start("m1", FORCE)).rejects.toThrow("a majority of the cluster is running");
  for (let at = 0; at < 10; at++) await putAtLast(members.get("m2"), "k", "newer");
  await stopAll(members);

  const forced = await members.start("m1", FORCE);
  expect(forced.member).toMatchObject({ id, clusterId });
  expect(await namesAt(forced)).toEqual(["m1"]);
  expect(await read(forced, "k")).toBe("shared");
  const { term } = forced.member.status();
  await expect(members.start("m2", FORCE)).rejects.toThrow("continues the cluster without this one");
  for (const { member } of await Promise.all([members.start("m2"), members.start("m3")]))
    expect(await member.ended).toMatchObject({
      reason: "removed",
      message: expect.stringContaining("--force-new-cluster"),
    });
  expect(forced.member.status()).toMatchObject({ role: "leader", term });

  await stopAll(members);
  await expect(members.start("m2")).rejects.toThrow("another member was started with --force-new-cluster");
  // The administrator can still choose the other data.
  expect(await read(await members.start("m2", FORCE), "k")).toBe("newer");
});

test("a flag that is left on keeps new members, and a learner can be forced", async () => {
  await using members = await Members.start(1);
  await putAtLast(members.get("m1"), "k", "v");
  await members.stop("m1");
  await members.start("m1", FORCE);
  await addLearner(members, "m2");
  await until(async () => (await namesAt(members.get("m1"))).includes("m2"));
  await stopAll(members);
  for (const options of [FORCE, {}]) {
    const seat = await members.start("m1", options);
    await read(seat, "k");
    expect(await namesAt(seat)).toEqual(["m1", "m2"]);
    await members.stop("m1");
  }
  expect(members.log.filter((line) => line.includes("is ignored: remove it"))).toHaveLength(1);
  expect(await namesAt(await members.start("m1", FORCE))).toEqual(["m1"]);
  await members.stop("m1");
  expect(await read(await members.start("m2", FORCE), "k")).toBe("v");
});

test("the next start finishes an interrupted recovery, even if the log ends with the member's removal", async () => {
  await using members = await Members.start(2);
  await putAtLast(members.get("m1"), "k", "v");
  const other = members.get("m2").member.id;
  await stopAll(members);
  const directory = members.directoryOf("m1");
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
    const seat = await members.start("m1");
    expect(await read(seat, "k")).toBe("v");
    expect(await namesAt(seat)).toEqual(["m1"]);
    expect(readRecovery(directory)).toEqual({ stage: "over", former: expect.arrayContaining([other, 7]) });
    await members.stop("m1");
  }
});

test("an interrupted recovery rebuilds a damaged state, and then knows no former member to ask", async () => {
  await using members = await Members.start(2);
  await putAtLast(members.get("m1"), "k", "v");
  await stopAll(members);
  const directory = members.directoryOf("m1");
  writeRecovery(directory, { stage: "begun", former: [] });
  truncateSync(stateFiles(join(directory, "state"))[0]!, 9000);
  await expect(members.start("m1", FORCE)).rejects.toThrow("start once without the flag");
  // This is all that has happened if the member crashes right after the recovery.
  await loadOrRecoverIdentity(members.options("m1"));
  expect(readMemberFile(directory)!.known.rows.map(({ name }) => name)).toEqual(["m1"]);
  expect(await read(await members.start("m1"), "k")).toBe("v");
});

test("after an interrupted recovery, the others can still replace a member with a damaged log", async () => {
  await using members = await Members.start(3);
  await putAtLast(members.get("m1"), "k", "v");
  const [id, ...former] = ["m1", "m2", "m3"].map((name) => members.get(name).member.id);
  await members.stop("m1");
  const directory = members.directoryOf("m1");
  writeRecovery(directory, { stage: "begun", former });
  damageLog(directory);
  await expect(members.start("m1", FORCE)).rejects.toThrow(/\.raft is damaged: start once without the flag/);
  const back = await members.start("m1");
  expect(back.member.id).not.toBe(id);
  expect(readRecovery(directory)).toBeUndefined();
  expect(await read(back, "k")).toBe("v");
});

test("a member whose state is damaged or missing is refused, and can still be repaired by the others", async () => {
  await using members = await Members.start(3, { snapshotCount: 5, tailCount: 2 });
  for (let at = 0; at <= 20; at++) await putAtLast(members.get("m1"), "k", String(at));
  await stopAll(members);
  const [state] = stateFiles(join(members.directoryOf("m1"), "state"));
  for (const harm of [() => truncateSync(state!, 9000), () => rmSync(state!)]) {
    harm();
    await expect(members.start("m1", FORCE)).rejects.toThrow(/is refused, .*use another member/);
    expect(readRecovery(members.directoryOf("m1"))).toBeUndefined();
  }
  await Promise.all([members.start("m2"), members.start("m3")]);
  const back = await members.start("m1");
  expect(await read(back, "k")).toBe("20");
  expect(await namesAt(back)).toEqual(["m1", "m2", "m3"]);
});

test("an empty directory is not taken for a survivor", async () => {
  await using members = new Members();
  await expect(members.start("m1", FORCE)).rejects.toThrow("holds no member");
  expect(existsSync(members.directoryOf("m1"))).toBe(false);
});
