/** What a node needs to write and follow checkpoints. This entry is not published. */
export type { Archives } from "./base/place.ts";
export type { Span } from "./log/coverage.ts";
export { auditSnapshot } from "./prune/audit.ts";
export {
  checkpointName,
  checkpointOp,
  Checkpoints,
  checkpointsIn,
  isBetter,
  lineOf,
  readCheckpoints,
  replacedBy,
  systemVersion,
  type Checkpoint,
} from "./prune/checkpoints.ts";
export { timeText } from "./past/time-text.ts";
export { coveredEnd } from "./prune/covered-end.ts";
export { forgetDeleted } from "./prune/forget-deleted.ts";
export { offerArchive, reviewArchive, type ArchiveReview } from "./prune/left-behind.ts";
export { hasFileWriteSince, listedFiles } from "./prune/recent-files.ts";
export { copiedSnapshot, type SnapshotSource } from "./prune/snapshot-source.ts";
export { archivesOf, switchStore, withArchive } from "./prune/switch-store.ts";
export { archivedPart, copyArchivedSnapshot, emptySnapshot, writeSnapshot } from "./prune/write-snapshot.ts";
