/** The typed client of a store's service, over the calls of a tab. */
import { methodsOfStore } from "@lattice/api/calling";
import { kvstore, kvstoreV1 } from "@lattice/kvstore";
import type { CallOptions, Methods, StoreType } from "@lattice/store";
import type { MethodCall, StreamEvent } from "./member/store-calls.ts";
import type { TabShare } from "./tab-share.ts";

type Dynamic = Parameters<typeof methodsOfStore>[0]["dynamic"];

export function storeClient<Client>(
  share: TabShare,
  store: string,
  type: StoreType<Client>,
): Methods<Client> {
  const { calls } = share;
  const commands = [...type.methods.values()]
    .filter(({ kind }) => kind === "command")
    .map(({ info }) => info.name);
  const call = async (
    request: MethodCall,
    { signal }: CallOptions = {},
  ): Promise<{ message: Uint8Array }> => ({
    message: commands.includes(request.method)
      ? await share.writing(() => calls.request("call", request, { signal, isWrite: true }))
      : await calls.request("call", request, { signal: share.until(signal) }),
  });
  const subscribe = (request: MethodCall, { signal }: CallOptions = {}): AsyncIterable<StreamEvent> =>
    calls.stream("subscribe", request, {
      signal: share.until(signal),
      after: ({ resume }) => ({
        ...request,
        resume,
        first: resume.length === 0 ? gapOf(type, request) : undefined,
      }),
    });
  // `methodsOfStore` reads no more than this from the class.
  const service = function () {
    return type.service;
  } as never;
  return methodsOfStore<Client>({ dynamic: { call, subscribe } as unknown as Dynamic }, { store, service });
}

/** A watch that starts again would not report the keys that were deleted meanwhile. */
function gapOf({ type }: StoreType, { method }: MethodCall): Uint8Array | undefined {
  if (type !== kvstore.type || method !== "Watch") return undefined;
  const { WatchEvent, WatchEvent_Kind: Kind } = kvstoreV1;
  return WatchEvent.toBinary(WatchEvent.create({ kind: Kind.GAP }));
}
