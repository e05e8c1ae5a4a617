/**
 * The interface of all clients: in process, over the socket and over HTTP. They differ only in how they are
 * created.
 */
import type { MethodInfo, ServiceInfo } from "@protobuf-ts/runtime-rpc";
import { LatticeError } from "@lattice/model/errors";
import {
  DynamicStoreService,
  NodeService,
  StoreService,
  type DynamicStoreServiceClient,
  type NodeServiceClient,
  type StoreServiceClient,
} from "@lattice/proto";
import { checkingRequests, type CallOptions, type Methods } from "@lattice/store/methods";

export interface LatticeClient extends AsyncDisposable {
  readonly node: Methods<NodeServiceClient>;
  readonly store: Methods<StoreServiceClient>;
  readonly dynamic: Methods<DynamicStoreServiceClient>;
  /** Closes the connection, not the node. Running and later calls fail with `closed`. Can be called twice. */
  close(): Promise<void>;
}

/** The transport of a client. Both methods accept partial requests and any signal. */
export interface Caller {
  unary(method: MethodInfo, request: object, options: CallOptions): Promise<object>;
  stream(method: MethodInfo, request: object, options: CallOptions): AsyncIterable<object>;
  close(): Promise<void>;
}

export function clientOf(caller: Caller): LatticeClient {
  const closing = new AbortController();
  const withClosing = (options: CallOptions = {}): CallOptions => ({
    signal: options.signal === undefined ? closing.signal : AbortSignal.any([closing.signal, options.signal]),
  });
  const methodsOf = <Client>(service: ServiceInfo): Methods<Client> =>
    Object.fromEntries(
      service.methods.map((method) => [
        method.localName,
        checkingRequests(method, (request, options) =>
          caller[method.serverStreaming ? "stream" : "unary"](method, request, withClosing(options)),
        ),
      ]),
    ) as Methods<Client>;
  const close = async (): Promise<void> => {
    if (closing.signal.aborted) return;
    closing.abort(new LatticeError("closed", "this client is closed"));
    await caller.close();
  };
  return {
    node: methodsOf(NodeService),
    store: methodsOf(StoreService),
    dynamic: methodsOf(DynamicStoreService),
    close,
    [Symbol.asyncDispose]: close,
  };
}
