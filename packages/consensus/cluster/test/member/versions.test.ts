import { etcdserverpb } from "@lattice/etcd-proto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { restoreSnapshot } from "../../src/index.ts";
import { statusOfCall } from "../server/status.ts";
import {
  askCluster,
  askMaintenance,
  Members,
  put,
  putAtLast,
  snapshotOf,
  until,
  valueOf,
  type RunningSeat,
} from "./members.ts";

const { AlarmRequest_AlarmAction: Action, AlarmType } = etcdserverpb;

async function releaseOf(seat: RunningSeat): Promise<etcdserverpb.MemberRelease> {
  return (await askMaintenance<etcdserverpb.StatusResponse>(seat, "Status")).release!;
}

/** Waits until this cluster version is in force on all members. */
async function untilVersion(members: Members, version: number): Promise<void> {
  for (const seat of members.all)
    await until(async () => (await releaseOf(seat)).clusterVersion === version || undefined);
}

describe("the cluster version", () => {
  it("rises when all members support the next one, and survives restarts", async () => {
    await using members = await Members.start(3, { supportedVersion: 1, release: "a" });
    for (const name of ["m1", "m2", "m3"]) {
      await putAtLast(members.get("m1"), "key", name);
      expect(await releaseOf(members.get(name))).toEqual({
        name: "a",
        supportedVersion: 1,
        clusterVersion: 1,
      });
      await members.stop(name);
      await members.start(name, { supportedVersion: 2, release: "b" });
      await members.leader();
    }
    await untilVersion(members, 2);
    expect(await releaseOf(members.get("m2"))).toEqual({ name: "b", supportedVersion: 2, clusterVersion: 2 });
    await members.stop("m2");
    await expect(members.start("m2", { supportedVersion: 1 })).rejects.toThrow(
      "the cluster runs version 2, but this Lattice supports only version 1: update Lattice, then start this member again",
    );
    await members.start("m2", { supportedVersion: 2 });
    await untilVersion(members, 2);
    await members.leader();
    expect(await valueOf(members.get("m2"), "key")).toBe("m3");
  });

  it("decides whether the status needs a login", async () => {
    await using members = await Members.start(1, { supportedVersion: 1, passwordCost: 4 });
    const { client } = await members.leader();
    await client.ask(etcdserverpb.Auth, "UserAdd", { name: "root", password: "secret" });
    await client.ask(etcdserverpb.Auth, "UserGrantRole", { user: "root", role: "root" });
    await client.ask(etcdserverpb.Auth, "AuthEnable", {});
    expect(await releaseOf(members.get("m1"))).toMatchObject({ clusterVersion: 1 });
    await members.stop("m1");
    const updated = await members.start("m1", { supportedVersion: 2 });
    await expect
      .poll(() => statusOfCall(releaseOf(updated)), { timeout: 20_000 })
      .toBe("3 etcdserver: user name is empty");
  });

  it("waits for learners, and excludes one that is too old until it is updated", async () => {
    await using members = await Members.start(1, { supportedVersion: 4, snapshotCount: 10, tailCount: 0 });
    const [first] = members.all as [RunningSeat];
    await untilVersion(members, 4);
    for (let at = 0; at < 30; at++) await put(first, "key", String(at));
    const peerURLs = [`http://${await members.addressOf("m2")}`];
    await askCluster(first, "MemberAdd", { peerURLs, isLearner: true });
    const join = [await members.addressOf("m1")];
    const old = await members.start("m2", { supportedVersion: 2, join });
    expect(await old.member.ended).toMatchObject({
      reason: "failed",
      message: expect.stringMatching(/^the cluster runs version 4, but this Lattice supports only version 2/),
    });
    await members.stop("m2");
    const updated = await members.start("m2", { join });
    await until(async () => (await valueOf(updated, "key", { serializable: true })) === "29" || undefined);
    await untilVersion(members, 4);
  });

  it("does not rise while an alarm is active", async () => {
    await using members = await Members.start(1, { supportedVersion: 1 });
    const [first] = members.all as [RunningSeat];
    const alarm = { alarm: AlarmType.NOSPACE, memberID: BigInt(first.member.id) };
    await until(() =>
      askMaintenance(first, "Alarm", { action: Action.ACTIVATE, ...alarm }).catch(() => undefined),
    );
    await members.stop("m1");
    const again = await members.start("m1", { supportedVersion: 2 });
    await members.leader();
    await until(() => askMaintenance(again, "Alarm", { action: Action.GET }).catch(() => undefined));
    expect((await releaseOf(again)).clusterVersion).toBe(1);
    await askMaintenance(again, "Alarm", { action: Action.DEACTIVATE, ...alarm });
    await untilVersion(members, 2);
  });
});

describe("a snapshot", () => {
  let members: Members;
  beforeEach(() => {
    members = new Members();
    onTestFinished(() => members[Symbol.asyncDispose]());
  });

  /** Saves a snapshot of a single member that supports this version. */
  async function save(supportedVersion: number): Promise<string> {
    const seat = await members.start("m1", { supportedVersion });
    await untilVersion(members, supportedVersion);
    await putAtLast(seat, "key", "kept");
    const parts = await snapshotOf(seat);
    await members.stop("m1");
    const file = join(members.directory, "saved");
    writeFileSync(file, Buffer.concat(parts.map(({ blob }) => blob)));
    return file;
  }

  async function restore(file: string): Promise<unknown> {
    const initial = { members: { m2: await members.addressOf("m2") } };
    return await restoreSnapshot({ file, name: "m2", dataDirectory: members.directoryOf("m2"), initial });
  }

  it("of an earlier version starts a cluster that rises by itself", async () => {
    await restore(await save(1));
    const seat = await members.start("m2", { initial: undefined });
    await untilVersion(members, 4);
    await members.leader();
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
