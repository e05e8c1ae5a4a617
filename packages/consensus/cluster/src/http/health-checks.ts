/** `/health`, `/livez` and `/readyz`, with the checks and texts of etcd. They need no login. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { counter, gauge, type Metric } from "@lattice/http/metrics";
import { LatticeError } from "@lattice/model";
import { stillImporting } from "../import/target/import-errors.ts";
import type { MemberParts } from "../member/member-parts.ts";
import { TEXT_HEADERS, textReply, type Reply } from "./reply.ts";

type Parts = Pick<MemberParts, "machine" | "members" | "leadership" | "port" | "clientLimits">;

/** Returns why the check failed, or undefined. */
type Check = (parts: Parts) => string | undefined | Promise<string | undefined>;

const { AlarmType } = etcdserverpb;

const PROBES: Readonly<Record<string, Readonly<Record<string, Check>>>> = {
  livez: { serializable_read: checkLocalRead },
  readyz: {
    data_corruption: ({ machine }) =>
      machine.alarms.some(({ alarm }) => alarm === AlarmType.CORRUPT)
        ? "alarm activated: CORRUPT"
        : undefined,
    serializable_read: checkLocalRead,
    linearizable_read: checkQuorumRead,
    non_learner: ({ members }) => (members.isLearner ? "not supported for learner" : undefined),
    free_connections: checkConnections,
  },
};

/** etcd lacks these. They are listed only if they fail, so that a healthy member answers like etcd. */
const OWN_CHECKS: ReadonlySet<string> = new Set(["free_connections"]);

interface CheckRecord {
  readonly labels: { readonly name: string; readonly type: string };
  success: number;
  error: number;
  isPassing: boolean;
}

export class HealthChecks {
  readonly #parts: Parts;
  readonly #records = new Map<string, CheckRecord>();
  #successCount = 0;
  #failureCount = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  *pages(): Iterable<readonly [path: string, page: (query: URLSearchParams) => Promise<Reply>]> {
    yield ["/health", (query) => this.#health(query)];
    for (const [type, checks] of Object.entries(PROBES)) {
      const names = Object.keys(checks);
      yield [`/${type}`, (query) => this.#probe(type, names, query)];
      for (const name of names) yield [`/${type}/${name}`, (query) => this.#probe(type, [name], query)];
    }
  }

  *metrics(): Iterable<Metric> {
    const records = [...this.#records.values()];
    yield counter("etcd_server_health_success", "Successful requests for /health.", this.#successCount);
    yield counter("etcd_server_health_failures", "Failed requests for /health.", this.#failureCount);
    yield gauge(
      "etcd_server_healthcheck",
      "1 if the check passed when it last ran.",
      records.map(({ labels, isPassing }) => ({ labels, value: Number(isPassing) })),
    );
    yield counter(
      "etcd_server_healthchecks_total",
      "Runs of each check, by result.",
      records.flatMap(({ labels, success, error }) =>
        Object.entries({ success, error }).map(([status, value]) => ({
          labels: { ...labels, status },
          value,
        })),
      ),
    );
  }

  async #health(query: URLSearchParams): Promise<Reply> {
    const reason = await whyUnhealthy(this.#parts, query);
    const body = JSON.stringify({ health: String(reason === undefined), reason: reason ?? "" });
    if (reason === undefined) this.#successCount += 1;
    else this.#failureCount += 1;
    return reason === undefined ? { status: 200, headers: TEXT_HEADERS, body } : textReply(503, body);
  }

  async #probe(type: string, names: readonly string[], query: URLSearchParams): Promise<Reply> {
    let lines = "";
    let isPassing = true;
    for (const name of names.filter((each) => !query.has("exclude", each))) {
      const why = await PROBES[type]![name]!(this.#parts);
      this.#record({ name, type }, why === undefined);
      if (why === undefined && OWN_CHECKS.has(name)) continue;
      lines += why === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${why}\n`;
      isPassing &&= why === undefined;
    }
    if (!isPassing) return textReply(503, lines);
    return textReply(200, query.has("verbose") ? `${lines}ok` : "ok");
  }

  #record(labels: CheckRecord["labels"], isPassing: boolean): void {
    const key = `${labels.type}/${labels.name}`;
    const record = this.#records.get(key) ?? { labels, success: 0, error: 0, isPassing };
    this.#records.set(key, record);
    record[isPassing ? "success" : "error"] += 1;
    record.isPassing = isPassing;
  }
}

async function whyUnhealthy(parts: Parts, query: URLSearchParams): Promise<string | undefined> {
  const alarms = parts.machine.alarms.map(({ alarm }) => AlarmType[alarm] ?? "UNKNOWN");
  const alarm = alarms.find((name) => !query.has("exclude", name));
  if (alarm !== undefined) return `ALARM ${alarm}`;
  const isLocal = query.get("serializable") === "true";
  if (!isLocal && !parts.leadership.hasLeader) return "RAFT NO LEADER";
  // Supervisors ask with `serializable` whether to restart a member, and a full one is alive.
  const full = isLocal || query.has("exclude", "CONNECTIONS") ? undefined : checkConnections(parts);
  if (full !== undefined) return `CONNECTIONS ${full}`;
  const why = isLocal ? checkLocalRead(parts) : await checkQuorumRead(parts);
  return why === undefined ? undefined : `RANGE ERROR:${why}`;
}

function checkConnections({ clientLimits: { connections } }: Parts): string | undefined {
  return connections.isRefusing
    ? `all ${connections.countMax} are in use, so new clients are refused`
    : undefined;
}

async function checkQuorumRead(parts: Parts): Promise<string | undefined> {
  try {
    await parts.port.readBarrier();
  } catch (error) {
    return LatticeError.from(error).message;
  }
  return parts.machine.isImporting ? stillImporting().message : checkLocalRead(parts);
}

function checkLocalRead({ machine }: Parts): string | undefined {
  try {
    machine.keys.rangeBytes(etcdserverpb.RangeRequest.create({ key: Uint8Array.of(0) }));
    return undefined;
  } catch (error) {
    const { code, message } = LatticeError.from(error);
    // The state is closed while a snapshot replaces it. A supervisor must not restart the member for that.
    return code === "closed" ? undefined : message;
  }
}
