/** How a member refuses calls because of an import. */
import { EtcdError, GrpcCode } from "@lattice/etcd-proto";

const TEXTS = {
  notEmpty:
    "the cluster has had keys or has leases, so the revisions of etcd cannot be kept: import into a new cluster",
  hasStores: "the cluster has data in typed stores, so it is in use: import into a new cluster",
  otherSource: "the cluster is importing from another etcd: continue that import, or end it with --abort",
  takenOver: "another command has taken over the import",
  invalidStep: "the step does not fit the state of the import",
} as const;

export function importRefusal(name: keyof typeof TEXTS): EtcdError {
  return new EtcdError(GrpcCode.FAILED_PRECONDITION, `lattice: ${TEXTS[name]}`);
}

/** Clients take this code to mean that they should try again, or try another endpoint. */
export function stillImporting(): EtcdError {
  const text = 'lattice: the cluster is importing from etcd; it serves keys after "cluster import --switch"';
  return new EtcdError(GrpcCode.UNAVAILABLE, text);
}

/** Reads are refused too, because they would be incomplete or stale. */
export function isRefusedDuringImport(path: string): boolean {
  return /^\/(etcdserverpb\.(KV\/|Watch\/|Lease\/|Maintenance\/Snapshot)|v3lockpb\.|v3electionpb\.)/.test(
    path,
  );
}
