/** Decodes and encodes the messages of an etcd method, and converts its errors for the gRPC server. */
import { EtcdError } from "@lattice/etcd-proto";
import {
  GrpcCode,
  GrpcError,
  type Answer,
  type CallContext,
  type Method,
  type StreamCall,
} from "@lattice/grpc-front";
import { binaryExcess } from "@lattice/proto";
import type { IMessageType } from "@protobuf-ts/runtime";
import { elementsMaxOf, refuseExcess } from "../wire/request-bounds.ts";

export interface UnaryMethodOptions<Q extends object, R extends object> {
  readonly request: IMessageType<Q>;
  readonly response: IMessageType<R>;
  /** Rejects with an `EtcdError`. */
  readonly handle: (request: Q, call: CallContext) => Promise<R>;
  /** Default: the whole response at once. */
  readonly encode?: ((response: R) => Answer) | undefined;
}

export function unaryMethod<Q extends object, R extends object>(options: UnaryMethodOptions<Q, R>): Method {
  const { request, response, handle, encode = (each: R) => response.toBinary(each) } = options;
  return {
    kind: "unary",
    handle: async (bytes, call) => {
      const message = decodeMessage(request, bytes);
      try {
        return encode(await handle(message, call));
      } catch (error) {
        throw asGrpcError(error);
      }
    },
  };
}

/** Returns a function that makes a unary method of the service, with its path. */
export function unaryMethodsOf(service: string) {
  return <Q extends object, R extends object>(
    name: string,
    request: IMessageType<Q>,
    response: IMessageType<R>,
    handle: (request: Q, call: CallContext) => Promise<R>,
  ): [path: string, method: Method] => [`/${service}/${name}`, unaryMethod({ request, response, handle })];
}

/** Returns the request of a call in which only the answer is a stream. */
export async function onlyRequest(call: StreamCall): Promise<Uint8Array> {
  for await (const bytes of call.requests) return bytes;
  throw new GrpcError(GrpcCode.INTERNAL, "the call ended without a request");
}

/** Throws grpc-go's error if the bytes are not such a message, and refuses one with too many elements. */
export function decodeMessage<T extends object>(
  type: Pick<IMessageType<T>, "typeName" | "fields" | "fromBinary">,
  bytes: Uint8Array,
  elementsMax: number = elementsMaxOf(type),
): T {
  refuseExcess(type, binaryExcess(type, bytes, elementsMax));
  try {
    return type.fromBinary(bytes);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new GrpcError(GrpcCode.INTERNAL, `grpc: failed to unmarshal the received message: ${why}`);
  }
}

export function asGrpcError(error: unknown): unknown {
  return error instanceof EtcdError ? new GrpcError(error.code as GrpcCode, error.message) : error;
}
