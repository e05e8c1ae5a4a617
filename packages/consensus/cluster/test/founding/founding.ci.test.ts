/** Initial members with empty directories, which may be new or lost. */
import { rmSync } from "node:fs";
import { NOBODY } from "@lattice/raft";
import { expect, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster, put, statusOfCall, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { readMemberFile, writeMemberFile } from "../../src/member/start/member-file.ts";
import { ALL, expectKey, startWithKey, stop, untilAdvice } from "../moves/moving.ts";

async function seated(): Promise<LocalCluster> {
  const cluster = new LocalCluster();
  for (const name of ALL) await cluster.seatOf(name);
  return cluster;
}

function wipe(cluster: LocalCluster, ...names: readonly string[]): void {
  for (const name of names) rmSync(cluster.directoryOf(name), { recursive: true });
}

/** Wipes m2 and m3, and starts them while m1 is away. */
async function startWiped(cluster: LocalCluster): Promise<void> {
  await stop(cluster, ALL);
  wipe(cluster, "m2", "m3");
  for (const name of ["m2", "m3"]) await cluster.start(name);
  await untilAdvice(cluster, "m2", 'waits for "m1" (no member answers at');
}

/** Leaves the directories as if m1 had founded the cluster, and crashed before it could tell the others. */
async function interruptFounding(cluster: LocalCluster): Promise<void> {
  for (const name of ALL) {
    await cluster.start(name);
    await cluster.stop(name);
  }
  const files = ALL.map((name) => readMemberFile(cluster.directoryOf(name))!);
  const nonces = files.flatMap(({ standing }) => standing!.nonces);
  writeMemberFile(cluster.directoryOf("m1"), { ...files[0]!, standing: { isFounded: true, nonces } });
}

test("two wiped members found no cluster, and stop when the survivor returns", async () => {
  await using cluster = await startWithKey();
  await startWiped(cluster);
  const wiped = cluster.all;
  const m2 = cluster.get("m2");
  expect(wiped.map(({ member }) => member.status())).toMatchObject([
    { leader: NOBODY, term: 1 },
    { leader: NOBODY, term: 1 },
  ]);
  const pageAt = async (path: string) => (await fetch(`http://${m2.endpoint}${path}`)).status;
  expect([await pageAt("/livez"), await pageAt("/health")]).toEqual([200, 503]);
  const reads = [false, true].map((serializable) => statusOfCall(valueOf(m2, "k", { serializable })));
  for (const status of await cluster.clock.hurry(Promise.all(reads))) expect(status).toContain("no leader");
  expect(cluster.log).toContainEqual(expect.stringMatching(/^m3 info .* waits for "m1" \([^"]*: start each/));

  const survivor = await cluster.start("m1");
  for (const { member } of wiped) {
    const { message } = await cluster.clock.hurry(member.ended);
    expect(message).toMatch(/has run in cluster .* --force-new-cluster; if its disk is only unmounted/);
  }
  expect(await valueOf(survivor, "k", { serializable: true })).toBe("before");
});

test("the survivor can be forced while wiped members wait, and they can then join, but not be forced", async () => {
  await using cluster = await startWithKey();
  await startWiped(cluster);
  await cluster.stop("m3");
  await expect(cluster.start("m3", { forcesNewCluster: true })).rejects.toThrow("none of the cluster's data");
  const waiting = cluster.get("m2").member;
  const survivor = await cluster.start("m1", { forcesNewCluster: true });
  expect((await cluster.clock.hurry(waiting.ended)).message).toContain("it was removed, so run");
  await cluster.leader();
  await askCluster(survivor, "MemberAdd", { peerURLs: [`http://${await cluster.addressOf("m2")}`] });
  expect((await cluster.join("m2")).member.id).not.toBe(waiting.id);
  await expectKey(cluster);
});

test("after a crash in the middle, a founder and one more member continue, and the third follows later", async () => {
  await using cluster = await seated();
  await interruptFounding(cluster);
  for (const name of ["m2", "m1"]) await cluster.start(name);
  await put(await cluster.leader(), "k", "before");
  await cluster.stop("m1");
  await cluster.start("m3");
  await expectKey(cluster);
});

test("a member that is wiped in the middle stops, although the cluster has no trace of it but its nonce", async () => {
  await using cluster = await seated();
  await interruptFounding(cluster);
  wipe(cluster, "m2");
  await cluster.start("m1");
  const { member } = await cluster.start("m2");
  expect((await cluster.clock.hurry(member.ended)).message).toContain('run "lattice cluster member remove');
});

test("a member that waits can be wiped, or get a corrected list", async () => {
  await using cluster = await seated();
  const { members } = cluster.options("m1").initial!;
  await cluster.start("m2");
  await cluster.start("m1", { initial: { members: { ...members, m3: await cluster.addressOf("m4") } } });
  await until(() => cluster.log.some((line) => /^m2 .* waits for "m1"/.test(line)));
  await stop(cluster, ["m1", "m2"]);
  wipe(cluster, "m2");
  for (const name of ALL) await cluster.start(name, { initial: { members } });
  await put(await cluster.leader(), "k", "before");
  await expectKey(cluster);
});

test("a cluster without nonces, as from release 0.6, still recognizes a wiped member", async () => {
  await using cluster = await startWithKey();
  await startWiped(cluster);
  const directory = cluster.directoryOf("m1");
  writeMemberFile(directory, { ...readMemberFile(directory)!, standing: undefined });
  const { member } = cluster.get("m2");
  await cluster.start("m1");
  expect((await cluster.clock.hurry(member.ended)).message).toContain("has run in cluster");
});

test("the wiped first member of a cluster that has grown stops, and does not start again", async () => {
  await using cluster = await startWithKey(1);
  const { initial } = cluster.options("m1");
  const peerURLs = [`http://${await cluster.addressOf("m2")}`];
  await askCluster(cluster.get("m1"), "MemberAdd", { peerURLs });
  await cluster.join("m2");
  await cluster.leader();
  await cluster.stop("m1");
  wipe(cluster, "m1");
  const { member } = await cluster.start("m1", { initial });
  expect((await member.ended).message).toContain("members of an earlier cluster still dial this one");
  await expect(cluster.start("m1", { initial })).rejects.toThrow("members of an earlier cluster");
  expect(await valueOf(cluster.get("m2"), "k", { serializable: true })).toBe("before");
});
