/**
 * The buckets of etcd's database, which are the same in 3.4, 3.5 and 3.6. Numbers in them are big-endian.
 *
 *   key        main u64 ‖ "_" ‖ sub u64, and "t" for a delete  → `mvccpb.KeyValue`
 *   meta       scheduledCompactRev, finishedCompactRev         → a revision, as in `key`
 *   lease      id u64                                          → `leasepb.Lease`
 *   auth       authEnabled → 0 or 1;  authRevision → u64
 *   authUsers  name                                            → `authpb.User`
 *   authRoles  name                                            → `authpb.Role`
 *   lattice    table ‖ 00 ‖ key                                → a row that only Lattice has; etcd ignores it
 */
import { readU64be, utf8, writeU64be } from "@lattice/model";
import { REVISION_MAX, type LeaseRow, type StoredChange } from "@lattice/mvcc";
import { MessageType, ScalarType } from "@protobuf-ts/runtime";
import { SESSION_TABLES } from "../sessions/sessions.ts";
import { STORE_TABLES } from "../store/store-rows.ts";

export const EtcdBucket = {
  KEY: "key",
  META: "meta",
  LEASE: "lease",
  AUTH: "auth",
  USERS: "authUsers",
  ROLES: "authRoles",
  LATTICE: "lattice",
} as const;

/** They describe the old cluster. etcd's restore expects them, and fills them itself. */
export const EMPTY_BUCKETS: readonly string[] = ["alarm", "cluster", "members", "members_removed"];

/** The tables in the bucket `lattice`. The cluster version is a row of the stores. */
export const OWN_TABLES: readonly string[] = [...SESSION_TABLES, ...STORE_TABLES].toSorted();

export const FINISHED_COMPACTION: Uint8Array = utf8("finishedCompactRev");
export const SCHEDULED_COMPACTION: Uint8Array = utf8("scheduledCompactRev");
export const AUTH_ENABLED: Uint8Array = utf8("authEnabled");
export const AUTH_REVISION: Uint8Array = utf8("authRevision");

export type RevisionKey = Omit<StoredChange, "keyValue">;

const REVISION_BYTES = 17;
const UNDERSCORE = 0x5f;
const TOMBSTONE = 0x74;

export function encodeRevisionKey({ main, sub, isDelete }: RevisionKey): Uint8Array {
  const key = new Uint8Array(REVISION_BYTES + Number(isDelete));
  writeU64be(key, main, 0);
  key[8] = UNDERSCORE;
  writeU64be(key, sub, 9);
  if (isDelete) key[REVISION_BYTES] = TOMBSTONE;
  return key;
}

/** Returns undefined if the bytes are not a revision. */
export function decodeRevisionKey(key: Uint8Array): RevisionKey | undefined {
  const isDelete = key[REVISION_BYTES] === TOMBSTONE;
  if (key.length !== REVISION_BYTES + Number(isDelete) || key[8] !== UNDERSCORE) return undefined;
  const main = Number(readU64be(key, 0));
  const sub = Number(readU64be(key, 9));
  return main <= REVISION_MAX ? { main, sub, isDelete } : undefined;
}

const INT64 = { kind: "scalar", T: ScalarType.INT64, L: 0 } as const;
const Lease = new MessageType<{ id: bigint; ttl: bigint; remaining: bigint }>("leasepb.Lease", [
  { no: 1, name: "id", ...INT64 },
  { no: 2, name: "ttl", ...INT64 },
  { no: 3, name: "remaining", ...INT64 },
]);

export function encodeLease({ id, ttlSeconds, remainingSeconds }: LeaseRow): Uint8Array {
  return Lease.toBinary({ id, ttl: BigInt(ttlSeconds), remaining: BigInt(remainingSeconds) });
}

export function decodeLease(bytes: Uint8Array): LeaseRow {
  const { id, ttl, remaining } = Lease.fromBinary(bytes);
  const remainingSeconds = Math.max(0, Number(remaining < ttl ? remaining : ttl));
  return { id, ttlSeconds: Number(ttl), remainingSeconds };
}
