/** Requests about more keys than one step handles, with responses that are made while they are sent. */
import { etcdserverpb as pb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import type { IMessageType, JsonObject } from "@protobuf-ts/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askLease, put, range } from "../../../../../test/harness/clusters/requests.ts";
import { responseJson } from "../../src/http/gateway/response-json.ts";

const KEY_COUNT = 1_500;
const VALUE = "v".repeat(100);
const keys = Array.from({ length: KEY_COUNT }, (_, at) => `k${1000 + at}`);
const ALL = { key: btoa("k"), range_end: btoa("l") };
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
const keysOf = (kvs: readonly { key: Uint8Array }[]): string[] => kvs.map(({ key }) => textOf(key));

let cluster: LocalCluster;
let seat: TestMember;

beforeAll(async () => {
  cluster = await LocalCluster.start(1, { txnOpsMax: KEY_COUNT });
  seat = cluster.all[0]!;
  await askLease(seat, "LeaseGrant", { id: 7n, ttl: 600n });
});

afterAll(() => cluster[Symbol.asyncDispose]());

const txn = (json: object): Promise<pb.TxnResponse> =>
  seat.client.ask(pb.KV, "Txn", pb.TxnRequest.fromJson(json as JsonObject));
const fill = () =>
  txn({ success: keys.map((key) => ({ request_put: { key: btoa(key), value: btoa(VALUE), lease: "7" } })) });

async function expectSameJson<T extends object>(
  path: string,
  body: object,
  type: IMessageType<T>,
  response: T,
) {
  const url = `http://${seat.endpoint}/v3/${path}`;
  const answer = await fetch(url, { method: "POST", body: JSON.stringify(body) });
  expect(await answer.text()).toBe(responseJson(type, type.toBinary(response)));
}

test("a read-only transaction with long ranges, also nested and as JSON", async () => {
  await fill();
  const sorted = { ...ALL, sort_order: "DESCEND", sort_target: "KEY", limit: "1400" };
  const nested = { success: [{ request_range: { key: btoa(keys[0]!) } }, { request_range: sorted }] };
  const request = {
    compare: [{ ...ALL, target: "VALUE", value: btoa(VALUE) }],
    success: [
      { request_range: ALL },
      { request_txn: nested },
      { request_range: { ...ALL, count_only: true } },
    ],
  };
  const response = await txn(request);
  const kvs = (names: string[]) => names.map((name) => ({ key: utf8(name) }));
  const read = (responseRange: object) => ({ response: { responseRange } });
  const inner = [
    read({ kvs: kvs(keys.slice(0, 1)) }),
    read({ kvs: kvs(keys.toReversed().slice(0, 1400)), more: true }),
  ];
  expect(pb.TxnResponse.fromBinary(new Uint8Array(pb.TxnResponse.toBinary(response)))).toMatchObject({
    succeeded: true,
    responses: [
      read({ kvs: kvs(keys), count: 1500n }),
      { response: { responseTxn: { succeeded: true, responses: inner } } },
      read({ kvs: [], count: 1500n }),
    ],
  });
  await expectSameJson("kv/txn", request, pb.TxnResponse, response);
});

test("a transaction that writes returns long previous values", async () => {
  await fill();
  await put(seat, "big", "b".repeat(100_000));
  const { header, responses } = await txn({
    success: [
      { request_put: { key: btoa("big"), prev_kv: true } },
      { request_delete_range: { ...ALL, prev_kv: true } },
      { request_range: ALL },
    ],
  });
  const [replaced, deleted, left] = responses.map(({ response }) =>
    Object.values(response).at(-1),
  ) as unknown as [pb.PutResponse, pb.DeleteRangeResponse, pb.RangeResponse];
  expect(replaced.prevKv?.value).toHaveLength(100_000);
  expect([deleted.deleted, keysOf(deleted.prevKvs)]).toEqual([1500n, keys]);
  expect([left.count, left.header?.revision]).toEqual([0n, header?.revision]);
});

test("writes and reads right behind a long delete are in order", async () => {
  await fill();
  const all = { key: utf8("k"), rangeEnd: utf8("l"), prevKv: true };
  const deleting = seat.client.ask<pb.DeleteRangeResponse>(pb.KV, "DeleteRange", all);
  const { header, prevKv } = await put(seat, keys.at(-1)!, "new", { prevKv: true });
  const { kvs } = await range(seat, "k", { rangeEnd: all.rangeEnd, serializable: true });
  const deleted = await deleting;
  expect([header?.revision, prevKv]).toEqual([deleted.header!.revision + 1n, undefined]);
  expect([keysOf(kvs), keysOf(deleted.prevKvs)]).toEqual([keys.slice(-1), keys]);
});

test("long lists of a lease's keys and of leases", async () => {
  await fill();
  const shown = await askLease<pb.LeaseTimeToLiveResponse>(seat, "LeaseTimeToLive", { id: 7n, keys: true });
  expect([shown.grantedTTL, shown.keys.map(textOf)]).toEqual([600n, keys]);
  const ids = Array.from({ length: 1_001 }, (_, at) => BigInt(at + 8));
  await Promise.all(ids.map((id) => askLease(seat, "LeaseGrant", { id, ttl: 600n })));
  await askLease(seat, "LeaseRevoke", { id: 7n });
  expect((await range(seat, "k", { rangeEnd: utf8("l") })).count).toBe(0n);
  const listed = await askLease<pb.LeaseLeasesResponse>(seat, "LeaseLeases", {});
  expect(listed.leases.map(({ id }) => id)).toEqual(ids);
  await expectSameJson("lease/leases", {}, pb.LeaseLeasesResponse, listed);
});
