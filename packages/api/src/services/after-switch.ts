import type { Node } from "@lattice/node";
import type { CallContext, Handlers, ServiceHandlers } from "../handlers.ts";

type Unary = (request: { readonly store?: string }, context: CallContext) => Promise<object>;

/** Makes the unary calls for a store wait while a rebuild switches its files, so that they do not fail. */
export function afterSwitch<Client>(
  node: Node,
  { service, methods }: ServiceHandlers<Client>,
): ServiceHandlers<Client> {
  const waiting = { ...methods } as unknown as Record<string, Unary>;
  for (const { localName } of service.methods.filter((method) => !method.serverStreaming)) {
    const run = waiting[localName]!;
    waiting[localName] = (request, context) => {
      const switched = request.store === undefined ? undefined : node.whenSwitched(request.store);
      if (switched === undefined) return run(request, context);
      return switched.then(() => {
        context.signal.throwIfAborted();
        return run(request, context);
      });
    };
  }
  return { service, methods: waiting as unknown as Handlers<Client> };
}
