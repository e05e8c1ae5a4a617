/** The metrics and labels that the alerts and dashboards of etcd's mixin read, and the buckets of etcd 3.5. */
import { expect, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askMaintenance, put } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { HttpClient } from "./http-client.ts";

const CALL = ["grpc_method", "grpc_service", "grpc_type"];
const LABELS: Readonly<Record<string, readonly string[]>> = {
  etcd_disk_backend_commit_duration_seconds_bucket: ["le"],
  etcd_disk_wal_fsync_duration_seconds_bucket: ["le"],
  etcd_mvcc_db_total_size_in_bytes: [],
  etcd_mvcc_db_total_size_in_use_in_bytes: [],
  etcd_network_client_grpc_received_bytes_total: [],
  etcd_network_client_grpc_sent_bytes_total: [],
  etcd_network_peer_received_bytes_total: ["From"],
  etcd_network_peer_round_trip_time_seconds_bucket: ["To", "le"],
  etcd_network_peer_sent_bytes_total: ["To"],
  etcd_network_peer_sent_failures_total: ["To"],
  etcd_server_has_leader: [],
  etcd_server_leader_changes_seen_total: [],
  etcd_server_proposals_applied_total: [],
  etcd_server_proposals_committed_total: [],
  etcd_server_proposals_failed_total: [],
  etcd_server_proposals_pending: [],
  etcd_server_quota_backend_bytes: [],
  grpc_server_handled_total: ["grpc_code", ...CALL],
  grpc_server_handling_seconds_bucket: [...CALL, "le"],
  grpc_server_started_total: CALL,
  process_resident_memory_bytes: [],
};

const PUT = 'grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"';
const LARGE = "x".repeat(100_000);

type Samples = Record<string, number>;

function labelsOf(samples: Samples, name: string): string[] | undefined {
  const series = Object.keys(samples).find((each) => each.split("{")[0] === name);
  return series === undefined ? undefined : Array.from(series.matchAll(/(\w+)="/g), ([, label]) => label!);
}

function boundsOf(samples: Samples, prefix: string): string {
  const series = Object.keys(samples).filter((each) => each.startsWith(prefix));
  return series.map((each) => /le="(.*)"/.exec(each)![1]).join(" ");
}

test("etcd's rules find their metrics, and the metrics follow requests and members", async () => {
  await using cluster = await LocalCluster.start(3, { snapshotCount: 5 });
  const seat = await cluster.leader();
  const other = await cluster.follower();
  const http = new HttpClient(seat.member);
  const id = other.member.id.toString(16);
  await put(seat, "first", "");
  const before = await http.metrics();
  expect(Object.fromEntries(Object.keys(LABELS).map((name) => [name, labelsOf(before, name)]))).toEqual(
    LABELS,
  );
  expect(boundsOf(before, `grpc_server_handling_seconds_bucket{${PUT}`)).toBe(
    "0.005 0.01 0.025 0.05 0.1 0.25 0.5 1 2.5 5 10 +Inf",
  );
  expect(boundsOf(before, `etcd_network_peer_round_trip_time_seconds_bucket{To="${id}"`)).toMatch(
    /^0.0001 0.0002 0.0004 (\S+ ){11}1.6384 3.2768 \+Inf$/,
  );
  expect(boundsOf(before, "etcd_disk_backend_commit_duration_seconds_bucket")).toMatch(
    /^0.001 0.002 (\S+ ){11}8.192 \+Inf$/,
  );

  const grows = (series: string, by: number, from = before) =>
    until(async () => (await http.metrics())[series]! >= from[series]! + by);
  for (let at = 0; at < 10; at++) await put(seat, `key-${at}`, LARGE);
  await put(other, "forwarded", LARGE);
  await grows(`grpc_server_handling_seconds_count{${PUT}}`, 10);
  await grows(`grpc_server_handling_seconds_sum{${PUT}}`, 1e-6);
  await grows("etcd_network_client_grpc_received_bytes_total", 10 * LARGE.length);
  await grows("etcd_network_client_grpc_sent_bytes_total", 10);
  await grows(`etcd_network_peer_sent_bytes_total{To="${id}"}`, 10 * LARGE.length);
  await grows(`etcd_network_peer_received_bytes_total{From="${id}"}`, LARGE.length);
  await grows(`etcd_network_peer_round_trip_time_seconds_sum{To="${id}"}`, 1e-6);
  await grows("etcd_disk_backend_commit_duration_seconds_count", 1);
  await grows("etcd_disk_wal_fsync_duration_seconds_count", 1);
  await grows("etcd_mvcc_db_total_size_in_use_in_bytes", 10 * LARGE.length);
  await grows("etcd_server_proposals_committed_total", 11);
  await grows("etcd_server_proposals_applied_total", 11);

  await http.call("maintenance/status");
  await askMaintenance(seat, "Status");
  const healthy = await http.metrics();
  const status = 'grpc_method="Status",grpc_service="etcdserverpb.Maintenance",grpc_type="unary"';
  expect(healthy[`grpc_server_handling_seconds_count{${status}}`]).toBe(2);

  const pair = `{Local="${seat.member.id.toString(16)}",Remote="${id}"}`;
  const logs = (start: string) =>
    until(() => cluster.log.some((line) => line.startsWith(`${seat.name} ${start}`)));
  await logs(`info is connected to member ${other.name} (${id})`);
  await cluster.stop(other.name);
  await grows(`etcd_network_peer_sent_failures_total{To="${id}"}`, 3, healthy);
  await grows(`etcd_network_disconnected_peers_total${pair}`, 1, healthy);
  expect((await http.metrics())[`etcd_network_active_peers${pair}`]).toBe(0);
  await logs(`warn lost the connection to member ${other.name} (${id})`);
  await cluster.start(other.name);
  await until(() => cluster.log.some((line) => line.includes(`(${id})`) && line.endsWith(" again")));
});
