/** Methods that are built from calls of other methods. */
import { EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { GrpcError, type CallContext, type Method } from "@lattice/grpc-front";
import type { IMessageType } from "@protobuf-ts/runtime";
import { asGrpcError, unaryMethod } from "../services/unary-method.ts";

export interface LocalMethodOptions<Q extends object, R extends object> {
  readonly request: IMessageType<Q>;
  readonly response: IMessageType<R>;
  readonly handle: (request: Q, call: CallContext) => Promise<R>;
}

export function localMethod<Q extends object, R extends object>(options: LocalMethodOptions<Q, R>): Method {
  const { request, response, handle } = options;
  return unaryMethod({
    request,
    response,
    handle: (message, call) =>
      handle(message, call).catch((error: unknown) => Promise.reject(innerError(error))),
  });
}

/**
 * In such methods, etcd replaces the codes of its inner errors with UNKNOWN. We keep UNAVAILABLE, so that
 * clients know that they can retry.
 */
export function innerError(error: unknown): unknown {
  const known = asGrpcError(error);
  if (!(known instanceof GrpcError) || known.code === GrpcCode.UNAVAILABLE) return known;
  return new GrpcError(GrpcCode.UNKNOWN, known.message);
}

/** As in etcd, the own errors of locks and elections have the code UNKNOWN. */
export function plainError(text: string): EtcdError {
  return new EtcdError(GrpcCode.UNKNOWN, text);
}
