import type { CallContext, Handlers, ServiceHandlers } from "@lattice/rpc";

export interface Call {
  /** The method's name in code, such as `getStatus`. */
  readonly name: string;
  readonly isStream: boolean;
  readonly request: {
    readonly store?: string;
    readonly rootsOnly?: boolean;
    readonly oneWrite?: boolean;
    readonly versionOnly?: boolean;
  };
}

type Handler = (request: Call["request"], context: CallContext) => unknown;

/** Makes each call wait for what `waitOf` returns, if anything. */
export function waiting<Client>(
  { service, methods }: ServiceHandlers<Client>,
  waitOf: (call: Call) => Promise<unknown> | undefined,
): ServiceHandlers<Client> {
  const handlers = { ...methods } as Record<string, Handler>;
  for (const { localName: name, serverStreaming: isStream } of service.methods) {
    const run = handlers[name]!;
    handlers[name] = (request, context) => {
      const wait = waitOf({ name, isStream, request });
      if (wait === undefined) return run(request, context);
      const begin = async (): Promise<unknown> => {
        await wait;
        context.signal.throwIfAborted();
        return run(request, context);
      };
      return isStream ? streamOf(begin) : begin();
    };
  }
  return { service, methods: handlers as Handlers<Client> };
}

async function* streamOf(begin: () => Promise<unknown>): AsyncIterable<unknown> {
  yield* (await begin()) as AsyncIterable<unknown>;
}
