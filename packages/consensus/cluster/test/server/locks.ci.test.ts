import { etcdserverpb, v3electionpb, v3lockpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import type { GrpcClient } from "../etcd/grpc-client.ts";

const { KV, Lease } = etcdserverpb;
const { Lock } = v3lockpb;
const { Election } = v3electionpb;

const name = utf8("n");

async function grant(client: GrpcClient): Promise<bigint> {
  return (await client.ask<etcdserverpb.LeaseGrantResponse>(Lease, "LeaseGrant", { ttl: 600n })).id;
}

test("the holder of a lock reads and writes alone, at any member", async () => {
  await using cluster = await LocalCluster.start(["a", "b", "c"]);
  const clients = ["a", "b", "c"].map((each) => cluster.get(each).client);
  const add = async (client: GrpcClient): Promise<void> => {
    const lease = await grant(client);
    const { key } = await client.ask<v3lockpb.LockResponse>(Lock, "Lock", { name, lease });
    const before = Number((await valueOf({ client }, "count")) ?? 0);
    await client.ask(KV, "Put", { key: utf8("count"), value: utf8(String(before + 1)) });
    await client.ask(Lock, "Unlock", { key });
  };
  await Promise.all(Array.from({ length: 30 }, (_, at) => add(clients[at % 3]!)));
  expect(await valueOf(cluster.get("a"), "count")).toBe("30");
});

test("an election has a next winner although the member of the last one is gone", async () => {
  await using cluster = await LocalCluster.start(["a", "b", "c"]);
  const [a, b] = ["a", "b"].map((each) => cluster.get(each).client) as [GrpcClient, GrpcClient];
  const first = await grant(a);
  const second = await grant(a);
  await a.ask(Election, "Campaign", { name, lease: first, value: utf8("first") });
  const won = b.ask<v3electionpb.CampaignResponse>(Election, "Campaign", {
    name,
    lease: second,
    value: utf8("second"),
  });
  await untilKeys(b, 2);
  await cluster.stop("a");
  await cluster.leader();
  await b.ask(Lease, "LeaseRevoke", { id: first });
  expect((await won).leader!.lease).toBe(second);
  const { kv } = await b.ask<v3electionpb.LeaderResponse>(Election, "Leader", { name });
  expect(Buffer.from(kv!.value).toString()).toBe("second");
});

/** Waits until there are this many claims. */
async function untilKeys(client: GrpcClient, count: number): Promise<void> {
  const request = { key: utf8("n/"), rangeEnd: utf8("n0"), countOnly: true };
  await until(
    async () => (await client.ask<etcdserverpb.RangeResponse>(KV, "Range", request)).count >= count,
  );
}
