/** Converts errors of a cluster to errors of the command line. */
import { EtcdError, EtcdErrors, GrpcCode } from "@lattice/etcd-proto";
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
const HINTS: ReadonlyMap<string, string> = new Map([
  [EtcdErrors.noLeader[1], MAJORITY],
  [EtcdErrors.timeout[1], `the request may or may not have succeeded; ${MAJORITY}`],
  [EtcdErrors.timeoutDueToLeaderFail[1], "the request may or may not have succeeded"],
  [EtcdErrors.noSpace[1], "delete keys and compact, or free some disk space"],
  [EtcdErrors.userEmpty[1], "this cluster has users; log in with --user"],
]);

/** Runs `body` and converts its errors to `LatticeError`. */
export async function tellingErrors<T>(body: () => Promise<T>): Promise<T> {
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
  const hint = HINTS.get(error.message);
  const text = hint === undefined ? error.message : `${error.message}; ${hint}`;
  return new LatticeError(CODES.get(error.code) ?? "internal", text, { cause: error });
}
