/** Metrics of the connections to other members, with etcd's names and labels. */
import { counter, gauge, type Labels, type Metric, type Sample } from "@lattice/http/metrics";
import type { PeerTraffic } from "@lattice/raft-net";
import { idText } from "../../member/start/identity.ts";
import type { MemberParts } from "../../member/member-parts.ts";

export function* peerMetrics({ id, traffic, counts }: MemberParts): Iterable<Metric> {
  const to = (other: string): Labels => ({ To: other });
  const from = (other: string): Labels => ({ From: other });
  const both = (other: string): Labels => ({ Local: idText(id), Remote: other });
  const each = (labelsOf: typeof to, field: Exclude<keyof PeerTraffic, "lastFailure">): Sample[] =>
    Array.from(traffic, ([other, its]) => ({ labels: labelsOf(idText(other)), value: Number(its[field]) }));
  yield gauge("etcd_network_active_peers", "1 if the other member is connected.", each(both, "isUp"));
  yield counter("etcd_network_disconnected_peers_total", "Lost connections.", each(both, "losses"));
  yield counter("etcd_network_peer_sent_bytes_total", "Bytes to a member.", each(to, "sentBytes"));
  yield counter(
    "etcd_network_peer_received_bytes_total",
    "Bytes from a member.",
    each(from, "receivedBytes"),
  );
  yield counter(
    "etcd_network_peer_sent_failures_total",
    "Dropped messages and failed attempts to connect.",
    each(to, "sendFailures"),
  );
  yield counter(
    "etcd_network_peer_received_failures_total",
    "Connections from a member that ended with an error.",
    each(from, "receiveFailures"),
  );
  yield {
    name: "etcd_network_peer_round_trip_time_seconds",
    help: "Time until a member answers a ping.",
    type: "histogram",
    samples: [...traffic.keys()].flatMap((other) => counts.roundTripsTo(other).samples(to(idText(other)))),
  };
}
