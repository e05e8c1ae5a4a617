import { LatticeError } from "@lattice/model";
import { ELECTION_TIMEOUT_MS_DEFAULT, HEARTBEAT_MS_DEFAULT } from "../limits.ts";
import type { ClusterMemberOptions } from "./options.ts";

export interface Timing {
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
}

/**
 * Fills in the defaults. Throws `invalid-argument` unless the election timeout is longer than the heartbeat
 * interval. Otherwise members would start elections although their leader is alive.
 */
export function timingOf({
  electionTimeoutMs = ELECTION_TIMEOUT_MS_DEFAULT,
  heartbeatMs = HEARTBEAT_MS_DEFAULT,
}: Pick<ClusterMemberOptions, keyof Timing>): Timing {
  if (heartbeatMs < electionTimeoutMs) return { electionTimeoutMs, heartbeatMs };
  throw new LatticeError(
    "invalid-argument",
    "--election-timeout must be longer than --heartbeat-interval, best ten times as long",
  );
}
