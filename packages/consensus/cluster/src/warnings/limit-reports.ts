/** Counts each time that a limit is met, and logs it at most once a minute. All parts of a member report here. */
import type { FrontLimit } from "@lattice/grpc-front";
import type { PeerLimit } from "@lattice/raft-net";
import { LIMIT_LOG_MS } from "../limits.ts";
import { RareWarnings } from "./rare-warnings.ts";
import type { Log } from "../member/options.ts";

type MemberLimit =
  | "watches"
  | "queued-requests"
  | "store-writes"
  | "json-requests"
  | "logins"
  | "tokens"
  | "sessions";

export type Limit = FrontLimit | PeerLimit | MemberLimit;

const MORE_MEMORY = "give the member a larger heap (--max-old-space-size in NODE_OPTIONS)";

/** What happened, and what to do. docs/reference/limits.md has the values. */
const TEXTS: Readonly<Record<Limit, string>> = {
  connections:
    "a client's connection was refused; raise the limit of open files (ulimit -n), or use other members too",
  "idle-connections":
    "an idle connection was closed for a new one; raise the limit of open files (ulimit -n)",
  streams:
    "further calls of a connection must wait; raise --max-concurrent-streams, or open more connections",
  calls: `a call was refused because too many are open; ${MORE_MEMORY}`,
  watches: `a watch was refused because too many are open; ${MORE_MEMORY}`,
  "request-bytes": "a call was refused because too many requests are unread; send less at once",
  "json-requests":
    "a request in JSON was refused because too many large ones are arriving; send less at once",
  "answer-bytes": "a call was ended because its client has too many unread answers; ask for less at once",
  "long-answers": "a large answer waits for others of its connection; open more connections",
  "unread-answers": "a call or connection was ended because its client received nothing for a minute",
  "silent-clients":
    "a connection was closed because its client did not respond in time; it is gone or overloaded",
  "useless-frames": "a connection was closed because of too many pings, cancellations or invalid frames",
  headers: "a call was refused because its headers are too large",
  "pipelined-requests":
    "a connection was closed because it sent too many requests ahead; open more connections",
  "queued-requests": "a read or write was refused because too many wait for the cluster; send less at once",
  "store-writes": "a write was refused because too many wait for its store; send less at once",
  logins: "a login was refused because too many passwords wait to be checked; reuse tokens",
  tokens:
    "a token was forgotten early, so its client must log in again; reuse tokens, or use --auth-token jwt",
  sessions: "a write was refused because its session was forgotten; reuse sessions",
  "peer-queue":
    "a message to another member was dropped because too many wait; check that member and the network",
  "peer-calls": "a call between members was refused because too many are open; check the leader",
  "peer-strangers": "a connection to the peer port was refused because too many non-members are connected",
};

export class LimitReports {
  readonly #warnings: RareWarnings;
  readonly #counts = new Map(Object.keys(TEXTS).map((limit) => [limit as Limit, 0]));

  constructor(log: Log, nowMs: () => number) {
    this.#warnings = new RareWarnings({ log, clock: { nowMs }, gapMs: LIMIT_LOG_MS });
  }

  /** Includes the limits that were never met. */
  get counts(): ReadonlyMap<Limit, number> {
    return this.#counts;
  }

  readonly met = (limit: Limit): void => {
    this.#counts.set(limit, this.#counts.get(limit)! + 1);
    this.#warnings.warn(limit, () => `met the limit "${limit}": ${TEXTS[limit]}`);
  };
}
