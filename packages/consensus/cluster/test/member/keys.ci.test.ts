import type { etcdserverpb } from "@lattice/etcd-proto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { etcdserverpb as pb } from "@lattice/etcd-proto";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import {
  askMaintenance,
  put,
  range,
  statusOfCall,
  valueOf,
} from "../../../../../test/harness/clusters/requests.ts";

let cluster: LocalCluster;
let seat: TestMember;

beforeAll(async () => {
  cluster = await LocalCluster.start(3);
  seat = await cluster.follower();
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("a value that was put at one member is read at all others, with the header of the answering member", async () => {
  const { header } = await put(seat, "a", "1");
  expect(header).toMatchObject({
    clusterId: BigInt(seat.member.clusterId),
    memberId: BigInt(seat.member.id),
  });
  for (const other of cluster.all) {
    const answer = await range(other, "a");
    expect(answer.header).toMatchObject({ memberId: BigInt(other.member.id), revision: header!.revision });
    expect(answer).toMatchObject({ count: 1n, more: false });
    expect(answer.kvs[0]).toMatchObject({ modRevision: header!.revision, version: 1n });
  }
});

test("invalid requests that the comparison with etcd leaves out get its errors", async () => {
  expect(await statusOfCall(range(seat, "k", { sortTarget: 9 }))).toBe("3 etcdserver: invalid sort option");
  expect(await statusOfCall(put(seat, "k", "x".repeat(2_200_000)))).toMatch(
    /^8 grpc: received message larger than max \(22\d+ vs\. 2097152\)$/,
  );
});

test("a value of the maximum size is accepted", async () => {
  await put(seat, "large", "x".repeat(1_500_000));
  expect((await valueOf(cluster.all[0]!, "large"))!.length).toBe(1_500_000);
});

test("compacted history is gone, and all members have the same hash", async () => {
  await Promise.all(Array.from({ length: 300 }, (_, at) => put(seat, `c${at % 7}`, String(at))));
  const { header } = await put(seat, "c", "last");
  await seat.client.ask(pb.KV, "Compact", { revision: header!.revision, physical: true });
  expect(await statusOfCall(range(seat, "c1", { revision: header!.revision - 1n }))).toBe(
    "11 etcdserver: mvcc: required revision has been compacted",
  );
  expect(await statusOfCall(seat.client.ask(pb.KV, "Compact", { revision: header!.revision }))).toBe(
    "11 etcdserver: mvcc: required revision has been compacted",
  );
  const hashes = [];
  for (const each of cluster.all) {
    await range(each, "c");
    hashes.push(await askMaintenance<etcdserverpb.HashKVResponse>(each, "HashKV"));
  }
  expect(new Set(hashes.map(({ hash }) => hash)).size).toBe(1);
  expect(hashes[0]).toMatchObject({ compactRevision: header!.revision });
});
