import type { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import {
  askLease,
  askMaintenance,
  put,
  range,
  statusOfCall,
  valueOf,
} from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { Watching } from "./watching.ts";

type TimeToLive = etcdserverpb.LeaseTimeToLiveResponse;

function grant(seat: TestMember, ttl: number, id = 0n): Promise<etcdserverpb.LeaseGrantResponse> {
  return askLease(seat, "LeaseGrant", { ttl: BigInt(ttl), id });
}

test("when a leader stops, another follows, no data is lost, and a watch continues without a gap", async () => {
  await using cluster = await LocalCluster.start(3);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  using watching = new Watching(follower).create();
  await watching.untilCreated();
  for (let at = 0; at < 50; at++) await put(leader, "k", String(at));
  await cluster.stop(leader.name);
  await cluster.leader();
  for (let at = 50; at < 100; at++) await put(follower, "k", String(at));
  await watching.untilEvents(100);
  const values = watching.events.map((text) => Number(text.slice(2)));
  expect(values).toEqual(Array.from({ length: 100 }, (_, at) => at));
  const revisions = watching.responses.flatMap(({ events }) =>
    events.map(({ kv }) => Number(kv!.modRevision)),
  );
  expect(revisions).toEqual(Array.from(revisions, (_, at) => at + revisions[0]!));
  const again = await cluster.start(leader.name);
  await cluster.leader();
  expect(await valueOf(again, "k", { serializable: true })).toBe("99");
});

test("leadership is handed over on request, and when a leader is stopped", async () => {
  await using cluster = await LocalCluster.start(3);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  const targetID = BigInt(follower.member.id);
  await askMaintenance(leader, "MoveLeader", { targetID });
  expect((await cluster.leader()).name).toBe(follower.name);
  const before = (await cluster.leader()).member.status().term;
  await follower.member.stop({ transfer: true });
  expect((await cluster.leader()).member.status().term).toBe(before + 1);
});

test("leases have a minimum TTL, delete their keys, and report errors like etcd", async () => {
  await using cluster = await LocalCluster.start(3);
  const follower = await cluster.follower();
  expect(await statusOfCall(askLease(follower, "LeaseGrant", { ttl: 9_000_000_001n }))).toBe(
    "11 etcdserver: too large lease TTL",
  );
  expect(await statusOfCall(askLease(follower, "LeaseRevoke", { id: 12n }))).toBe(
    "5 etcdserver: requested lease not found",
  );
  expect(await askLease(follower, "LeaseTimeToLive", { id: 12n })).toMatchObject({ id: 12n, ttl: -1n });
  using watching = new Watching(follower).create();
  await watching.untilCreated();
  const { id, ttl } = await grant(follower, 1);
  // The minimum is 1.5 election timeouts, rounded up to seconds.
  expect(ttl).toBe(2n);
  await put(follower, "gone", "1", { lease: id });
  expect(await cluster.clock.hurry(watching.untilEvents(2))).toEqual(["gone=1", "gone="]);
  const list = await askLease<etcdserverpb.LeaseLeasesResponse>(follower, "LeaseLeases", {});
  expect(list.leases).toEqual([]);
  const long = await grant(follower, 100, 5n);
  expect(long.id).toBe(5n);
  expect(await statusOfCall(grant(follower, 5, 5n))).toBe("9 etcdserver: lease already exists");
  await put(follower, "kept", "1", { lease: 5n });
  const left = await askLease<TimeToLive>(follower, "LeaseTimeToLive", { id: 5n, keys: true });
  expect(left).toMatchObject({ grantedTTL: 100n, keys: [Buffer.from("kept")] });
  expect(left.ttl).toBeGreaterThan(0n);
  await askLease(follower, "LeaseRevoke", { id: 5n });
  expect(await valueOf(follower, "kept")).toBe(undefined);
});

test("without a majority, writes and linearizable reads fail at once, stale reads work, and the log says what to do", async () => {
  await using cluster = await LocalCluster.start(3);
  await put(await cluster.leader(), "k", "1");
  const [last, ...others] = cluster.all as [TestMember, ...TestMember[]];
  using wanting = new Watching(last, { hasleader: "true" }).create();
  using patient = new Watching(last).create();
  await Promise.all([wanting.untilCreated(), patient.untilCreated()]);
  for (const { name } of others) await cluster.stop(name);
  const advice = await cluster.clock.hurry(until(() => last.member.status().advice ?? false));
  expect(await statusOfCall(put(last, "k", "2"))).toBe("14 etcdserver: no leader");
  expect(await statusOfCall(range(last, "k"))).toBe("14 etcdserver: no leader");
  expect(await valueOf(last, "k", { serializable: true })).toBe("1");
  expect(await until(() => wanting.ending ?? false)).toBe("14 etcdserver: no leader");
  expect(patient.ending).toBe(undefined);
  const status = await askMaintenance<etcdserverpb.StatusResponse>(last, "Status");
  expect(status).toMatchObject({ leader: 0n, errors: ["etcdserver: no leader"] });
  expect(advice).toMatch(/1 of 3 members are reachable, and 2 are needed\. Start "m\d" .*, "m\d"/);
  expect(cluster.log.some((line) => line.includes(advice))).toBe(true);
});

test("a follower that was away for long gets a snapshot, and its watches miss nothing", async () => {
  await using cluster = await LocalCluster.start(3, { snapshotCount: 50, tailCount: 10 });
  const { name } = await cluster.follower();
  const k = Buffer.from("k");
  const none = Buffer.alloc(0);
  await cluster.stop(name);
  const leader = await cluster.leader();
  for (let at = 0; at < 120; at++) await put(leader, "k", String(at));
  // Time passes only when the leader has written its checkpoint and truncated its log.
  await cluster.clock.pass(100);
  using watching = new Watching(await cluster.start(name)).create({
    key: k,
    rangeEnd: none,
    startRevision: 2n,
  });
  expect(await watching.untilEvents(120)).toEqual(Array.from({ length: 120 }, (_, at) => `k=${at}`));
  await cluster.leader();
  expect(cluster.log).toContainEqual(expect.stringMatching(`^${name} .* as a snapshot`));
  const hashes = await Promise.all(
    cluster.all.map(async (each) => {
      await range(each, "k");
      return (await askMaintenance<etcdserverpb.HashKVResponse>(each, "HashKV")).hash;
    }),
  );
  expect(new Set(hashes).size).toBe(1);
});
