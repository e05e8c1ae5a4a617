export { startClusterMember } from "./member/start/start-cluster-member.ts";
export { timingOf } from "./member/timing.ts";
export type { ClusterMember } from "./member/running-member.ts";
export { restoreSnapshot, type RestoreOptions } from "./restore/restore-snapshot.ts";
export { abortImport, importEtcd } from "./import/importer/import-etcd.ts";
export type { ImportEvent, ImportOptions } from "./import/importer/import-options.ts";
export { JWT_METHODS, type JwtOptions } from "./auth/jwt-tokens.ts";
export { REQUEST_BYTES_CEILING } from "./limits.ts";
export type { AutoCompaction } from "./member/compaction/compaction-schedule.ts";
export type {
  ClientAddress,
  ClusterMemberOptions,
  Log,
  LogLevel,
  PeerEndpoint,
  StateChecks,
} from "./member/options.ts";
export { ETCD_VERSION } from "./services/etcd-version.ts";
