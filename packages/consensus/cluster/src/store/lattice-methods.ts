/** Turns the handlers of a Lattice service into methods of the member's gRPC server. */
import { decodeRequest } from "@lattice/rpc/decoding";
import type { CallContext, Method, StreamCall } from "@lattice/grpc-front";
import { LatticeError, worded, type Wording } from "@lattice/model";
import type { MethodInfo, ServiceInfo } from "@protobuf-ts/runtime-rpc";
import { REQUEST_ELEMENTS_MAX } from "../limits.ts";
import type { ServiceMethods } from "../services/member-port.ts";
import { asGrpcError } from "../services/unary-method.ts";

/** Handlers by the local name of their method. They return replies, possibly with missing fields. */
export type LatticeHandlers = Readonly<
  Record<string, (request: never, call: CallContext) => Promise<object> | AsyncIterable<object>>
>;

/** A handler that decodes its request itself. */
export type EncodedHandler = (
  bytes: Uint8Array,
  call: CallContext,
) => Promise<object> | AsyncIterable<object>;

/** For a service whose requests have few elements. They are decoded before the caller is known. */
export function latticeMethods(
  service: ServiceInfo,
  handlers: LatticeHandlers,
  wording: Wording,
): ServiceMethods {
  return encodedMethods(service, wording, (method) => {
    const handler = handlers[method.localName];
    if (handler === undefined) return () => Promise.reject(unimplemented(service, method));
    return (bytes, call) => handler(decodeRequest(method.I, bytes, REQUEST_ELEMENTS_MAX) as never, call);
  });
}

export function* encodedMethods(
  service: ServiceInfo,
  wording: Wording,
  handlerOf: (method: MethodInfo) => EncodedHandler,
): ServiceMethods {
  for (const method of service.methods) {
    const path = `/${service.typeName}/${method.name}`;
    yield [path, (method.serverStreaming ? stream : unary)(method, handlerOf(method), wording)];
  }
}

function unary({ O }: MethodInfo, handler: EncodedHandler, wording: Wording): Method {
  return {
    kind: "unary",
    handle: async (bytes, call) => {
      try {
        return O.toBinary(O.create(await (handler(bytes, call) as Promise<object>)));
      } catch (error) {
        throw asGrpcError(worded(error, wording));
      }
    },
  };
}

function stream({ O }: MethodInfo, handler: EncodedHandler, wording: Wording): Method {
  return {
    kind: "stream",
    handle: async (call) => {
      const bytes = await only(call);
      try {
        // For an unknown method, the handler returns a promise that rejects.
        const replies = await (handler(bytes, call) as
          | AsyncIterable<object>
          | Promise<AsyncIterable<object>>);
        for await (const reply of replies) {
          if (call.signal.aborted) return;
          if (!call.send(O.toBinary(O.create(reply)))) await call.drained();
        }
      } catch (error) {
        if (!call.signal.aborted) throw asGrpcError(worded(error, wording));
      }
    },
  };
}

async function only({ requests }: StreamCall): Promise<Uint8Array> {
  for await (const request of requests) return request;
  throw new LatticeError("invalid-argument", "the call has no request");
}

function unimplemented({ typeName }: ServiceInfo, { name }: MethodInfo): LatticeError {
  const service = typeName.slice(typeName.lastIndexOf(".") + 1);
  return new LatticeError("unimplemented", `${service}.${name} is not available in a cluster`);
}
