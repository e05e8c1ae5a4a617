/** Default options of Raft, and its tick interval. */
import { defaultRaftOptions, type RaftOptions } from "@lattice/raft";
import { APPLY_BYTES } from "../limits.ts";

export function raftOptionsOf(options: Partial<RaftOptions> = {}): RaftOptions {
  return { ...defaultRaftOptions, applyBytesMax: APPLY_BYTES, ...options };
}

/** Short enough for heartbeats and suspicion, and far below what Raft considers a pause. */
export function tickMsOf({ heartbeatMs, electionTimeoutMs }: RaftOptions): number {
  return Math.max(1, Math.min(heartbeatMs / 5, electionTimeoutMs / 20));
}
