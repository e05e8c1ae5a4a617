/** Members that restart at new peer addresses. */
import { readFileSync, rmSync } from "node:fs";
import { NOBODY } from "@lattice/raft";
import { expect, test } from "vitest";
import { damageLog } from "../../../../../test/harness/clusters/damage-log.ts";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster, put } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { ALL, expectKey, expectRecorded, move, reseat, startWithKey, stop, untilAdvice } from "./moving.ts";

function readCertificate(name: string): Buffer {
  return readFileSync(new URL(`../../../raft-net/test/certificates/${name}`, import.meta.url));
}

test("all members move, and then need no list", async () => {
  await using cluster = await startWithKey();
  await move(cluster, ALL);
  await expectRecorded(cluster);
  await stop(cluster, ALL);
  for (const name of ALL) await cluster.start(name, { initial: undefined });
  await expectKey(cluster);
});

test("after a move, members that have lost their directories do not found another cluster", async () => {
  await using cluster = await startWithKey();
  await move(cluster, ALL);
  await expectRecorded(cluster);
  for (const name of ["m2", "m3"]) {
    const { id, clusterId } = cluster.get(name).member;
    await cluster.stop(name);
    rmSync(cluster.directoryOf(name), { recursive: true });
    await expect(cluster.start(name)).rejects.toThrow(
      new RegExp(`has run in cluster ${clusterId.toString(16)} before.* member remove ${id.toString(16)}"`),
    );
  }
});

test("two members swap addresses, and the third finds them in a list without names", async () => {
  await using cluster = await startWithKey();
  const first = await cluster.seatOf("m1");
  const second = await cluster.seatOf("m2");
  await stop(cluster, ALL);
  await cluster.reseat("m1", second);
  await cluster.reseat("m2", first);
  const addresses = await Promise.all(ALL.map((name) => cluster.addressOf(name)));
  for (const name of ALL) await cluster.start(name, { join: addresses });
  await expectRecorded(cluster);
  await expectKey(cluster);
});

test("one member moves while the others run, and another cluster takes its address", async () => {
  await using cluster = await startWithKey();
  await cluster.stop("m3");
  await using other = new LocalCluster();
  await other.reseat("m3", await cluster.seatOf("m3"));
  await other.start("m3");
  await cluster.reseat("m3");
  await cluster.start("m3");
  await expectRecorded(cluster);
  await expectKey(cluster);
});

test("after two members have moved, the third needs their addresses, and cannot be forced", async () => {
  await using cluster = await startWithKey();
  const { initial } = cluster.options("m3");
  await cluster.stop("m3");
  await move(cluster, ["m1", "m2"]);
  await expectRecorded(cluster);
  await cluster.start("m3", { initial });
  await untilAdvice(cluster, "m3", "new addresses, restart this member with those in --initial;");
  await cluster.stop("m3");
  await expect(cluster.start("m3", { forcesNewCluster: true })).rejects.toThrow(/a majority .* is running/);
  await expect(cluster.start("m3", { initial, forcesNewCluster: true })).rejects.toThrow(
    /is refused, .* dial this one from unknown addresses \(\w+, \w+\)/,
  );
  await cluster.start("m3");
  await expectKey(cluster);
});

test("a moved member makes no majority with one that has stayed, until that one moves too", async () => {
  await using cluster = await startWithKey();
  await stop(cluster, ALL);
  await cluster.reseat("m3");
  for (const name of ["m1", "m3"]) await cluster.start(name);
  await untilAdvice(cluster, "m1", `"m3" answers at http://${await cluster.addressOf("m3")} instead`);
  expect(cluster.all.map(({ member }) => member.status().leader)).toEqual([NOBODY, NOBODY]);
  await untilAdvice(cluster, "m1", "is stopped for good, you can instead move this one too");
  await reseat(cluster, ["m1"]);
  await cluster.stop("m3");
  for (const name of ["m1", "m3"]) await cluster.start(name);
  await expectRecorded(cluster);
});

test("members move with a list that names another cluster and a removed member, which learns of its removal", async () => {
  await using cluster = await startWithKey();
  await using other = await LocalCluster.start(1);
  const id = BigInt(cluster.get("m3").member.id);
  await reseat(cluster, ["m3"]);
  await askCluster(cluster.get("m1"), "MemberRemove", { id });
  await cluster.leader();
  await reseat(cluster, ["m1", "m2"]);
  await cluster.reseat("m4", await other.seatOf("m1"));
  const addresses = await Promise.all([...ALL, "m4"].map((name) => cluster.addressOf(name)));
  await cluster.start("m3", { join: addresses });
  for (const name of ["m1", "m2"]) await cluster.start(name);
  await untilAdvice(cluster, "m3", "continues the cluster without this one");
  await cluster.stop("m3");
  await expectRecorded(cluster);
  rmSync(cluster.directoryOf("m3"), { recursive: true });
  await cluster.leader();
  await askCluster(cluster.get("m1"), "MemberAdd", { peerURLs: [`http://${await cluster.addressOf("m3")}`] });
  await cluster.join("m3");
  await expectKey(cluster);
});

test("a move that was interrupted continues, also at yet other addresses", async () => {
  await using cluster = await startWithKey();
  await reseat(cluster, ALL);
  for (const name of ["m1", "m2"]) await cluster.start(name);
  await expectRecorded(cluster);
  await reseat(cluster, ["m1", "m2"]);
  // The two know different addresses of each member.
  for (const name of ["m2", "m3"]) await cluster.start(name);
  await expectRecorded(cluster);
  await cluster.start("m1");
  await expectRecorded(cluster);
  await expectKey(cluster);
});

test("a member returns to its old address without having applied the new one", async () => {
  await using cluster = await startWithKey();
  const id = BigInt(cluster.get("m3").member.id);
  await cluster.stop("m3");
  await askCluster(cluster.get("m1"), "MemberUpdate", { id, peerURLs: ["http://127.0.0.1:1"] });
  await cluster.start("m3");
  await expectRecorded(cluster);
  await expectKey(cluster);
});

test("a single member moves, adds a learner, and moves with it and without it", async () => {
  await using cluster = await startWithKey(1);
  await move(cluster, ["m1"]);
  await expectRecorded(cluster);
  const { initial } = cluster.options("m1");
  const peerURLs = [`http://${await cluster.addressOf("m2")}`];
  await askCluster(cluster.get("m1"), "MemberAdd", { peerURLs, isLearner: true });
  await cluster.join("m2");
  await expectRecorded(cluster);
  // The list of an earlier move stays valid when the members change.
  await cluster.stop("m1");
  await cluster.start("m1", { initial });
  await move(cluster, ["m1", "m2"]);
  await expectRecorded(cluster);
  await expectKey(cluster);
  await reseat(cluster, ["m1"]);
  await cluster.stop("m2");
  for (const name of ["m1", "m2"]) await cluster.start(name);
  await expectRecorded(cluster);
  await expectKey(cluster);
});

test("a member keeps its recorded address while that address leads to it", async () => {
  await using cluster = await startWithKey();
  const { peer } = cluster.options("m3");
  await cluster.stop("m3");
  await cluster.start("m3", { peer: { ...peer, advertise: "127.0.0.1:1" } });
  await cluster.clock.hurry(
    until(() => cluster.log.some((line) => line.startsWith("m3 info keeps its recorded"))),
  );
  await expectRecorded(cluster);
});

test("members that are recorded without TLS turn it on together, and need no list", async () => {
  const ca = readCertificate("cluster.crt");
  const peerTls = { key: readCertificate("member.key"), cert: readCertificate("member.crt"), ca };
  await using cluster = await startWithKey();
  await stop(cluster, ALL);
  for (const name of ALL) await cluster.start(name, { peerTls, initial: undefined });
  const hasRecorded = (name: string): boolean =>
    cluster.log.some((line) =>
      line.startsWith(`${name} info the cluster has recorded its new address https:`),
    );
  await cluster.clock.hurry(until(() => ALL.every(hasRecorded)));
  await expectKey(cluster);
});

test("a member with a damaged log finds the others at their new addresses", async () => {
  await using cluster = await startWithKey(3, { snapshotCount: 5, tailCount: 1 });
  for (let at = 0; at < 20; at++) await put(cluster.get("m3"), "other", String(at));
  await reseat(cluster, ALL);
  damageLog(cluster.directoryOf("m3"));
  for (const name of ["m1", "m2"]) await cluster.start(name);
  await expectRecorded(cluster);
  await cluster.start("m3");
  await expectRecorded(cluster);
  await expectKey(cluster);
});
