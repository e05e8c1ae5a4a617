/** Serves the metrics and the health of a keeper. They name no team and no account. */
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
import type { KeeperFigures } from "@lattice/keeper";
import { LatticeError, systemErrorName } from "@lattice/model";
import { VERSION } from "../version.ts";
import type { Backend } from "./backend.ts";
import type { KeeperLoad } from "./load/keeper-load.ts";

export async function serveKeeperMetrics(
  keeper: Backend,
  { host = "127.0.0.1", port, load }: { host?: string; port: number; load: KeeperLoad },
): Promise<{ url: string; close(): void }> {
  const ofProcess = new ProcessMetrics();
  const answer = (path: string): [status: number, text: string] => {
    const { isReady = true, outage } = keeper.state?.() ?? {};
    if (path === "/ready") return isReady ? [200, "ok\n"] : [503, `${outage ?? "it has no lease"}\n`];
    const figures = keeper.figures();
    if (path === "/metrics")
      return [
        200,
        formatMetrics([
          ...keeperMetrics(figures, keeper.freeBytes()),
          ...(keeper.metrics?.() ?? []),
          ...load.metrics(),
          ...ofProcess.metrics(),
        ]),
      ];
    if (path !== "/health") return [404, "use /metrics, /health or /ready\n"];
    if (outage !== undefined) return [503, `${outage}\n`];
    if (figures.isDiskFull) return [503, "the disk is full or gone\n"];
    if (load.overload !== undefined) return [503, `overloaded, because ${load.overload}\n`];
    return figures.damagedTeamCount === 0 ? [200, "ok\n"] : [503, "a team is damaged: see the log\n"];
  };
  const server = createServer(({ url = "" }, response) => {
    const [status, text] = answer(url.split("?")[0]!);
    response.writeHead(status, { "content-type": METRICS_TYPE }).end(text);
  });
  const close = (): void => {
    ofProcess[Symbol.dispose]();
    server.close().closeAllConnections();
  };
  await once(server.listen(port, host), "listening").catch((cause: unknown) => {
    close();
    const text = `cannot serve metrics on ${host}:${port} (${systemErrorName(cause)}): choose another address`;
    throw new LatticeError(systemErrorName(cause) === "EADDRINUSE" ? "in-use" : "invalid-argument", text, {
      cause,
    });
  });
  const bound = (server.address() as AddressInfo).port;
  return { url: `http://${host.includes(":") ? `[${host}]` : host}:${bound}/metrics`, close };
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
    gauge(
      "lattice_keeper_backup_timestamp_seconds",
      "Start of the last backup without an error, or 0.",
      figures.backupMs / 1000,
    ),
    gauge(
      "lattice_keeper_backup_stalled",
      "1 while the backup does not answer.",
      Number(figures.isBackupStalled),
    ),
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
  ];
}
