/** A member with a small heap gets crowded requests from a client that has not logged in. */
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { suiteDirectory } from "../../harness/temporary-directory.ts";
import { until } from "../../harness/until.ts";
import { LATTICE } from "../../../apps/cli/demo/node-process.ts";
import { daemon } from "../../../packages/proto/src/index.ts";
import {
  calls,
  EtcdClient,
  etcdserverpb as pb,
  lattice,
  TestCluster,
  type ServerProgram,
} from "../../../packages/proof/testkit/src/clusters/index.ts";
import * as crowded from "./crowded.ts";

const { emptyItems, field, jsonList, repeated, unknownFields } = crowded;
const LARGE = 2_000_000;
const TOO_MANY_OPS = "etcdserver: too many operations in txn request";
const has = (excess: string): string => `the request has more than ${excess}: send less at once`;

const program: ServerProgram = {
  name: "lattice",
  command(options) {
    const [node, ...words] = lattice(LATTICE).command(options);
    return [node, crowded.SMALL_HEAP, ...words];
  },
};

function sharedMember(...flags: string[]): () => EtcdClient {
  const directory = suiteDirectory();
  let cluster: TestCluster;
  let client: EtcdClient;
  beforeAll(async () => {
    cluster = await TestCluster.start({ program, size: 1, directory, flags });
    client = new EtcdClient(cluster.addresses[0]!);
  });
  afterEach(async () => {
    expect((await client.call(calls.status, {})).leader).not.toBe(0n);
  });
  afterAll(async () => {
    client.close();
    await cluster.end();
  });
  return () => client;
}

function nestedTxn(depth: number): Uint8Array {
  let txn: Uint8Array = new Uint8Array(0);
  for (let level = 0; level < depth; level++) txn = field(2, field(4, txn));
  return txn;
}

function many<T>(length: number, make: (at: number) => T): T[] {
  return Array.from({ length }, (_, at) => make(at));
}

const read = pb.RequestOp.fromJson({ request_range: { key: "aw==" } });
const inner = (success: pb.RequestOp[]): pb.RequestOp => ({
  request: { oneofKind: "requestTxn", requestTxn: { compare: [], success, failure: [] } },
});

async function post({ channel }: EtcdClient, route: string, body: string): Promise<[number, string]> {
  const response = await fetch(`http://${channel.address}/v3/${route}`, { method: "POST", body });
  return [response.status, await response.text()];
}

function refusesOverGrpc(client: () => EtcdClient): void {
  const txn = "etcdserverpb.KV/Txn";
  const few = has("1024 elements");
  it.each<[string, string, Uint8Array, string]>([
    ["empty compares", txn, emptyItems(LARGE), TOO_MANY_OPS],
    ["compares with a wrong wire type", txn, repeated([0x08, 0], LARGE), TOO_MANY_OPS],
    ["compares in an inner transaction", txn, field(2, field(4, emptyItems(LARGE))), TOO_MANY_OPS],
    ["deep transactions", txn, nestedTxn(5_000), TOO_MANY_OPS],
    ["deep groups", "etcdserverpb.KV/Put", crowded.nestedGroups(1_000), has("512 levels")],
    ["unknown fields", "etcdserverpb.KV/Range", unknownFields(LARGE), few],
    ["unknown fields", "etcdserverpb.Auth/Authenticate", unknownFields(LARGE), few],
    ["empty URLs", "etcdserverpb.Cluster/MemberAdd", emptyItems(LARGE), few],
    [
      "packed filters",
      "etcdserverpb.Watch/Watch",
      field(1, field(5, Buffer.alloc(LARGE))),
      has("4096 fields and numbers"),
    ],
    ["unknown fields", "etcdserverpb.Lease/LeaseKeepAlive", unknownFields(LARGE), few],
    ["unknown fields", "grpc.reflection.v1.ServerReflection/ServerReflectionInfo", unknownFields(LARGE), few],
  ])("refuses %s in %s", async (_, path, bytes, message) => {
    await expect(client().channel.unary(`/${path}`, bytes)).rejects.toMatchObject({ code: 3, message });
  });
}

describe("a member", () => {
  const client = sharedMember("--store", "core:kvstore");
  refusesOverGrpc(client);

  // The member creates its store after it has begun to serve.
  beforeAll(() => until(() => client().channel.unary("/lattice.kvstore.v1.KvStore/List", new Uint8Array(0))));

  const call = daemon.CallRequest.create({ store: "kvstore", method: "Batch", message: emptyItems(LARGE) });
  it.each<[string, Uint8Array, string]>([
    ["lattice.kvstore.v1.KvStore/Batch", emptyItems(LARGE), "65536"],
    ["lattice.kvstore.v1.KvStore/Watch", unknownFields(LARGE), "65536"],
    ["lattice.daemon.v1.DynamicStoreService/Call", daemon.CallRequest.toBinary(call), "65536"],
    ["lattice.daemon.v1.StoreService/List", unknownFields(LARGE), "1024"],
    ["lattice.cluster.v1.Import/Advance", unknownFields(LARGE), "65536"],
  ])("refuses many elements in %s", async (path, bytes, max) => {
    await expect(client().channel.unary(`/${path}`, bytes)).rejects.toThrow(has(`${max} elements`));
  });

  it.each([
    ["kv/txn", `{"compare":${jsonList("{}", 4_000_000)}}`, TOO_MANY_OPS],
    ["kv/range", crowded.jsonNames(10_000), has("4096 fields and numbers")],
    ["kv/range", `{"limit":"${"9".repeat(4_000_000)}"}`, "has more than 100 characters"],
    ["kv/put", `{"a":${crowded.jsonLevels(LARGE)}}`, has("512 levels")],
    ["watch", `{"create_request":{"filters":${jsonList("0", LARGE)}}}`, has("4096 fields and numbers")],
  ])("refuses crowded JSON at %s", async (route, body, message) => {
    expect(await post(client(), route, body)).toEqual([400, expect.stringContaining(message)]);
  });

  it("runs transactions that are as wide and as deep as --max-txn-ops allows", async () => {
    const ops = many(64, () => read);
    const branch = many(64, () => inner(ops));
    const { responses } = await client().call(calls.txn, { success: branch, failure: branch });
    expect(responses).toHaveLength(64);
    await client().channel.unary(calls.txn.path, nestedTxn(128));
  });
});

describe("a member on node:http2 with a high --max-txn-ops", () => {
  const client = sharedMember("--front", "native", "--max-txn-ops", "35000");
  refusesOverGrpc(client);

  it("runs a transaction with that many operations, also from JSON", async () => {
    const failure = many(35_000, () => read);
    expect(await client().call(calls.txn, { failure })).toMatchObject({ succeeded: true });
    const body = JSON.stringify({ failure: failure.map(() => ({ request_range: { key: "aw==" } })) });
    expect(await post(client(), "kv/txn", body)).toEqual([200, expect.stringContaining('"succeeded":true')]);
  });
});
