import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { LatticeError } from "@lattice/model";
import type { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import { openClusterClient } from "../../src/client/index.ts";
import { restoreSnapshot } from "../../src/index.ts";
import { askCluster, Members, put, until, valueOf } from "./members.ts";

async function failure(start: Promise<unknown>): Promise<string> {
  const error = await start.then(
    () => undefined,
    (reason: unknown) => LatticeError.from(reason),
  );
  if (error === undefined) throw new Error("it was started");
  expect(error.message).not.toMatch(/\n/);
  return `${error.code}: ${error.message}`;
}

test("data and ids survive a restart", async () => {
  await using members = await Members.start(1);
  const before = members.get("m1").member;
  await put(members.get("m1"), "k", "1");
  await members.stop("m1");
  const again = await members.start("m1");
  await members.leader();
  expect([again.member.id, again.member.clusterId]).toEqual([before.id, before.clusterId]);
  expect(await valueOf(again, "k")).toBe("1");
});

test("a directory belongs to one process, one member and one cluster", async () => {
  await using members = await Members.start(1);
  expect(await failure(members.start("m1"))).toMatch(
    /^in-use: .* is in use by process \d+: stop that process first$/,
  );
  await members.stop("m1");
  const m1 = await members.addressOf("m1");
  expect(await failure(members.start("m1", { name: "other" }))).toMatch(
    /^failed-precondition: .* belongs to the member "m1", not "other"/,
  );
  const initial = { members: { m1, m2: "127.0.0.1:1" } };
  expect(await failure(members.start("m1", { initial }))).toMatch(
    /^failed-precondition: .* belongs to cluster [0-9a-f]+, but --initial describes cluster [0-9a-f]+/,
  );
  const path = join(members.directoryOf("m1"), "cluster.json");
  const text = readFileSync(path, "utf8");
  writeFileSync(path, "{}");
  expect(await failure(members.start("m1"))).toMatch(/^corrupt: .*cluster\.json is damaged/);
  writeFileSync(path, text);
  await members.start("m1");
});

test("a new member with missing or wrong options gets a helpful error", async () => {
  await using members = new Members();
  await members.addressOf("m1");
  const base = members.options("m1");
  const none = { ...base, initial: undefined };
  const { startClusterMember } = await import("../../src/index.ts");
  expect(await failure(startClusterMember(none))).toMatch(/^failed-precondition: .* is new: add --initial/);
  expect(await failure(startClusterMember({ ...base, join: ["127.0.0.1:1"] }))).toMatch(/not both$/);
  expect(await failure(startClusterMember({ ...base, name: "x" }))).toMatch(
    /"x" is not one of the initial members: m1$/,
  );
  const elsewhere = { members: { m1: "127.0.0.1:1" } };
  expect(await failure(startClusterMember({ ...base, initial: elsewhere }))).toMatch(
    /"m1" has the address http:\/\/127.0.0.1:1 in --initial, but http:\/\/127[^ ]+ in --peer/,
  );
  const bad = { members: { m1: "nowhere" } };
  expect(await failure(startClusterMember({ ...base, initial: bad }))).toMatch(
    /^invalid-argument: "nowhere" is not an address/,
  );
  expect(await failure(startClusterMember({ ...none, join: ["127.0.0.1:1"] }))).toMatch(
    /^unavailable: no member of the cluster answers: no member answers at 127.0.0.1:1/,
  );
  mkdirSync(members.directory, { recursive: true });
  writeFileSync(join(members.directory, "file"), "");
  expect(
    await failure(startClusterMember({ ...base, dataDirectory: join(members.directory, "file") })),
  ).toMatch(/^failed-precondition: cannot use .*file as data directory/);
});

test("a member that lost its directory cannot continue, but can join as a new one", async () => {
  await using members = await Members.start(3);
  const follower = await members.follower();
  const { id } = follower.member;
  const others = ["m1", "m2", "m3"].filter((name) => name !== follower.name).map((name) => members.get(name));
  // A member that starts takes the first answer, which may come from a follower.
  const allList = (isRight: (all: etcdserverpb.Member[]) => boolean) =>
    until(async () => {
      const lists = others.map((other) => askCluster<etcdserverpb.MemberListResponse>(other, "MemberList"));
      return (await Promise.all(lists)).every(({ members: all }) => isRight(all));
    });
  await allList((all) => all.some((each) => each.id === BigInt(id) && each.clientURLs.length > 0));
  await members.stop(follower.name);
  rmSync(members.directoryOf(follower.name), { recursive: true });
  expect(await failure(members.start(follower.name))).toMatch(
    `is empty: run "lattice cluster member remove ${id.toString(16)}" and "lattice cluster member add http://`,
  );
  const leader = await members.leader();
  expect(
    await failure(members.start(follower.name, { join: [await members.addressOf(leader.name)] })),
  ).toMatch(`is empty: run "lattice cluster member remove ${id.toString(16)}"`);
  await askCluster(leader, "MemberRemove", { id: BigInt(id) });
  await allList(({ length }) => length === 2);
  const address = await members.addressOf(follower.name);
  expect(
    await failure(members.start(follower.name, { join: [await members.addressOf(leader.name)] })),
  ).toMatch(/^failed-precondition: cluster [0-9a-f]+ has no member at .*: add it first/);
  expect(await failure(members.start(follower.name))).toMatch(
    `is empty: it was removed, so run "lattice cluster member add http://${address}", then start it with --join`,
  );
  await until(() =>
    askCluster(leader, "MemberAdd", { peerURLs: [`http://${address}`] }).catch(
      (error: { details: string }) => {
        if (error.details === "etcdserver: unhealthy cluster") return undefined;
        throw error;
      },
    ),
  );
  await allList(({ length }) => length === 3);
  expect(await failure(members.start(follower.name))).toMatch(
    /is empty: it was added again, so start it with --join http:\S+ and without --initial$/,
  );
  const back = await members.start(follower.name, { join: [await members.addressOf(leader.name)] });
  expect(back.member.id).not.toBe(id);
  await until(() => put(back, "k", "1").catch(() => undefined));
});

test("if one of two members lost its directory, the error names a restore, which works without a leader", async () => {
  await using members = await Members.start(2);
  await until(async () => {
    const { members: all } = await askCluster<etcdserverpb.MemberListResponse>(
      members.get("m1"),
      "MemberList",
    );
    return all.every(({ clientURLs }) => clientURLs.length > 0);
  });
  await put(members.get("m1"), "k", "1");
  await members.stop("m2");
  rmSync(members.directoryOf("m2"), { recursive: true });
  expect(await failure(members.start("m2"))).toMatch(
    "not a majority, so restart it once with --force-new-cluster",
  );

  const { member } = members.get("m1");
  await until(() => !member.status().leader);
  await using client = await openClusterClient({ endpoints: [`127.0.0.1:${member.ports.client}`] });
  const file = join(members.directory, "saved");
  for await (const { blob } of client.maintenance.snapshot({})) appendFileSync(file, blob);
  await expect(
    Readable.from(client.maintenance.snapshot({}, { needsLeader: true })).toArray(),
  ).rejects.toThrow("no leader");
  await members.stop("m1");
  rmSync(members.directoryOf("m1"), { recursive: true });
  const initial = { members: { m1: await members.addressOf("m1"), m2: await members.addressOf("m2") } };
  for (const name of ["m1", "m2"])
    await restoreSnapshot({ file, name, dataDirectory: members.directoryOf(name), initial });
  await Promise.all(["m1", "m2"].map((name) => members.start(name)));
  await members.leader();
  expect(await valueOf(members.get("m2"), "k")).toBe("1");
});
