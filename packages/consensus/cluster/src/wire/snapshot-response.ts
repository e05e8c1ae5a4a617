/** Encodes a `SnapshotResponse` with one copy of its blob, into memory that is not cleared first. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { varintBytes, writeVarint } from "@lattice/mvcc";

const BLOB = 0x1a;
const NOTHING = new Uint8Array(0);

export function encodeSnapshotResponse(message: Omit<etcdserverpb.SnapshotResponse, "version">): Uint8Array {
  const { blob } = message;
  const start = etcdserverpb.SnapshotResponse.toBinary({ ...message, blob: NOTHING, version: "" });
  const out = Buffer.allocUnsafe(start.length + 1 + varintBytes(blob.length) + blob.length);
  out.set(start);
  out[start.length] = BLOB;
  out.set(blob, writeVarint(out, start.length + 1, blob.length));
  return out;
}
