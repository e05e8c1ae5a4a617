import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { LocalCluster, startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { statusOfCall } from "../../../../../test/harness/clusters/requests.ts";
import type { GrpcClient } from "../etcd/grpc-client.ts";

const { KV, Lease, Maintenance } = etcdserverpb;

const session = (seq: number, digit = "7") => ({
  "lattice-session": digit.repeat(32),
  "lattice-seq": String(seq),
});

const put = (client: GrpcClient, value: string, fields: Record<string, string>) =>
  client.ask<etcdserverpb.PutResponse>(
    KV,
    "Put",
    { key: utf8("k"), value: utf8(value), prevKv: true },
    fields,
  );

test("a write that is sent to all members, repeatedly, is applied once and gets the same answer", async () => {
  await using cluster = await LocalCluster.start(["a", "b", "c"]);
  const clients = ["a", "b", "c"].map((name) => cluster.get(name).client);
  for (let seq = 1; seq <= 20; seq++) {
    const sent = [...clients, ...clients].map((client) => put(client, `${seq}`, session(seq)));
    const answers = [...(await Promise.all(sent)), await put(clients[seq % 3]!, `${seq}`, session(seq))];
    const told = answers.map(({ header, prevKv }) => `${header!.revision} ${prevKv?.version}`);
    expect(new Set(told).size).toBe(1);
  }
  const { kvs } = await clients[0]!.ask<etcdserverpb.RangeResponse>(KV, "Range", { key: utf8("k") });
  expect(kvs[0]!.version).toBe(20n);
});

test("a restarted member remembers its answers", async () => {
  await using cluster = await LocalCluster.start(["a"]);
  const first = await put(cluster.get("a").client, "x", session(1));
  await cluster.stop("a");
  const { client } = await cluster.start("a");
  await cluster.leader();
  const again = await put(client, "x", session(1));
  expect(again.header!.revision).toBe(first.header!.revision);
});

test("a repeated request for a lease gets the same lease", async () => {
  await using one = await startOneMember();
  const grant = (seq: number) =>
    one.client.ask<etcdserverpb.LeaseGrantResponse>(Lease, "LeaseGrant", { ttl: 600n }, session(seq));
  const { id } = await grant(1);
  expect((await grant(1)).id).toBe(id);
  expect((await grant(2)).id).not.toBe(id);
  const revoke = () => statusOfCall(one.client.ask(Lease, "LeaseRevoke", { id }, session(3)));
  expect(await revoke()).toBe("ok");
  expect(await revoke()).toBe("ok");
});

test("a write that was applied before is answered even if there is no space now", async () => {
  await using one = await startOneMember();
  const { client, member } = one;
  await put(client, "x", session(1));
  await put(client, "x", session(1, "8"));
  const alarm = { action: 1, memberID: BigInt(member.id), alarm: 1 };
  await client.ask(Maintenance, "Alarm", alarm);
  expect(await statusOfCall(put(client, "x", session(1)))).toBe("ok");
  expect(await statusOfCall(put(client, "y", session(2)))).toBe(
    "8 etcdserver: mvcc: database space exceeded",
  );
  await client.ask(Maintenance, "Alarm", { ...alarm, action: 2 });
  // The refused write was not recorded, so it is applied now.
  expect(await statusOfCall(put(client, "y", session(2)))).toBe("ok");
});

test("answers of transactions are kept, whether their comparison succeeded or not", async () => {
  await using one = await startOneMember();
  const { client } = one;
  const txn = (fields: Record<string, string>) => {
    const compare = [{ key: utf8("k"), targetUnion: { oneofKind: "version", version: 0n } }];
    const requestPut = { key: utf8("k"), value: utf8("v") };
    const success = [{ request: { oneofKind: "requestPut", requestPut } }];
    return client.ask<etcdserverpb.TxnResponse>(KV, "Txn", { compare, success }, fields);
  };
  expect((await txn(session(1))).succeeded).toBe(true);
  expect((await txn(session(1))).succeeded).toBe(true);
  expect((await txn(session(2))).succeeded).toBe(false);
  expect((await txn(session(2))).succeeded).toBe(false);
});

test.each([
  [{ "lattice-session": "x", "lattice-seq": "1" }, "3 lattice: lattice-session is to be 32 hex digits"],
  [session(0), "3 lattice: lattice-seq is to be a number from 1 to 2^53 - 1"],
  [session(9, "9"), /^9 lattice: there is no such session/],
])("%j is refused", async (fields, why) => {
  await using one = await startOneMember();
  expect(await statusOfCall(put(one.client, "x", fields))).toMatch(why);
});
