/** The metrics that only a keeper of several processes has. */
import { counter, gauge, type Metric } from "@lattice/http/metrics";
import type { Restored } from "@lattice/keeper";
import type { FleetFigures } from "@lattice/keeper-fleet";
import { SECOND_MS } from "@lattice/model/internal/time-units";

export function fleetMetrics(figures: FleetFigures, restored: Restored | undefined): Metric[] {
  const engines = Object.entries(figures.requests);
  return [
    // A *lease* is the row in the database that each living process renews.
    gauge("lattice_keeper_processes", "Processes that have a lease.", figures.processCount),
    gauge(
      "lattice_keeper_outage",
      "1 if an engine, another process or a file of this one fails.",
      Number(figures.outage !== undefined),
    ),
    gauge(
      "lattice_keeper_due_snapshots",
      "Teams of all processes whose snapshot is due, and not yet made.",
      figures.dueSnapshotCount,
    ),
    gauge(
      "lattice_keeper_restored_timestamp_seconds",
      "When the keeper last noticed that its database had lost writes, or 0.",
      (restored?.atMs ?? 0) / SECOND_MS,
    ),
    gauge("lattice_keeper_owned_teams", "Teams that this process owns.", figures.ownedCount),
    gauge(
      "lattice_keeper_forwarded_channels",
      "Channels that it passes to other processes.",
      figures.forwardedCount,
    ),
    counter("lattice_keeper_taken_teams_total", "Teams that it has taken.", figures.takenCount),
    counter(
      "lattice_keeper_lost_teams_total",
      "Teams that it has given up after a fault.",
      figures.lostCount,
    ),
    counter(
      "lattice_keeper_engine_requests_total",
      "Its requests to the database and the bucket.",
      engines.map(([engine, { requestCount }]) => ({ labels: { engine }, value: requestCount })),
    ),
    counter(
      "lattice_keeper_engine_errors_total",
      "Its requests to the database and the bucket that have failed.",
      engines.map(([engine, { errorCount }]) => ({ labels: { engine }, value: errorCount })),
    ),
  ];
}
