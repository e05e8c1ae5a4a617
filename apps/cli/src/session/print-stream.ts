/** Calls a method that is a stream, and prints its events. */
import type { LatticeClient } from "@lattice/rpc";
import { toJson, type Json } from "../fields/json.ts";
import { resumeWord, type Resumable } from "../fields/resume-word.ts";
import type { Context } from "../line/context.ts";
import { renderEvent, type RenderOptions } from "../print/reply.ts";
import { jsonText } from "../print/text.ts";
import { AuthorNames } from "./author-names.ts";
import { feedLines, feedWarnings, isChangeFeed, resumeLine } from "./change-feed.ts";
import { isResumable, type StoreMethod } from "./store-methods.ts";

interface StreamCall {
  readonly client: LatticeClient;
  readonly request: {
    readonly store: string;
    readonly method: string;
    readonly message: Uint8Array;
    readonly stale: boolean;
  };
  readonly method: StoreMethod;
  readonly label: string;
}

export async function printStream(context: Context, call: StreamCall): Promise<void> {
  const { client, request, method, label } = call;
  const { output } = context;
  const open = async function* (signal: AbortSignal): AsyncGenerator<string> {
    const names = new AuthorNames(client, request.store, signal);
    let last: object | undefined;
    for await (const reply of client.dynamic.subscribe(request, { signal })) {
      const event = (last = method.reply.fromBinary(reply.message));
      if (output.json) yield jsonText(eventJson(method, event));
      else yield* await names.format((nameOf) => eventLines(method, event, { ...output, nameOf }));
      if (isChangeFeed(method)) for (const text of feedWarnings(method.reply, event)) output.warn(text);
      output.noteShortened();
    }
    if (last !== undefined && !output.json && endsWithResume(call)) yield resumeLine(last as Resumable);
  };
  await context.follow({ label, open });
}

function eventJson(method: StoreMethod, event: object): Json {
  const json = toJson(method.reply, event) as Record<string, Json>;
  return isResumable(method) ? { ...json, resume: resumeWord(event as Resumable) } : json;
}

function eventLines(method: StoreMethod, event: object, options: RenderOptions): string[] {
  if (isChangeFeed(method)) return feedLines(method.reply, event, options);
  if (!options.verbose || !isResumable(method)) return [renderEvent(method.reply, event, options)];
  const fields = method.reply.fields.filter(({ name }) => name !== "resume");
  return [`${renderEvent({ fields }, event, options)}  ${resumeWord(event as Resumable)}`.trimEnd()];
}

/** A stream that was asked to end says where the next one continues. A change feed does so after each step. */
function endsWithResume({ method, request }: StreamCall): boolean {
  const { once } = method.request.fromBinary(request.message) as { once?: unknown };
  return once === true && isResumable(method) && !isChangeFeed(method);
}
