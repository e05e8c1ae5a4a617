/** Notices when the event loop did not run for so long that heartbeats are late. */
import type { MonotonicClock } from "@lattice/raft-node";
import type { MemberCounts } from "../http/metrics/member-counts.ts";
import type { Log } from "../member/options.ts";
import { BLOCKED_MS_MIN } from "./limits.ts";
import { RareWarnings } from "./rare-warnings.ts";

export interface WarnOfBlocksOptions {
  readonly heartbeatMs: number;
  readonly leadership: { readonly isOwn: boolean };
  readonly traffic: { readonly size: number };
  readonly counts: Pick<MemberCounts, "lateHeartbeats">;
  readonly clock: MonotonicClock;
  readonly log: Log;
  readonly signal: AbortSignal;
}

export function warnOfBlocks(options: WarnOfBlocksOptions): void {
  const { heartbeatMs, leadership, traffic, counts, clock, signal } = options;
  const warnings = new RareWarnings(options);
  // As in etcd, a heartbeat is late after twice its interval.
  const limitMs = Math.max(BLOCKED_MS_MIN, 2 * heartbeatMs);
  const everyMs = limitMs / 4;
  const poll = (): void => {
    const sinceMs = clock.nowMs();
    const sinceCpu = process.cpuUsage();
    // Read before the block, which can end the leadership.
    const followers = leadership.isOwn ? traffic.size : 0;
    clock.after(everyMs, () => {
      if (signal.aborted) return;
      const gapMs = clock.nowMs() - sinceMs;
      if (gapMs > limitMs) {
        counts.lateHeartbeats += followers;
        warnings.warn("block", () => {
          const { user, system } = process.cpuUsage(sinceCpu);
          const cause =
            (user + system) / 1_000 > gapMs / 2
              ? "the member was busy"
              : "the member waited for a processor, memory or the disk";
          const effect = followers > 0 ? ", so heartbeats were late" : "";
          return `the event loop was blocked for about ${Math.round(gapMs - everyMs / 2)} ms${effect}: ${cause}`;
        });
      }
      poll();
    });
  };
  poll();
}
