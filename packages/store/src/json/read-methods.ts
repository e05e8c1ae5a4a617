/** The methods that read a JSON store. Its value and each query have one that answers once, and one that follows changes. */
import type { QueryContext, StreamContext } from "../context.ts";
import type { StoreDefinition } from "../define-store.ts";
import type { StateReader } from "../state.ts";
import type { Payload } from "./engine.ts";
import type { Answering } from "./json-queries.ts";
import { watchNameOf, type JsonClient } from "./json-service.ts";

type Answer = (read: StateReader, args: string) => string;
/** The request for the value has no arguments. */
type Request = { readonly args?: string };

export function readMethods(
  valueOf: Answer,
  answers: ReadonlyMap<string, Answering>,
): Pick<StoreDefinition<JsonClient, Payload, true>, "queries" | "streams"> {
  const queries = [...answers].map(([name, { answer }]) => [name, once(answer)] as const);
  const streams = [...answers].map(([name, { answer }]) => [watchNameOf(name), following(answer)] as const);
  return {
    queries: { read: once(valueOf), ...Object.fromEntries(queries) },
    streams: { watch: following(valueOf), ...Object.fromEntries(streams) },
  };
}

function once(answer: Answer) {
  return ({ read }: QueryContext<Payload>, { args = "" }: Request) => ({ value: answer(read, args) });
}

function following(answer: Answer) {
  return async function* (
    context: StreamContext<Payload, true>,
    { args = "" }: Request,
    signal: AbortSignal,
  ) {
    const left = new AbortController();
    try {
      const changes = context.changes(AbortSignal.any([signal, left.signal]));
      let last = answer(context.read, args);
      yield { value: last };
      for await (const _change of changes) {
        if (context.isRebuilding?.() === true) continue;
        const value = answer(context.read, args);
        if (value !== last) yield { value: (last = value) };
      }
    } finally {
      left.abort();
    }
  };
}
