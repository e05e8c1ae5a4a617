import type { etcdserverpb } from "@lattice/etcd-proto";

/** The server fills in the other fields. */
export function responseHeader(revision: number): etcdserverpb.ResponseHeader {
  return { clusterId: 0n, memberId: 0n, revision: BigInt(revision), raftTerm: 0n };
}
