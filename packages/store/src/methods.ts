/**
 * Derives the types of a service's methods from its client class, as protobuf-ts generates it. At run time,
 * the class provides the reflection data.
 */
import type { PartialMessage } from "@protobuf-ts/runtime";
import type { RpcTransport, ServerStreamingCall, ServiceInfo, UnaryCall } from "@protobuf-ts/runtime-rpc";
import type { CallOptions } from "./checking-requests.ts";

export { checkingRequests, type CallOptions } from "./checking-requests.ts";

/** A generated client class, such as `KvStoreClient`. */
export type ServiceClass<Client> = new (transport: RpcTransport) => Client & ServiceInfo;

type UnaryTypes<Method> = Method extends (input: infer Request, ...rest: never[]) => infer Call
  ? Call extends UnaryCall<any, infer Reply>
    ? { request: Request; reply: Reply }
    : never
  : never;

type StreamTypes<Method> = Method extends (input: infer Request, ...rest: never[]) => infer Call
  ? Call extends ServerStreamingCall<any, infer Reply>
    ? { request: Request; reply: Reply }
    : never
  : never;

export type UnaryName<Client> = {
  [Name in keyof Client]: [UnaryTypes<Client[Name]>] extends [never] ? never : Name;
}[keyof Client] &
  string;

export type StreamName<Client> = {
  [Name in keyof Client]: [StreamTypes<Client[Name]>] extends [never] ? never : Name;
}[keyof Client] &
  string;

export type UnaryRequest<Client, Name extends keyof Client> = UnaryTypes<Client[Name]>["request"];
export type UnaryReply<Client, Name extends keyof Client> = UnaryTypes<Client[Name]>["reply"];
export type StreamRequest<Client, Name extends keyof Client> = StreamTypes<Client[Name]>["request"];
export type StreamReply<Client, Name extends keyof Client> = StreamTypes<Client[Name]>["reply"];

/** The methods of a store as callers see them, in process or over the network. */
export type Methods<Client> = {
  readonly [Name in UnaryName<Client>]: (
    request: PartialMessage<UnaryRequest<Client, Name> & object>,
    options?: CallOptions,
  ) => Promise<UnaryReply<Client, Name>>;
} & {
  readonly [Name in StreamName<Client>]: (
    request: PartialMessage<StreamRequest<Client, Name> & object>,
    options?: CallOptions,
  ) => AsyncIterable<StreamReply<Client, Name>>;
};

export function serviceInfoOf<Client>(service: ServiceClass<Client>): ServiceInfo {
  // The constructor only stores its transport, so none is needed.
  const { typeName, methods, options } = new service(undefined as unknown as RpcTransport);
  return { typeName, methods, options };
}
