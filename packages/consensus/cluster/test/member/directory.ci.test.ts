import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { LatticeError } from "@lattice/model";
import { NOBODY } from "@lattice/raft";
import { expect, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster, put, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { openClusterClient } from "../../src/client/index.ts";
import { restoreSnapshot, startClusterMember } from "../../src/index.ts";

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
  await using cluster = await LocalCluster.start(1);
  const before = cluster.get("m1").member;
  await put(cluster.get("m1"), "k", "1");
  await cluster.stop("m1");
  const again = await cluster.start("m1");
  await cluster.leader();
  expect([again.member.id, again.member.clusterId]).toEqual([before.id, before.clusterId]);
  expect(await valueOf(again, "k")).toBe("1");
});

test("a directory belongs to one process, one member and one cluster", async () => {
  await using cluster = await LocalCluster.start(1);
  expect(await failure(cluster.start("m1"))).toMatch(
    /^in-use: .* is in use by process \d+, which is this program: use what it has opened, or close that first$/,
  );
  await cluster.stop("m1");
  const m1 = await cluster.addressOf("m1");
  expect(await failure(cluster.start("m1", { name: "other" }))).toMatch(
    /^failed-precondition: .* belongs to the member "m1", not "other"/,
  );
  const initial = { members: { m1, m2: "127.0.0.1:1" } };
  expect(await failure(cluster.start("m1", { initial }))).toMatch(
    /^failed-precondition: .* belongs to cluster [0-9a-f]+, but --initial describes cluster [0-9a-f]+/,
  );
  const path = join(cluster.directoryOf("m1"), "cluster.json");
  const text = readFileSync(path, "utf8");
  writeFileSync(path, "{}");
  expect(await failure(cluster.start("m1"))).toMatch(/^corrupt: .*cluster\.json is damaged/);
  writeFileSync(path, text);
  await cluster.start("m1");
});

test("a new member with missing or wrong options gets a helpful error", async () => {
  await using cluster = new LocalCluster();
  await cluster.addressOf("m1");
  const base = cluster.options("m1");
  const none = { ...base, initial: undefined };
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
  mkdirSync(cluster.directory, { recursive: true });
  writeFileSync(join(cluster.directory, "file"), "");
  expect(
    await failure(startClusterMember({ ...base, dataDirectory: join(cluster.directory, "file") })),
  ).toMatch(/^failed-precondition: cannot use .*file as data directory/);
});

test("a member that lost its directory cannot continue, but can join as a new one", async () => {
  await using cluster = await LocalCluster.start(3);
  const follower = await cluster.follower();
  const { id } = follower.member;
  await cluster.stop(follower.name);
  rmSync(cluster.directoryOf(follower.name), { recursive: true });
  expect(await failure(cluster.start(follower.name))).toMatch(
    `is empty: run "lattice cluster member remove ${id.toString(16)}" and "lattice cluster member add http://`,
  );
  const leader = await cluster.leader();
  expect(await failure(cluster.join(follower.name))).toMatch(
    `is empty: run "lattice cluster member remove ${id.toString(16)}"`,
  );
  await askCluster(leader, "MemberRemove", { id: BigInt(id) });
  // A member that starts takes the first answer, which may come from a follower.
  await cluster.leader();
  const address = await cluster.addressOf(follower.name);
  expect(await failure(cluster.join(follower.name))).toMatch(
    /^failed-precondition: cluster [0-9a-f]+ has no member at .*: add it first/,
  );
  expect(await failure(cluster.start(follower.name))).toMatch(
    `is empty: it was removed, so run "lattice cluster member add http://${address}", then start it with --join`,
  );
  await askCluster(leader, "MemberAdd", { peerURLs: [`http://${address}`] });
  await cluster.leader();
  expect(await failure(cluster.start(follower.name))).toMatch(
    /is empty: it was added again, so start it with --join http:\S+ and without --initial$/,
  );
  const back = await cluster.join(follower.name);
  expect(back.member.id).not.toBe(id);
  await cluster.leader();
  await put(back, "k", "1");
});

test("if one of two members lost its directory, the error names a restore, which works without a leader", async () => {
  await using cluster = await LocalCluster.start(2);
  await put(cluster.get("m1"), "k", "1");
  await cluster.stop("m2");
  rmSync(cluster.directoryOf("m2"), { recursive: true });
  expect(await failure(cluster.start("m2"))).toMatch(
    "not a majority, so restart it once with --force-new-cluster",
  );

  const { member, endpoint } = cluster.get("m1");
  await cluster.clock.hurry(until(() => member.status().leader === NOBODY));
  await using client = await openClusterClient({ endpoints: [endpoint], timeoutMs: 60_000 });
  const file = join(cluster.directory, "saved");
  for await (const { blob } of client.maintenance.snapshot({})) appendFileSync(file, blob);
  await expect(
    Readable.from(client.maintenance.snapshot({}, { needsLeader: true })).toArray(),
  ).rejects.toThrow("no leader");
  await cluster.stop("m1");
  rmSync(cluster.directoryOf("m1"), { recursive: true });
  const initial = { members: { m1: await cluster.addressOf("m1"), m2: await cluster.addressOf("m2") } };
  for (const name of ["m1", "m2"])
    await restoreSnapshot({ file, name, dataDirectory: cluster.directoryOf(name), initial });
  await Promise.all(["m1", "m2"].map((name) => cluster.start(name)));
  await cluster.leader();
  expect(await valueOf(cluster.get("m2"), "k")).toBe("1");
});
