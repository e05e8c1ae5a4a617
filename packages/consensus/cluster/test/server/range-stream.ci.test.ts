import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startOneMember, type OneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { statusOfCall } from "../../../../../test/harness/clusters/requests.ts";
import { openClusterClient, type ClusterClient } from "../../src/client/index.ts";

const { RangeRequest, RangeResponse, PutRequest, RangeRequest_SortOrder: Order } = etcdserverpb;
const ALL = { key: utf8("k"), rangeEnd: utf8("l") };
const KEY_COUNT = 100;

let one: OneMember;
let client: ClusterClient;

function put(at: number, fill: number): Promise<etcdserverpb.PutResponse> {
  return client.kv.put(PutRequest.create({ key: utf8(`k${at}`), value: Buffer.alloc(100_000, fill) }));
}

async function partsOf(request: Partial<etcdserverpb.RangeRequest>): Promise<etcdserverpb.RangeResponse[]> {
  const parts: etcdserverpb.RangeResponse[] = [];
  for await (const { rangeResponse } of client.kv.rangeStream(RangeRequest.create(request)))
    parts.push(rangeResponse!);
  return parts;
}

/** Protobuf merges messages that follow each other. The result is encoded, which is fast to compare. */
function merged(parts: readonly etcdserverpb.RangeResponse[]): Buffer {
  const joined = Buffer.concat(parts.map((part) => RangeResponse.toBinary(part)));
  return Buffer.from(RangeResponse.toBinary(RangeResponse.fromBinary(joined)));
}

beforeAll(async () => {
  one = await startOneMember();
  client = await openClusterClient({ endpoints: [one.endpoint], timeoutMs: 60_000 });
  await Promise.all(Array.from({ length: KEY_COUNT }, (_, at) => put(at, 1)));
});

afterAll(async () => {
  await client.close();
  await one[Symbol.asyncDispose]();
});

test.each([
  ["all keys", ALL],
  ["a limit", { ...ALL, limit: 7n, sortOrder: Order.ASCEND }],
  ["an old revision", { ...ALL, revision: 9n, serializable: true }],
  ["only keys", { ...ALL, keysOnly: true }],
  ["only the count", { ...ALL, countOnly: true }],
  ["no key", { key: utf8("none") }],
])("the parts merge into the answer of Range, and only the last has a header: %s", async (_, request) => {
  const parts = await partsOf(request);
  const whole = await client.kv.range(RangeRequest.create(request));
  expect(merged(parts).equals(merged([whole]))).toBe(true);
  for (const { header, more, count } of parts.slice(0, -1))
    expect([header, more, count]).toEqual([undefined, false, 0n]);
  expect(Math.max(...parts.map((part) => RangeResponse.toBinary(part).length))).toBeLessThan(200_000);
});

test("requests that etcd refuses get its errors", async () => {
  expect(await statusOfCall(partsOf({}))).toBe("3 etcdserver: key is not provided");
  expect(await statusOfCall(partsOf({ ...ALL, revision: 9_999n }))).toContain("future revision");
  expect(await statusOfCall(partsOf({ ...ALL, sortOrder: Order.DESCEND }))).toBe(
    "12 RangeStream does not support custom sort orders",
  );
  expect(await statusOfCall(partsOf({ ...ALL, minModRevision: 2n }))).toBe(
    "12 RangeStream does not support revision filters",
  );
});

test("a stream keeps its revision while its keys are changed and compacted", async () => {
  const fills: number[] = [];
  for await (const { rangeResponse } of client.kv.rangeStream(RangeRequest.create(ALL))) {
    if (fills.length === 0) {
      const { header } = await put(KEY_COUNT - 1, 2);
      await client.kv.compact({ revision: header!.revision, physical: true });
    }
    fills.push(...rangeResponse!.kvs.map(({ value }) => value[0]!));
  }
  expect(fills).toEqual(Array.from({ length: KEY_COUNT }, () => 1));
});
