/** Single requests to a member in this process, without the retries of a client library. */
import type { GrpcClient } from "../../../packages/consensus/cluster/test/etcd/grpc-client.ts";
import { etcdserverpb } from "../../../packages/consensus/etcd-proto/src/index.ts";

const { KV, Lease, Cluster, Maintenance, SnapshotResponse } = etcdserverpb;

interface Asked {
  readonly client: GrpcClient;
}

export function put(
  { client }: Asked,
  key: string,
  value: string,
  more: object = {},
): Promise<etcdserverpb.PutResponse> {
  return client.ask(KV, "Put", { key: Buffer.from(key), value: Buffer.from(value), ...more });
}

export function range(
  { client }: Asked,
  key: string,
  more: object = {},
): Promise<etcdserverpb.RangeResponse> {
  return client.ask(KV, "Range", { key: Buffer.from(key), ...more });
}

export async function valueOf(asked: Asked, key: string, more: object = {}): Promise<string | undefined> {
  const { kvs } = await range(asked, key, more);
  return kvs[0] && Buffer.from(kvs[0].value).toString();
}

export function askLease<R extends object>({ client }: Asked, name: string, request: object): Promise<R> {
  return client.ask(Lease, name, request);
}

export function askCluster<R extends object>(
  { client }: Asked,
  name: string,
  request: object = {},
): Promise<R> {
  return client.ask(Cluster, name, request);
}

export function askMaintenance<R extends object>(
  { client }: Asked,
  name: string,
  request: object = {},
): Promise<R> {
  return client.ask(Maintenance, name, request);
}

export async function snapshotOf(asked: Asked): Promise<etcdserverpb.SnapshotResponse[]> {
  const parts = await collect(asked, "/etcdserverpb.Maintenance/Snapshot", new Uint8Array());
  return parts.map((bytes) => SnapshotResponse.fromBinary(bytes));
}

/** Sends one request on a stream and returns all answers. */
export async function collect({ client }: Asked, path: string, request: Uint8Array): Promise<Uint8Array[]> {
  return (await client.stream(path, {}).end(request).toArray()) as Uint8Array[];
}

/** Returns "ok", or code and text of the error. */
export async function statusOfCall(call: Promise<unknown>): Promise<string> {
  try {
    await call;
    return "ok";
  } catch (error) {
    if (!(error instanceof Error) || !("code" in error)) throw error;
    return `${String(error.code)} ${error.message.replace(/^\d+ [A-Z_]+: /, "")}`;
  }
}
