/** The typed client of a store's service, over the calls of a share. */
import { methodsOver, pastTimeMs, refuseStreamAt, type EncodedCall } from "@lattice/rpc/calling";
import type { CallOptions, Methods } from "@lattice/store";
import type { MethodCall, StreamEvent } from "./calls.ts";
import type { Share } from "./share.ts";
import { commandsOf, isStoreService, type CalledType } from "./store-service.ts";

export function storeClient<Client>(share: Share, store: string, type: CalledType<Client>): Methods<Client> {
  const { calls } = share;
  const commands = commandsOf(type);
  const haste = isStoreService(type) && type.readsAtOnce === true ? { atOnce: true } : undefined;
  const call = async (
    request: MethodCall,
    { signal }: CallOptions = {},
  ): Promise<{ message: Uint8Array }> => ({
    message: commands.includes(request.method)
      ? await share.writing(() => calls.request("call", request, { signal, isWrite: true }))
      : await calls.request("call", { ...request, ...haste }, { signal: share.until(signal) }),
  });
  const subscribe = (request: MethodCall, { signal }: CallOptions = {}): AsyncIterable<StreamEvent> =>
    calls.stream("subscribe", request, {
      signal: share.until(signal),
      after: ({ resume }) => ({
        ...request,
        resume,
        first: resume.length === 0 ? share.gapOf(type, request.method) : undefined,
      }),
    });
  return methodsOver({ call, subscribe }, store, type.service);
}

/** The same for an earlier time. */
export function pastClient<Client>(
  share: Share,
  { store, type, time }: { store: string; type: CalledType<Client>; time: Date | number },
): Methods<Client> {
  const atMs = pastTimeMs(time);
  const call = async (
    request: EncodedCall,
    { signal }: CallOptions = {},
  ): Promise<{ message: Uint8Array }> => ({
    message: await share.calls.request("callAt", { ...request, atMs }, { signal: share.until(signal) }),
  });
  return methodsOver({ call, subscribe: ({ method }) => refuseStreamAt(method) }, store, type.service);
}
