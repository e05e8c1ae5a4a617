import { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import { freePort } from "../../../../../test/harness/free-port.ts";
import { LocalCluster, startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { put, statusOfCall } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { GrpcClient } from "../etcd/grpc-client.ts";
import { base64, HttpClient } from "./http-client.ts";

const HEALTHY = '200 {"health":"true","reason":""}';
const unhealthy = (reason: string): string => `503 {"health":"false","reason":"${reason}"}\n`;

test("/version agrees with Status, and other requests get etcd's errors", async () => {
  await using one = await startOneMember();
  const http = new HttpClient(one.member);
  const { version } = await http.call("maintenance/status");
  expect(JSON.parse((await http.ask("/version")).text)).toMatchObject({
    etcdserver: version,
    etcdcluster: String(version).replace(/\d+$/, "0"),
  });
  expect(await http.line("/readyz/other")).toBe("404 404 page not found\n");
  expect(await http.line("/health", "")).toBe("405 Method Not Allowed\n");
});

test.each(["own", "native"] as const)(
  "an address for metrics gives no access to data (%s)",
  async (frontKind) => {
    const port = await freePort();
    await using cluster = await LocalCluster.start(1, { frontKind, metrics: [{ host: "127.0.0.1", port }] });
    const http = new HttpClient(cluster.get("m1").member, { port });
    expect(await http.line("/health")).toBe(HEALTHY);
    expect(await http.metrics()).toMatchObject({ etcd_server_has_leader: 1 });
    expect((await http.ask("/v3/kv/range", { key: base64("a") })).status).toBe(404);
    const grpc = new GrpcClient(`127.0.0.1:${port}`);
    expect(await statusOfCall(grpc.ask(etcdserverpb.KV, "Range", {}))).toBe(
      "12 unknown service etcdserverpb.KV",
    );
    grpc.close();
  },
);

test("alarms fail the checks that they concern, unless these are excluded", async () => {
  await using one = await startOneMember();
  const http = new HttpClient(one.member);
  const raise = (alarm: string) => http.call("maintenance/alarm", { action: "ACTIVATE", memberID: 1, alarm });
  expect(await http.line("/health")).toBe(HEALTHY);
  await raise("NOSPACE");
  expect(await http.line("/health")).toBe(unhealthy("ALARM NOSPACE"));
  expect(await http.line("/health?exclude=NOSPACE")).toBe(HEALTHY);
  expect(await http.line("/readyz")).toBe("200 ok\n");
  await raise("CORRUPT");
  expect(await http.line("/readyz")).toMatch(
    /^503 \[-\]data_corruption failed: alarm activated: CORRUPT\n\[\+\]/,
  );
  expect(await http.line("/readyz?exclude=data_corruption")).toBe("200 ok\n");
  expect(await http.line("/livez?verbose")).toBe("200 [+]serializable_read ok\nok\n");
  expect(await http.metrics()).toMatchObject({
    etcd_server_health_failures: 1,
    'etcd_server_healthcheck{name="data_corruption",type="readyz"}': 0,
  });
});

test("a member without a majority is alive, but not ready", async () => {
  await using cluster = await LocalCluster.start(2);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  const http = new HttpClient(follower.member);
  expect(await http.line("/readyz")).toBe("200 ok\n");
  expect(await http.metrics()).toMatchObject({ etcd_server_has_leader: 1, etcd_server_is_leader: 0 });
  await cluster.stop(leader.name);
  await until(async () => (await http.metrics())["etcd_server_has_leader"] === 0);
  expect(await http.line("/health")).toBe(unhealthy("RAFT NO LEADER"));
  expect(await http.line("/health?serializable=true")).toBe(HEALTHY);
  expect(await http.line("/livez")).toBe("200 ok\n");
  const [ready, written] = await Promise.all([
    http.line("/readyz/linearizable_read"),
    http.line("/v3/kv/put", { key: "YQ==" }),
  ]);
  expect(ready).toMatch(/^503 \[-\]linearizable_read failed: etcdserver: /);
  expect(written).toMatch(/^503 /);
  const metrics = await http.metrics();
  expect(metrics["etcd_server_read_indexes_failed_total"]).toBeGreaterThan(0);
  expect(metrics["etcd_server_proposals_failed_total"]).toBeGreaterThan(0);
});

test("metrics follow keys, watches, leases and calls", async () => {
  await using cluster = await LocalCluster.start(1, { quotaBytes: 1 << 30 });
  const seat = cluster.get("m1");
  const http = new HttpClient(seat.member);
  for (const key of ["a", "b", "b"]) await put(seat, key, "1");
  expect(await http.metrics()).toMatchObject({ etcd_debugging_mvcc_keys_total: 2 });
  await http.call("kv/deleterange", { key: base64("a"), range_end: base64("c") });
  for (const key of ["a", "a", "c", "d"]) await http.call("kv/put", { key: base64(key) });
  await http.ask("/v3/kv/put", {});
  await http.call("lease/grant", { TTL: 100 });
  using watch = http.stream("watch");
  watch.send({ create_request: { key: base64("a") } });
  await watch.next();
  const metrics = await http.metrics();
  const ofPut = 'grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"';
  expect(metrics).toMatchObject({
    etcd_server_is_leader: 1,
    etcd_server_leader_changes_seen_total: 1,
    etcd_server_quota_backend_bytes: 1 << 30,
    etcd_debugging_mvcc_keys_total: 3,
    etcd_mvcc_put_total: 7,
    etcd_mvcc_delete_total: 1,
    etcd_debugging_mvcc_watcher_total: 1,
    etcd_debugging_mvcc_slow_watcher_total: 0,
    etcd_debugging_mvcc_watch_stream_total: 1,
    etcd_debugging_lease_granted_total: 1,
    [`grpc_server_started_total{${ofPut}}`]: 8,
    [`grpc_server_handled_total{grpc_code="OK",${ofPut}}`]: 7,
    [`grpc_server_handled_total{grpc_code="InvalidArgument",${ofPut}}`]: 1,
    'grpc_server_started_total{grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}': 1,
  });
  expect(metrics["etcd_disk_wal_fsync_duration_seconds_count"]).toBeGreaterThanOrEqual(9);
  expect(metrics["etcd_mvcc_db_total_size_in_bytes"]).toBeGreaterThan(0);
  expect(Object.values(metrics).filter(Number.isNaN)).toEqual([]);
  await until(async () => (await http.metrics())["etcd_server_proposals_pending"] === 0);
});

test("the number of keys is right after a restart and a snapshot from the leader", async () => {
  await using cluster = await LocalCluster.start(3, { snapshotCount: 5, tailCount: 1 });
  const leader = await cluster.leader();
  const { name } = await cluster.follower();
  await put(leader, "first", "");
  await cluster.stop(name);
  for (let at = 0; at < 30; at++) await put(leader, `key-${at}`, "");
  // Time passes only when the leader has written its checkpoint and truncated its log.
  await cluster.clock.pass(100);
  const http = new HttpClient((await cluster.start(name)).member);
  await until(async () => (await http.metrics())["etcd_debugging_mvcc_current_revision"]! >= 32);
  await until(async () => (await http.metrics())["etcd_debugging_mvcc_keys_total"] === 31);
  expect((await http.metrics())["etcd_mvcc_put_total"]).toBeLessThan(31);
});
