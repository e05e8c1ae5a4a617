/** Test doubles. Only tests, benchmarks and the simulator may import them. */
export { afterWrite, MemoryRaftStorage, NOTHING_PERSISTED } from "./memory-raft-storage.ts";
