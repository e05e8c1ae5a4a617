/**
 * The HTTP server through which a keeper is monitored. It has no authentication, so its answers name no team and no
 * customer.
 *
 *   /ready    whether a proxy should send connections to this process
 *   /health   whether the operator must act, and why
 *   /metrics  numbers, in the format of Prometheus
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import {
  counter,
  formatMetrics,
  gauge,
  METRICS_TYPE,
  ProcessMetrics,
  type Metric,
} from "@lattice/http/metrics";
import type { KeeperFigures, PushFigures } from "@lattice/keeper";
import { LatticeError, systemErrorName } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import type { Backend } from "./backend.ts";
import type { KeeperLoad } from "./load/keeper-load.ts";

interface Answer {
  readonly status: number;
  readonly text: string;
}

interface Sources {
  readonly backend: Backend;
  readonly load: KeeperLoad;
  readonly processMetrics: ProcessMetrics;
}

const OK: Answer = { status: 200, text: "ok\n" };

/** Port 0 means any free one. */
export async function serveKeeperMetrics(
  backend: Backend,
  { host = "127.0.0.1", port, load }: { host?: string; port: number; load: KeeperLoad },
): Promise<{ url: string; close(): void }> {
  const processMetrics = new ProcessMetrics();
  const server = createServer(({ url = "" }, response) => {
    const [path] = url.split("?");
    const { status, text } = answerFor(path!, { backend, load, processMetrics });
    // That type is plain text, so it suits the other answers too.
    response.writeHead(status, { "content-type": METRICS_TYPE }).end(text);
  });
  const close = (): void => {
    processMetrics[Symbol.dispose]();
    server.close().closeAllConnections();
  };

  await once(server.listen({ host, port, exclusive: true }), "listening").catch((cause: unknown) => {
    close();
    const why = systemErrorName(cause);
    const text = `cannot serve metrics on ${host}:${port} (${why}): choose another address`;
    throw new LatticeError(why === "EADDRINUSE" ? "in-use" : "invalid-argument", text, { cause });
  });

  const isIpv6 = host.includes(":");
  const boundPort = (server.address() as AddressInfo).port;
  return { url: `http://${isIpv6 ? `[${host}]` : host}:${boundPort}/metrics`, close };
}

function answerFor(path: string, sources: Sources): Answer {
  switch (path) {
    case "/ready":
      return readiness(sources);
    case "/health":
      return health(sources);
    case "/metrics":
      return { status: 200, text: formatMetrics(allMetrics(sources)) };
    default:
      return { status: 404, text: "use /metrics, /health or /ready\n" };
  }
}

/**
 * A keeper with one process is always ready. One of several processes needs its *lease*, a row that it renews in their
 * database. Other problems only show in `health`, because the process can still serve or forward clients.
 */
function readiness({ backend }: Sources): Answer {
  const { isReady = true, outage } = backend.health?.() ?? {};
  return isReady ? OK : unavailable(outage ?? "it has no lease");
}

/** Names only the first problem. */
function health({ backend, load }: Sources): Answer {
  const outage = backend.health?.().outage;
  const { isDiskFull, damagedTeamCount } = backend.figures();
  if (outage !== undefined) return unavailable(outage);
  if (isDiskFull) return unavailable("the disk is full, read-only or gone");
  if (load.overload !== undefined) return unavailable(`overloaded, because ${load.overload}`);
  if (damagedTeamCount > 0) return unavailable("a team is damaged: see the log");
  if (backend.isBackupFailing?.() === true) return unavailable("the backup fails: see the log");
  return OK;
}

function unavailable(problem: string): Answer {
  return { status: 503, text: `${problem}\n` };
}

function allMetrics({ backend, load, processMetrics }: Sources): Metric[] {
  return [
    ...keeperMetrics(backend.figures(), backend.freeBytes()),
    ...backend.metrics(),
    ...load.metrics(),
    ...processMetrics.metrics(),
  ];
}

function keeperMetrics(figures: KeeperFigures, freeBytes: number): Metric[] {
  return [
    gauge("lattice_keeper_info", "1, with the version.", [{ labels: { version: VERSION }, value: 1 }]),
    gauge("lattice_keeper_teams", "Teams that it keeps.", figures.teamCount),
    gauge("lattice_keeper_open_teams", "Teams that are open.", figures.openTeamCount),
    gauge("lattice_keeper_load_ratio", "Share of the room for open teams that is in use.", figures.load),
    gauge("lattice_keeper_damaged_teams", "Teams that lack what damage has taken.", figures.damagedTeamCount),
    gauge(
      "lattice_keeper_sessions",
      "Sessions with members, one for each store and device.",
      figures.sessionCount,
    ),
    gauge("lattice_keeper_accounts", "Accounts that have a team.", figures.accountCount),
    gauge("lattice_keeper_full_accounts", "Accounts whose quota is full.", figures.fullAccountCount),
    gauge("lattice_keeper_used_bytes", "Logs and files, as the quotas count them.", figures.usedBytes),
    gauge("lattice_keeper_free_bytes", "Free space on the disk.", freeBytes),
    counter("lattice_keeper_damaged_files_total", "Files in which it has found damage.", figures.damageCount),
    counter(
      "lattice_keeper_refusals_total",
      "Requests to add a team that it has refused.",
      figures.refusalCount,
    ),
    counter("lattice_keeper_openings_total", "Teams that were opened.", figures.openedCount),
    counter(
      "lattice_keeper_failed_openings_total",
      "Teams that could not be opened.",
      figures.failedOpeningCount,
    ),
    ...(figures.push === undefined ? [] : pushMetrics(figures.push)),
  ];
}

function pushMetrics({ ended, retryCount, owedCount }: PushFigures): Metric[] {
  const byOutcome = Object.entries(ended).map(([outcome, value]) => ({ labels: { outcome }, value }));
  return [
    counter("lattice_keeper_pushes_total", "Pushes that have ended, by their outcome.", byOutcome),
    counter("lattice_keeper_push_retries_total", "Posts that have failed, and are repeated.", retryCount),
    gauge("lattice_keeper_owed_pushes", "Pushes that open teams have yet to deliver.", owedCount),
  ];
}
