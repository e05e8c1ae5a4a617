/** Compacts the history on a schedule, while this member leads. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { type MonotonicClock } from "@lattice/raft-node";
import { RequestKind } from "../../machine/request.ts";
import type { ProposeOptions } from "../../services/member-port.ts";
import { compactionSchedule, type AutoCompaction } from "./compaction-schedule.ts";
import type { Log } from "../options.ts";

export interface AutoCompactionParts {
  readonly machine: {
    readonly revision: number;
    readonly keys: { readonly compactRevision: number };
    readonly auth: { readonly revision: number };
  };
  readonly port: { propose(request: ProposeOptions): Promise<unknown> };
  readonly leadership: { readonly isOwn: boolean };
  readonly clock: MonotonicClock;
  readonly log: Log;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
}

export async function compactAutomatically(
  policy: AutoCompaction,
  parts: AutoCompactionParts,
): Promise<void> {
  const { machine, leadership, clock, signal } = parts;
  const schedule = compactionSchedule(policy);
  while (!signal.aborted) {
    const nowMs = clock.nowMs();
    const due = schedule.observe({ nowMs, revision: machine.revision });
    if (due !== undefined && leadership.isOwn && (await compact(due, parts))) schedule.compacted(nowMs);
    await pause(clock, schedule.everyMs);
  }
}

/** Returns whether the history before the revision is gone. */
async function compact(revision: number, parts: AutoCompactionParts): Promise<boolean> {
  const { machine, port, log, signal } = parts;
  try {
    if (revision <= Math.max(1, machine.keys.compactRevision)) return true;
    const body = etcdserverpb.CompactionRequest.toBinary({ revision: BigInt(revision), physical: false });
    // With authentication, a compaction needs a user. The user root then always exists.
    const user = { name: "root", authRevision: machine.auth.revision };
    await port.propose({ kind: RequestKind.COMPACT, body, user });
    log("info", `compacted the history before revision ${revision}`);
    return true;
  } catch (error) {
    const { message } = LatticeError.from(error);
    if (!signal.aborted) log("warn", `cannot compact the history now, and will retry: ${message}`);
    return false;
  }
}
