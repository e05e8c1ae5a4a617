/** Metrics of gRPC calls, including those through the gateway, with the names and labels of go-grpc-prometheus. */
import { CallCounts, GrpcCode, type Method } from "@lattice/grpc-front";
import { counter, Histogram, type Labels, type Metric, type Sample } from "@lattice/http/metrics";
import type { SlowRequests } from "../../warnings/slow-requests.ts";
import { methodInfoOf } from "../gateway/routes.ts";

/** The names in Go, by code. */
const CODE_NAMES = [
  ...["OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound", "AlreadyExists"],
  ...[
    "PermissionDenied",
    "ResourceExhausted",
    "FailedPrecondition",
    "Aborted",
    "OutOfRange",
    "Unimplemented",
  ],
  ...["Internal", "Unavailable", "DataLoss", "Unauthenticated"],
];

/** Codes that are reported even if they never occurred, because a rate misses the first value of a series. */
const ALERTED_CODES: ReadonlySet<number> = new Set([
  ...[GrpcCode.OK, GrpcCode.UNKNOWN, GrpcCode.DEADLINE_EXCEEDED, GrpcCode.RESOURCE_EXHAUSTED],
  ...[GrpcCode.FAILED_PRECONDITION, GrpcCode.INTERNAL, GrpcCode.UNAVAILABLE, GrpcCode.DATA_LOSS],
]);

const HANDLING_BOUNDS_S = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

export type MeasuredMethod = Method & { readonly counts: CallCounts; readonly durations: Histogram };

/** Returns the same methods, with their calls counted and timed. */
export function measureCalls(
  methods: ReadonlyMap<string, Method>,
  slowRequests: SlowRequests,
): ReadonlyMap<string, MeasuredMethod> {
  const measured = (path: string, method: Method): MeasuredMethod => {
    const counts = new CallCounts();
    const durations = new Histogram(HANDLING_BOUNDS_S);
    const slowMs = method.kind === "unary" ? slowRequests.limitMsOf(path) : Infinity;
    counts.ended = (call, durationMs, request) => {
      durations.observeMs(durationMs);
      if (durationMs > slowMs) slowRequests.answered(call, durationMs, request);
    };
    return { ...method, counts, durations };
  };
  return new Map(Array.from(methods, ([path, method]) => [path, measured(path, method)]));
}

export function* callMetrics(methods: ReadonlyMap<string, MeasuredMethod>): Iterable<Metric> {
  const all = Array.from(methods, ([path, method]) => ({
    labels: labelsOf(path, method),
    counts: method.counts,
    durations: method.durations,
  }));
  const each = (field: Exclude<keyof CallCounts, "handled" | "ended" | `count${string}`>): Sample[] =>
    all.map(({ labels, counts }) => ({ labels, value: counts[field] }));
  const sum = (samples: readonly Sample[]): number => samples.reduce((total, { value }) => total + value, 0);
  const handled = all.flatMap(({ labels, counts }) =>
    CODE_NAMES.flatMap((name, code) => {
      const value = counts.handled[code]!;
      return value > 0 || ALERTED_CODES.has(code) ? [{ labels: { grpc_code: name, ...labels }, value }] : [];
    }),
  );
  yield counter("grpc_server_started_total", "Calls that have started.", each("started"));
  yield counter("grpc_server_handled_total", "Calls that have ended, by status.", handled);
  yield {
    name: "grpc_server_handling_seconds",
    help: "Duration of calls.",
    type: "histogram",
    // Methods that nobody calls would add hundreds of series.
    samples: all.flatMap(({ labels, counts, durations }) =>
      counts.started > 0 ? durations.samples(labels) : [],
    ),
  };
  yield counter("grpc_server_msg_received_total", "Messages from clients.", each("received"));
  yield counter("grpc_server_msg_sent_total", "Messages to clients.", each("sent"));
  yield counter(
    "etcd_network_client_grpc_received_bytes_total",
    "Bytes from clients.",
    sum(each("receivedBytes")),
  );
  yield counter("etcd_network_client_grpc_sent_bytes_total", "Bytes to clients.", sum(each("sentBytes")));
}

/** The calls of a method that have not ended yet. */
export function openCallCount({ counts }: MeasuredMethod): number {
  return counts.handled.reduce((open, ended) => open - ended, counts.started);
}

function labelsOf(path: string, { kind }: Method): Labels {
  const [, service = "", method = ""] = path.split("/");
  const isBidirectional = methodInfoOf(path)?.clientStreaming ?? service.startsWith("grpc.reflection.");
  const type = kind === "unary" ? "unary" : isBidirectional ? "bidi_stream" : "server_stream";
  return { grpc_method: method, grpc_service: service, grpc_type: type };
}
