/** The answer to `HashKV`, which covers every key, value, revision and lease id. */
import type { etcdserverpb } from "@lattice/etcd-proto";

export interface KeysHash {
  readonly hash: number;
  readonly revision: number;
  readonly compactRevision: number;
}

/** Before 3.6, etcd gives the revision of the hash only in the header. */
export function hashOf({
  hash,
  header,
  hashRevision,
  compactRevision,
}: etcdserverpb.HashKVResponse): KeysHash {
  return {
    hash,
    revision: Number(hashRevision || header!.revision),
    compactRevision: Number(compactRevision),
  };
}
