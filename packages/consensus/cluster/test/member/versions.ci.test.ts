import { etcdserverpb } from "@lattice/etcd-proto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import {
  askCluster,
  askMaintenance,
  put,
  snapshotOf,
  statusOfCall,
  valueOf,
} from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { restoreSnapshot } from "../../src/index.ts";

const { AlarmRequest_AlarmAction: Action, AlarmType } = etcdserverpb;

async function releaseOf(seat: TestMember): Promise<etcdserverpb.MemberRelease> {
  return (await askMaintenance<etcdserverpb.StatusResponse>(seat, "Status")).release!;
}

/** Waits until this cluster version is in force on all members. */
async function untilVersion(cluster: LocalCluster, version: number): Promise<void> {
  for (const seat of cluster.all) await until(async () => (await releaseOf(seat)).clusterVersion === version);
}

describe("the cluster version", () => {
  it("is the latest from the first write on, even if a founding member is missing", async () => {
    await using cluster = new LocalCluster();
    const names = ["m1", "m2", "m3"];
    await cluster.found(names);
    for (const name of names.slice(1)) await cluster.start(name);
    const leader = await cluster.leader();
    await put(leader, "key", "first");
    expect(await releaseOf(leader)).toMatchObject({ supportedVersion: 4, clusterVersion: 4 });
  });

  it("of old data rises with the first leader, even if a member is missing", async () => {
    await using cluster = await LocalCluster.start(3, { supportedVersion: 1 });
    await put(cluster.get("m1"), "key", "old");
    for (const name of ["m1", "m2", "m3"]) await cluster.stop(name);
    for (const name of ["m1", "m2"]) await cluster.start(name, { supportedVersion: 4 });
    const leader = await cluster.leader();
    await put(leader, "other", "new");
    expect(await releaseOf(leader)).toMatchObject({ clusterVersion: 4 });
    expect(await valueOf(leader, "key")).toBe("old");
  });

  it("rises when all members support the next one, and survives restarts", async () => {
    await using cluster = await LocalCluster.start(3, { release: "a" });
    for (const name of ["m1", "m2", "m3"]) {
      await put(cluster.get(name), "key", name);
      expect(await releaseOf(cluster.get(name))).toEqual({
        name: "a",
        supportedVersion: 4,
        clusterVersion: 4,
      });
      await cluster.stop(name);
      await cluster.start(name, { supportedVersion: 5, release: "b" });
      await cluster.leader();
    }
    await untilVersion(cluster, 5);
    expect(await releaseOf(cluster.get("m2"))).toEqual({ name: "b", supportedVersion: 5, clusterVersion: 5 });
    await cluster.stop("m2");
    await expect(cluster.start("m2", { supportedVersion: 4 })).rejects.toThrow(
      "the cluster runs version 5, but this Lattice supports only version 4: update Lattice, then start this member again",
    );
    await cluster.start("m2", { supportedVersion: 5 });
    await untilVersion(cluster, 5);
    await cluster.leader();
    expect(await valueOf(cluster.get("m2"), "key")).toBe("m3");
  });

  it("does not decide whether the status needs a login", async () => {
    await using cluster = await LocalCluster.start(1, { supportedVersion: 1 });
    const seat = await cluster.leader();
    await seat.client.ask(etcdserverpb.Auth, "UserAdd", { name: "root", password: "secret" });
    await seat.client.ask(etcdserverpb.Auth, "UserGrantRole", { user: "root", role: "root" });
    await seat.client.ask(etcdserverpb.Auth, "AuthEnable", {});
    expect(await statusOfCall(releaseOf(seat))).toBe("3 etcdserver: user name is empty");
  });

  it("waits for learners, and excludes one that is too old until it is updated", async () => {
    await using cluster = await LocalCluster.start(1, {
      supportedVersion: 4,
      snapshotCount: 10,
      tailCount: 0,
    });
    const [first] = cluster.all as [TestMember];
    await untilVersion(cluster, 4);
    for (let at = 0; at < 30; at++) await put(first, "key", String(at));
    const peerURLs = [`http://${await cluster.addressOf("m2")}`];
    await askCluster(first, "MemberAdd", { peerURLs, isLearner: true });
    const join = [await cluster.addressOf("m1")];
    const old = await cluster.start("m2", { supportedVersion: 2, join });
    expect(await old.member.ended).toMatchObject({
      reason: "failed",
      message: expect.stringMatching(/^the cluster runs version 4, but this Lattice supports only version 2/),
    });
    const updated = await cluster.start("m2", { join });
    await until(async () => (await valueOf(updated, "key", { serializable: true })) === "29");
    await untilVersion(cluster, 4);
  });

  it("does not rise while an alarm is active", async () => {
    await using cluster = await LocalCluster.start(1, { supportedVersion: 1 });
    const [first] = cluster.all as [TestMember];
    const alarm = { alarm: AlarmType.NOSPACE, memberID: BigInt(first.member.id) };
    await askMaintenance(first, "Alarm", { action: Action.ACTIVATE, ...alarm });
    await cluster.stop("m1");
    const again = await cluster.start("m1", { supportedVersion: 2 });
    await cluster.leader();
    await cluster.clock.pass(1_000);
    expect((await releaseOf(again)).clusterVersion).toBe(1);
    await askMaintenance(again, "Alarm", { action: Action.DEACTIVATE, ...alarm });
    await untilVersion(cluster, 2);
  });
});

describe("a snapshot", () => {
  let cluster: LocalCluster;
  beforeEach(() => {
    cluster = new LocalCluster();
    onTestFinished(() => cluster[Symbol.asyncDispose]());
  });

  /** Saves a snapshot of a single member that supports this version. */
  async function save(supportedVersion: number): Promise<string> {
    const seat = await cluster.start("m1", { supportedVersion });
    await untilVersion(cluster, supportedVersion);
    await cluster.leader();
    await put(seat, "key", "kept");
    const parts = await snapshotOf(seat);
    await cluster.stop("m1");
    const file = join(cluster.directory, "saved");
    writeFileSync(file, Buffer.concat(parts.map(({ blob }) => blob)));
    return file;
  }

  async function restore(file: string): Promise<unknown> {
    const initial = { members: { m2: await cluster.addressOf("m2") } };
    return await restoreSnapshot({ file, name: "m2", dataDirectory: cluster.directoryOf("m2"), initial });
  }

  it("of an earlier version starts a cluster that rises by itself", async () => {
    await restore(await save(1));
    const seat = await cluster.start("m2", { initial: undefined });
    await untilVersion(cluster, 4);
    await cluster.leader();
    expect(await valueOf(seat, "key")).toBe("kept");
  });

  it("of a later version is refused and changes nothing", async () => {
    const file = await save(5);
    for (let tries = 0; tries < 2; tries++)
      await expect(restore(file)).rejects.toThrow(
        "the snapshot needs cluster version 5, and this Lattice supports only version 4: update Lattice",
      );
  });
});
