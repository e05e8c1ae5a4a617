/** Warns about requests that take long to answer, and about entries that take long to apply. */
import type { CallContext } from "@lattice/grpc-front";
import type { Committed, MonotonicClock } from "@lattice/raft-node";
import type { MemberCounts } from "../http/metrics/member-counts.ts";
import { decodeRequest, RequestKind } from "../machine/request.ts";
import type { Log } from "../member/options.ts";
import { SLOW_APPLY_MS, SLOW_REQUEST_MS } from "./limits.ts";
import { RareWarnings } from "./rare-warnings.ts";
import { requestSummary } from "./request-summary.ts";

export interface SlowRequestsOptions {
  readonly slowApplyMs?: number | undefined;
  readonly slowRequestMs?: number | undefined;
  readonly counts: Pick<MemberCounts, "slowApplies">;
  readonly clock: MonotonicClock;
  readonly log: Log;
}

/** These wait for other clients, for any length of time. */
const WAITING: ReadonlySet<string> = new Set(["/v3lockpb.Lock/Lock", "/v3electionpb.Election/Campaign"]);

export class SlowRequests {
  readonly #counts: SlowRequestsOptions["counts"];
  readonly #applyMs: number;
  readonly #requestMs: number;
  readonly #warnings: RareWarnings;

  constructor(options: SlowRequestsOptions) {
    this.#counts = options.counts;
    this.#applyMs = options.slowApplyMs ?? SLOW_APPLY_MS;
    this.#requestMs = options.slowRequestMs ?? SLOW_REQUEST_MS;
    this.#warnings = new RareWarnings(options);
  }

  /** The duration above which a unary call is slow. As in etcd, reading keys counts as applying. */
  limitMsOf(path: string): number {
    if (WAITING.has(path)) return Infinity;
    return path === "/etcdserverpb.KV/Range" ? Math.min(this.#applyMs, this.#requestMs) : this.#requestMs;
  }

  /** To be called for calls above their limit. */
  answered({ path, remote }: CallContext, durationMs: number, request: Uint8Array | undefined): void {
    this.#warnings.warn(path, () => {
      const method = path.slice(path.lastIndexOf("/") + 1);
      // Methods of stores can have the same names as etcd's, and other fields.
      const name = path.startsWith("/etcdserverpb.") ? method : path.slice(1);
      const what = request === undefined ? name : requestSummary(name, request);
      return `slow request: ${what} took ${Math.round(durationMs)} ms, for the client ${remote}`;
    });
  }

  applied(committed: readonly Committed[], durationMs: number): void {
    if (durationMs <= this.#applyMs) return;
    const requests = committed.flatMap((entry) => (entry.kind === "requests" ? entry.requests : []));
    if (requests.length === 0) return;
    this.#counts.slowApplies += 1;
    this.#warnings.warn("apply", () => {
      const among = requests.length === 1 ? "" : `${requests.length} requests, such as `;
      return `slow apply: ${among}${summaryOf(likeliestCause(requests))} took ${Math.round(durationMs)} ms`;
    });
  }
}

/** Requests are applied and timed together. A put does little work, so any other kind is the better guess. */
function likeliestCause(requests: readonly Uint8Array[]): Uint8Array {
  return requests.find(([kind]) => kind !== RequestKind.PUT) ?? requests[0]!;
}

/** A malformed request must not prevent the warning. */
function summaryOf(bytes: Uint8Array): string {
  try {
    const { kind, body } = decodeRequest(bytes);
    const [name] = Object.entries(RequestKind).find(([, each]) => each === kind)!;
    const method = name.toLowerCase().replace(/(?:^|_)(.)/g, (_, first: string) => first.toUpperCase());
    return requestSummary(method, body);
  } catch {
    return "an unknown request";
  }
}
