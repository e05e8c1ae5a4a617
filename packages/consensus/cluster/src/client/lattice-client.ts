/**
 * A mesh node's client interface for a cluster, so that code that uses typed stores works with both. All
 * errors are `LatticeError`s. Methods that a cluster does not have fail with `unimplemented`.
 */
import { clientOf, replyStream, unanswered, type LatticeClient } from "@lattice/rpc/calling";
import { EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { LatticeError, type ErrorCode } from "@lattice/model";
import { openClusterClient, type ClusterClientOptions } from "./cluster-client.ts";

/** Does not connect yet. Throws `invalid-argument` for an invalid endpoint. */
export async function openLatticeClient(options: ClusterClientOptions): Promise<LatticeClient> {
  const cluster = await openClusterClient(options);
  return clientOf({
    unary: (method, request, { signal }) =>
      cluster.call(method, request, withSignal(signal)).catch((error: unknown) => {
        const failure = latticeErrorOf(error);
        // A member that times out or loses its leader does not know either whether a write will be applied.
        const isOpen = error instanceof EtcdError && ["unavailable", "timeout"].includes(failure.code);
        throw isOpen ? unanswered(failure, method) : failure;
      }),
    stream: (method, request, { signal }) =>
      replyStream((own) => withLatticeErrors(cluster.stream(method, request, withSignal(own))), signal),
    close: () => cluster.close(),
  });
}

function withSignal(signal: AbortSignal | undefined): { readonly signal?: AbortSignal } {
  return signal === undefined ? {} : { signal };
}

async function* withLatticeErrors(stream: AsyncIterable<object>): AsyncGenerator<object> {
  try {
    yield* stream;
  } catch (error) {
    throw latticeErrorOf(error);
  }
}

const CODES: ReadonlyMap<number, ErrorCode> = new Map([
  [GrpcCode.INVALID_ARGUMENT, "invalid-argument"],
  [GrpcCode.PERMISSION_DENIED, "permission-denied"],
  [GrpcCode.UNAUTHENTICATED, "permission-denied"],
  [GrpcCode.RESOURCE_EXHAUSTED, "resource-exhausted"],
  [GrpcCode.FAILED_PRECONDITION, "failed-precondition"],
  [GrpcCode.UNIMPLEMENTED, "unimplemented"],
  [GrpcCode.UNAVAILABLE, "unavailable"],
  [GrpcCode.DEADLINE_EXCEEDED, "timeout"],
  [GrpcCode.DATA_LOSS, "corrupt"],
]);

function latticeErrorOf(error: unknown): LatticeError {
  if (!(error instanceof EtcdError)) return LatticeError.from(error);
  return new LatticeError(CODES.get(error.code) ?? "internal", error.message, { cause: error });
}
