/** The limits and intervals of a member. */
import {
  REQUEST_BYTES_CEILING,
  type AutoCompaction,
  type ClusterMemberOptions,
  type StateChecks,
} from "@lattice/cluster";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";
import { parseGoBoolean, parseGoDurationMs } from "./go-values.ts";
import type { Settings } from "./settings.ts";

const VALUE_BYTES_MAX = 2 << 20;
/** As in etcd. */
const PROGRESS_MS_MIN = 100;
const COMPACT_CHECK_MS = MINUTE_MS;
const TIMER_MS_MAX = 2 ** 31 - 1;

export function tuningOptions(settings: Settings): Partial<ClusterMemberOptions> {
  const count = (name: string) => unlessZero(settings.integer(name, { min: 0 }));
  const quotaBytes = unlessZero(settings.integer("quota-backend-bytes", { min: -Infinity }));
  const progressMs = unlessZero(settings.durationMs("watch-progress-notify-interval"));
  return {
    snapshotCount: settings.isLikeEtcd ? count("snapshot-count") : settings.integer("snapshot-count"),
    tailCount: count("snapshot-catchup-entries"),
    quotaBytes: quotaBytes !== undefined && quotaBytes < 0 ? Number.MAX_SAFE_INTEGER : quotaBytes,
    // Timers wait several election timeouts, and fire at once if that exceeds their range.
    electionTimeoutMs: settings.integer("election-timeout", { max: DAY_MS }),
    heartbeatMs: settings.integer("heartbeat-interval"),
    requestBytesMax: requestBytes(settings),
    streamsMax: count("max-concurrent-streams"),
    txnOpsMax: count("max-txn-ops"),
    learnersMax: settings.integer("max-learners", { min: 0 }),
    watchProgressMs: progressMs && Math.min(Math.max(progressMs, PROGRESS_MS_MIN), TIMER_MS_MAX),
    autoCompaction: autoCompaction(settings),
    stateChecks: stateChecks(settings),
    slowApplyMs: unlessZero(settings.durationMs("warning-apply-duration")),
    slowRequestMs: unlessZero(settings.durationMs("warning-unary-request-duration")),
  };
}

/** A higher limit than the member can keep is no reason not to start: clients get an error for what is too large. */
function requestBytes(settings: Settings): number | undefined {
  const bytes = unlessZero(settings.integer("max-request-bytes", { min: 0 }));
  if (bytes === undefined || bytes <= VALUE_BYTES_MAX) return bytes;
  const whole = bytes > REQUEST_BYTES_CEILING ? `, and a request to ${REQUEST_BYTES_CEILING >> 20} MiB` : "";
  const origin = settings.origin("max-request-bytes");
  settings.warnings.push(`despite ${origin}, one key with its value is limited to just under 2 MiB${whole}`);
  return Math.min(bytes, REQUEST_BYTES_CEILING);
}

function autoCompaction(settings: Settings): AutoCompaction | undefined {
  const name = "auto-compaction-retention";
  const mode = settings.choice("auto-compaction-mode", ["periodic", "revision"]) ?? "periodic";
  const text = settings.value(name) ?? "0";
  const isNumber = /^\d+$/.test(text);
  const retentionMs = isNumber ? Number(text) * HOUR_MS : parseGoDurationMs(text);
  if (retentionMs === 0) return undefined;
  if (mode === "revision") {
    if (isNumber) return { mode, revisions: Number(text) };
    throw settings.invalid(name, "is not a number of revisions; for a duration, use the mode periodic");
  }
  if (retentionMs === undefined)
    throw settings.invalid(name, "is not a number of hours or a duration such as 30m");
  return { mode, retentionMs };
}

function stateChecks(settings: Settings): StateChecks {
  const intervalMs = (name: string) => {
    const ms = unlessZero(settings.durationMs(name));
    return ms && Math.min(ms, TIMER_MS_MAX);
  };
  const isOn = (flag: string, gate: string) => settings.has(flag) || isGateOpen(settings, gate);
  const compactionMs = intervalMs("compact-hash-check-time") ?? COMPACT_CHECK_MS;
  const isAfterCompaction = isOn("experimental-compact-hash-check-enabled", "CompactHashCheck");
  return {
    everyMs: intervalMs("corrupt-check-time"),
    afterCompactionMs: isAfterCompaction ? compactionMs : undefined,
    isBeforeServing: isOn("experimental-initial-corrupt-check", "InitialCorruptCheck"),
  };
}

/** For the gates that are alpha in etcd 3.6. */
function isGateOpen(settings: Settings, name: string): boolean {
  const pairs = settings.list("feature-gates").map((gate) => gate.split("=").map((part) => part.trim()));
  const valueOf = (gate: string) => pairs.findLast(([each]) => each === gate)?.[1];
  return parseGoBoolean(valueOf(name) ?? valueOf("AllAlpha") ?? "false") === true;
}

/** For etcd, 0 means the default. */
function unlessZero(number: number | undefined): number | undefined {
  return number === 0 ? undefined : number;
}
