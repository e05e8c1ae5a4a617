/** etcd's metrics of requests and of snapshots between members. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { LocalCluster, startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askLease, collect, put, range } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { HttpClient } from "./http-client.ts";

const { KV, RangeRequest } = etcdserverpb;
const DURATIONS = "etcd_server_request_duration_seconds";
const RANGES = "etcd_mvcc_range_total";
const DELETES = "etcd_mvcc_delete_total";
const TXNS = "etcd_mvcc_txn_total";

const succeeded = (type: string): string => `${DURATIONS}_count{success="true",type="${type}"}`;
const failed = (type: string): string => `${DURATIONS}_count{success="false",type="${type}"}`;

/** Returns the counts of requests and operations that a call raises. */
async function raisedBy(http: HttpClient, call: () => Promise<unknown>): Promise<Record<string, number>> {
  const before = await http.metrics();
  await call();
  const counts = Object.entries(await http.metrics())
    .filter(([series]) => [RANGES, DELETES, TXNS].includes(series) || series.startsWith(`${DURATIONS}_count`))
    .map(([series, value]) => [series, value - (before[series] ?? 0)] as const);
  return Object.fromEntries(counts.filter(([, more]) => more !== 0));
}

test("each request is timed once under its type, and each operation is counted once", async () => {
  await using one = await startOneMember();
  const http = new HttpClient(one.member);
  expect(await http.metrics()).toMatchObject({
    [failed("Put")]: 0,
    [`${DURATIONS}_bucket{success="true",type="Range",le="0.001"}`]: 0,
    [`${DURATIONS}_bucket{success="true",type="Range",le="8.192"}`]: 0,
  });
  const key = utf8("long");
  const get = { request: { oneofKind: "requestRange", requestRange: { key } } };
  const set = { request: { oneofKind: "requestPut", requestPut: { key: utf8("other") } } };
  const nested = { request: { oneofKind: "requestTxn", requestTxn: { success: [get] } } };
  const txn = (success: object[]) => one.client.ask(KV, "Txn", { success, failure: [get] });
  const streamed = RangeRequest.toBinary(RangeRequest.create({ key }));
  const oneRange = { [succeeded("Range")]: 1, [RANGES]: 1 };
  const steps: [() => Promise<unknown>, Record<string, number>][] = [
    [() => range(one, "long"), oneRange],
    [() => range(one, "long", { serializable: true }), oneRange],
    [() => txn([get]), { [succeeded("ReadonlyTxn")]: 1, [RANGES]: 1 }],
    [() => put(one, "long", "x".repeat(200_000)), { [succeeded("Put")]: 1 }],
    [() => range(one, "long"), oneRange],
    [() => collect(one, "/etcdserverpb.KV/RangeStream", streamed), { [RANGES]: 1 }],
    [() => txn([get, nested]), { [succeeded("ReadonlyTxn")]: 1, [RANGES]: 2, [TXNS]: 1 }],
    [
      () => one.client.ask(KV, "Txn", { compare: [{ key }], failure: [get] }),
      { [succeeded("ReadonlyTxn")]: 1, [RANGES]: 2, [TXNS]: 1 },
    ],
    [() => txn([get, set]), { [succeeded("Txn")]: 1, [RANGES]: 1, [TXNS]: 1 }],
    [
      () => one.client.ask(KV, "Txn", { compare: [{ key }], failure: [set] }),
      { [succeeded("Txn")]: 1, [RANGES]: 1 },
    ],
    [
      () => one.client.ask(KV, "DeleteRange", { key: utf8("x"), rangeEnd: utf8("y") }),
      { [succeeded("DeleteRange")]: 1, [DELETES]: 1 },
    ],
    [() => askLease(one, "LeaseGrant", { id: 5n, ttl: 1000n }), { [succeeded("LeaseGrant")]: 1 }],
    [
      () => Promise.all(["a", "b"].map((name) => put(one, name, "", { lease: 5n }))),
      { [succeeded("Put")]: 2 },
    ],
    [
      () => askLease(one, "LeaseRevoke", { id: 5n }),
      { [succeeded("LeaseRevoke")]: 1, [DELETES]: 2, [TXNS]: 1 },
    ],
    [
      () => expect(range(one, "long", { revision: 99n })).rejects.toThrow("future revision"),
      { [failed("Range")]: 1 },
    ],
    // As in etcd, a write has succeeded if Raft has delivered it, even if it is then refused.
    [
      () => expect(askLease(one, "LeaseRevoke", { id: 7n })).rejects.toThrow("lease not found"),
      { [succeeded("LeaseRevoke")]: 1 },
    ],
  ];
  for (const [at, [call, expected]] of steps.entries())
    expect(await raisedBy(http, call), `step ${at}`).toEqual(expected);
});

test("both members count the transfer of a snapshot", async () => {
  await using cluster = await LocalCluster.start(3, { snapshotCount: 5, tailCount: 1 });
  const leader = await cluster.leader();
  const { name, member } = await cluster.follower();
  const to = `{To="${member.id.toString(16)}"}`;
  const from = `{From="${leader.member.id.toString(16)}"}`;
  const transfers = (verb: string, labels: string, count: number) => ({
    [`etcd_network_snapshot_${verb}_success${labels}`]: count,
    [`etcd_network_snapshot_${verb}_failures${labels}`]: 0,
    [`etcd_network_snapshot_${verb}_inflights_total${labels}`]: 0,
    [`etcd_network_snapshot_${verb}_total_duration_seconds_count${labels}`]: count,
    etcd_server_snapshot_apply_in_progress_total: 0,
  });
  const sender = new HttpClient(leader.member);
  await cluster.stop(name);
  expect(await sender.metrics()).toMatchObject(transfers("send", to, 0));
  // The log is truncated after each checkpoint. The first may be from before the stop, and the last may not be done with it.
  const checkpoints = async () =>
    (await sender.metrics())["etcd_disk_backend_commit_duration_seconds_count"]!;
  const before = await checkpoints();
  await until(async () => {
    await put(leader, "k", "v");
    return (await checkpoints()) >= before + 4;
  });

  const receiver = new HttpClient((await cluster.start(name)).member);
  await cluster.leader();
  await until(() =>
    cluster.log.some((line) => line.startsWith(`${name} info its state came from the leader`)),
  );
  await until(async () => expect(await sender.metrics()).toMatchObject(transfers("send", to, 1)));
  expect(await receiver.metrics()).toMatchObject(transfers("receive", from, 1));
  const { text } = await sender.ask("/metrics");
  expect(text).toContain("# TYPE etcd_network_snapshot_send_success counter");
  expect(text).toContain("# TYPE etcd_network_snapshot_send_inflights_total gauge");
  expect(text).toMatch(/snapshot_send_total_duration_seconds_bucket\{To="\w+",le="51.2"\}/);
});
