/** Metrics of gRPC calls, including those through the gateway, with the names and labels of go-grpc-prometheus. */
import { GrpcCode, type CallCounts, type Method } from "@lattice/grpc-front";
import { counter, type Labels, type Metric, type Sample } from "@lattice/http/metrics";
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

export function* callMetrics(methods: ReadonlyMap<string, Method>): Iterable<Metric> {
  const all = Array.from(methods, ([path, method]) => ({
    labels: labelsOf(path, method),
    counts: method.counts!,
  }));
  const each = (field: Exclude<keyof CallCounts, "handled" | `count${string}`>): Sample[] =>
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
export function openCallCount({ counts }: Method): number {
  return counts!.handled.reduce((open, ended) => open - ended, counts!.started);
}

function labelsOf(path: string, { kind }: Method): Labels {
  const [, service = "", method = ""] = path.split("/");
  const isBidirectional = methodInfoOf(path)?.clientStreaming ?? service.startsWith("grpc.reflection.");
  const type = kind === "unary" ? "unary" : isBidirectional ? "bidi_stream" : "server_stream";
  return { grpc_method: method, grpc_service: service, grpc_type: type };
}
