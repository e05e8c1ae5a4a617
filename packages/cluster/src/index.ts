export { startClusterMember } from "./member/start-cluster-member.ts";
export { timingOf, type Timing } from "./member/timing.ts";
export type { ClusterMember, ClusterMemberStatus, Ended } from "./member/running-member.ts";
export { restoreSnapshot, type RestoredMember, type RestoreOptions } from "./restore/restore-snapshot.ts";
export { abortImport, importEtcd } from "./import/importer/import-etcd.ts";
export type { ImportEvent, ImportOptions, ImportResult } from "./import/importer/import-options.ts";
export type {
  ClientEndpoint,
  ClusterMemberOptions,
  InitialCluster,
  Log,
  LogLevel,
  PeerEndpoint,
} from "./member/options.ts";
