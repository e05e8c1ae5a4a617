/** Converts errors of a cluster to errors of the command line. */
import { EtcdError, etcdErrorName, GrpcCode, type EtcdErrorName } from "@lattice/etcd-proto";
import { LatticeError, type ErrorCode } from "@lattice/model";

const CODES: ReadonlyMap<number, ErrorCode> = new Map([
  [GrpcCode.CANCELLED, "cancelled"],
  [GrpcCode.INVALID_ARGUMENT, "invalid-argument"],
  [GrpcCode.DEADLINE_EXCEEDED, "timeout"],
  [GrpcCode.NOT_FOUND, "not-found"],
  [GrpcCode.ALREADY_EXISTS, "already-exists"],
  [GrpcCode.PERMISSION_DENIED, "permission-denied"],
  [GrpcCode.RESOURCE_EXHAUSTED, "resource-exhausted"],
  [GrpcCode.FAILED_PRECONDITION, "failed-precondition"],
  [GrpcCode.ABORTED, "conflict"],
  [GrpcCode.OUT_OF_RANGE, "invalid-argument"],
  [GrpcCode.UNIMPLEMENTED, "unimplemented"],
  [GrpcCode.UNAVAILABLE, "unavailable"],
  [GrpcCode.DATA_LOSS, "corrupt"],
  [GrpcCode.UNAUTHENTICATED, "permission-denied"],
]);

const MAJORITY = "a majority of the members must be running and connected (see: cluster status)";
/** Advice for errors whose text has none. */
const HINTS = new Map<EtcdErrorName | undefined, string>([
  ["noLeader", MAJORITY],
  ["timeout", `the request may or may not have succeeded; ${MAJORITY}`],
  ["timeoutDueToLeaderFail", "the request may or may not have succeeded"],
  ["noSpace", "delete keys and compact, or free some disk space"],
  ["userEmpty", "this cluster has users; log in with --user"],
]);

/** Runs `body` and converts its errors to `LatticeError`. */
export async function withLatticeErrors<T>(body: () => Promise<T>): Promise<T> {
  try {
    return await body();
  } catch (error) {
    throw clusterError(error);
  }
}

/** A member may be slow because it is waiting for the others. */
function ofClient(error: LatticeError): LatticeError {
  if (error.code !== "timeout") return error;
  return new LatticeError("timeout", `${error.message}; ${MAJORITY}`, { cause: error });
}

export function clusterError(error: unknown): LatticeError {
  if (!(error instanceof EtcdError)) return ofClient(LatticeError.from(error));
  const hint = HINTS.get(etcdErrorName(error.message));
  const text = hint === undefined ? error.message : `${error.message}; ${hint}`;
  return new LatticeError(CODES.get(error.code) ?? "internal", text, { cause: error });
}
