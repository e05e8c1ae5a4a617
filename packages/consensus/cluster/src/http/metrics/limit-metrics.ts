/** The limits of a member, and how often they were met. */
import { counter, gauge, type Metric } from "@lattice/http/metrics";
import type { MemberParts } from "../../member/member-parts.ts";

export function* limitMetrics({ limitReports, clientLimits, hub }: MemberParts): Iterable<Metric> {
  const { connections, callsMax, streamsMax } = clientLimits;
  const values = {
    connections: connections.countMax,
    calls: callsMax,
    streams: streamsMax,
    watches: hub.watchersMax,
  };
  yield counter("lattice_limit_met_total", "How often a limit was met.", byLimit(limitReports.counts));
  yield gauge("lattice_limit", "The limits that depend on the machine.", byLimit(Object.entries(values)));
  yield gauge("lattice_client_connections", "Open connections of clients.", connections.count);
}

function byLimit(values: Iterable<readonly [limit: string, value: number]>) {
  return Array.from(values, ([limit, value]) => ({ labels: { limit }, value }));
}
