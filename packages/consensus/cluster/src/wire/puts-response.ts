/** Encodes the most frequent `TxnResponse` by hand: that of a transaction which has only put keys. */
import type { etcdserverpb } from "@lattice/etcd-proto";
import { varintBytes, writeVarint, type MaybeLong } from "@lattice/mvcc";

const SUCCEEDED = 0x10;
/** The tags of `TxnResponse.responses`, `ResponseOp.response_put` and `PutResponse.header`, each inside the one before. */
const NESTED = [0x1a, 0x12, 0x0a];
const REVISION = 0x18;
/** A tag and a short length, or a tag and a flag. */
const FIELD_BYTES = 2;

/** `header` includes its tag and length. Returns undefined unless all responses are of puts, without previous values. */
export function encodePutsResponse(
  header: Uint8Array,
  { succeeded, responses }: etcdserverpb.TxnResponse,
): Uint8Array | undefined {
  const revisions: number[] = [];
  let length = header.length + (succeeded ? FIELD_BYTES : 0);
  for (const { response } of responses) {
    const revision = response.oneofKind === "responsePut" ? onlyRevisionOf(response.responsePut) : undefined;
    if (revision === undefined) return undefined;
    revisions.push(revision);
    length += bytesOfPut(revision);
  }
  const out = Buffer.allocUnsafe(length);
  out.set(header);
  let at = header.length;
  if (succeeded) {
    out[at++] = SUCCEEDED;
    out[at++] = 1;
  }
  for (const revision of revisions) at = writePut(out, at, revision);
  return out;
}

/** The header of an operation has nothing but a revision. */
function onlyRevisionOf({ header, prevKv, long }: etcdserverpb.PutResponse & MaybeLong): number | undefined {
  return header === undefined || prevKv !== undefined || long !== undefined
    ? undefined
    : Number(header.revision);
}

function bytesOfPut(revision: number): number {
  return NESTED.length * FIELD_BYTES + 1 + varintBytes(revision);
}

/** Returns the position after it. */
function writePut(out: Uint8Array, start: number, revision: number): number {
  const end = start + bytesOfPut(revision);
  let at = start;
  for (const tag of NESTED) {
    out[at] = tag;
    out[at + 1] = end - at - FIELD_BYTES;
    at += FIELD_BYTES;
  }
  out[at] = REVISION;
  return writeVarint(out, at + 1, revision);
}
