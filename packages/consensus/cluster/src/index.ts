export { startClusterMember } from "./member/start/start-cluster-member.ts";
export { timingOf, type Timing } from "./member/timing.ts";
export type { ClusterMember, ClusterMemberStatus, Ended } from "./member/running-member.ts";
export { restoreSnapshot, type RestoredMember, type RestoreOptions } from "./restore/restore-snapshot.ts";
export { abortImport, importEtcd } from "./import/importer/import-etcd.ts";
export type { ImportEvent, ImportOptions, ImportResult } from "./import/importer/import-options.ts";
export { JWT_METHODS, type JwtMethod, type JwtOptions } from "./auth/jwt-tokens.ts";
export { REQUEST_BYTES_CEILING } from "./limits.ts";
export type { AutoCompaction } from "./member/compaction/compaction-schedule.ts";
export type {
  ClientAddress,
  ClientEndpoint,
  ClusterMemberOptions,
  InitialCluster,
  Log,
  LogLevel,
  PeerEndpoint,
  StateChecks,
} from "./member/options.ts";
export { ETCD_VERSION } from "./services/etcd-version.ts";
