import { createHash } from "node:crypto";
import { etcdserverpb } from "@lattice/etcd-proto";
import { health, reflection } from "@lattice/proto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import {
  askMaintenance,
  collect,
  put,
  range,
  snapshotOf,
  statusOfCall,
  valueOf,
} from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";

type Alarms = etcdserverpb.AlarmResponse;
const { NOSPACE } = etcdserverpb.AlarmType;
const { GET } = etcdserverpb.AlarmRequest_AlarmAction;

let cluster: LocalCluster;
let seat: TestMember;

beforeAll(async () => {
  cluster = await LocalCluster.start(1, { quotaBytes: 4 << 20 });
  seat = cluster.get("m1");
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("the status describes the member", async () => {
  await put(seat, "k", "1");
  const status = await askMaintenance<etcdserverpb.StatusResponse>(seat, "Status");
  expect(status).toMatchObject({
    version: "3.6.5",
    storageVersion: "3.6.0",
    downgradeInfo: { enabled: false },
    leader: BigInt(seat.member.id),
    errors: [],
    isLearner: false,
  });
  expect(status.raftIndex).toBe(status.raftAppliedIndex);
  expect(status.dbSize).toBeGreaterThan(0n);
  expect(status.dbSizeQuota).toBeGreaterThan(status.dbSize);
  expect(status.header).toMatchObject({ raftTerm: status.raftTerm });
});

test("a snapshot consists of whole sectors and a checksum, as etcd's clients expect, and reports the remaining bytes", async () => {
  for (let at = 0; at < 30; at++) await put(seat, `s${at}`, "x".repeat(10_000));
  const parts = await snapshotOf(seat);
  const file = Buffer.concat(parts.map(({ blob }) => blob));
  expect(file.length % 512).toBe(32);
  expect(file.length).toBeGreaterThan(300_000);
  const content = file.subarray(0, -32);
  expect(createHash("sha256").update(content).digest().equals(file.subarray(-32))).toBe(true);
  expect(parts.at(-1)!.remainingBytes).toBe(0n);
  expect(parts.slice(0, -1).every(({ remainingBytes }) => remainingBytes > 0n)).toBe(true);
  expect(parts.every(({ blob }) => blob.length <= 32 << 10)).toBe(true);
});

test("the hash changes only with the state", async () => {
  const hash = async (): Promise<number> =>
    (await askMaintenance<etcdserverpb.HashResponse>(seat, "Hash")).hash;
  expect(await hash()).toBe(await hash());
  const before = await hash();
  await put(seat, "k", "2");
  expect(await hash()).not.toBe(before);
  await askMaintenance(seat, "Defragment");
  expect(await valueOf(seat, "k")).toBe("2");
});

test("a state over its quota refuses writes and raises an alarm, until it is compacted", async () => {
  const value = "x".repeat(100_000);
  let full = "ok";
  while (full === "ok") full = await statusOfCall(put(seat, "big", value));
  expect(full).toBe("8 etcdserver: mvcc: database space exceeded");
  const { alarms } = await until(async () => {
    const answer = await askMaintenance<Alarms>(seat, "Alarm", { action: GET });
    return answer.alarms.length > 0 && answer;
  });
  expect(alarms).toEqual([{ memberID: BigInt(seat.member.id), alarm: NOSPACE }]);
  const { errors } = await askMaintenance<etcdserverpb.StatusResponse>(seat, "Status");
  expect(errors).toEqual([`memberID:${seat.member.id} alarm:NOSPACE `]);
  expect(await valueOf(seat, "k")).toBe("2");

  // `Hash` writes everything to the file. The compaction then frees more than half of it.
  await askMaintenance(seat, "Hash");
  const { header } = await range(seat, "big");
  await seat.client.ask(etcdserverpb.KV, "Compact", { revision: header!.revision, physical: true });
  const before = await askMaintenance<etcdserverpb.StatusResponse>(seat, "Status");
  await askMaintenance(seat, "Defragment");
  const after = await askMaintenance<etcdserverpb.StatusResponse>(seat, "Status");
  expect(after.dbSize).toBeLessThan(before.dbSize / 2n);
  expect(after.dbSizeInUse).toBeLessThanOrEqual(after.dbSize);
  await put(seat, "big", value);
});

test("health and reflection services answer", async () => {
  const { HealthCheckRequest, HealthCheckResponse, HealthCheckResponse_ServingStatus: Status } = health;
  const check = async (service: string): Promise<number> => {
    const request = HealthCheckRequest.toBinary({ service });
    return HealthCheckResponse.fromBinary(await seat.client.send("/grpc.health.v1.Health/Check", request, {}))
      .status;
  };
  expect(await check("")).toBe(Status.SERVING);
  expect(await check("etcdserverpb.KV")).toBe(Status.SERVING);
  expect(await statusOfCall(check("nothing"))).toBe("5 unknown service");
  for (const version of ["v1", "v1alpha"]) {
    const request = reflection.ServerReflectionRequest.toBinary({
      host: "",
      messageRequest: { oneofKind: "listServices", listServices: "" },
    });
    const [answer] = await collect(
      seat,
      `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`,
      request,
    );
    const { messageResponse } = reflection.ServerReflectionResponse.fromBinary(answer!);
    const names =
      messageResponse.oneofKind === "listServicesResponse"
        ? messageResponse.listServicesResponse.service.map(({ name }) => name)
        : [];
    expect(names).toContain("etcdserverpb.KV");
    expect(names).toContain("v3lockpb.Lock");
  }
});
