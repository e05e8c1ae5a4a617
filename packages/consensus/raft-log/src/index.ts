export { SECTOR_BYTES } from "./limits.ts";
export { LogWriter, type SegmentWrite } from "./log-writer.ts";
export { recoverLog } from "./recover-log.ts";
export { openRaftLog } from "./open-raft-log.ts";
