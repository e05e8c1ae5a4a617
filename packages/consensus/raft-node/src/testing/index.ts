/** Test doubles. Only tests, benchmarks and the simulator may import them. */
export { MemorySnapshotFiles } from "./memory-snapshot-files.ts";
export { MemoryTimelineFile } from "./memory-timeline-file.ts";
