/**
 * Implements `cluster store`, which calls the methods of a cluster's stores like those of a node's stores.
 */
import type { LatticeClient } from "@lattice/rpc";
import { LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { alignRows } from "../print/table.ts";
import { escapeText } from "../print/text.ts";
import { Session } from "../session/session.ts";
import { clientOptions } from "./client.ts";

export async function list(context: Context, args: CommandArguments): Promise<void> {
  await using client = await openClient(context, args);
  const reply = await client.store.list({}, { signal: context.signal }).catch(explainIfStoreless);
  context.output.show("ListStoresReply", reply, () =>
    alignRows(
      reply.stores.map(({ name, type, problem }) => [
        escapeText(name),
        escapeText(type),
        escapeText(problem),
      ]),
    ),
  );
}

export async function call(context: Context, args: CommandArguments): Promise<void> {
  const name = args.text("name");
  const words = args.list("method");
  const { session, output, signal } = context;
  const inner = new Session({
    ...session.options,
    json: output.json,
    verbose: output.verbose,
    bytes: output.bytes,
    raw: output.isRaw,
    store: name,
    connect: () => openClient(context, args),
  });
  try {
    await inner.requireStore(signal).catch(explainIfStoreless);
    if (words.length === 0) return await listMethods(inner, context);
    context.progress(undefined);
    // The words after the store's name are a command for that store.
    await context.runIn(inner, ["store", "call", ...words]);
    if (session.options.mode === "one-shot") return;
    await inner.subscriptions.ended();
    if (inner.subscriptions.hasFailed) throw new LatticeError("unavailable", "the stream failed");
  } finally {
    await inner.close();
  }
}

async function listMethods(inner: Session, { output, signal }: Context): Promise<void> {
  const store = await inner.requireStore(signal);
  const methods = [...(await inner.methodsOf(store, signal)).values()];
  const rows = methods.map(({ usage, summary }) => [usage, summary]);
  if (output.json)
    output.document(methods.map(({ name, kind, usage, summary }) => ({ name, kind, usage, summary })));
  else for (const line of alignRows(rows)) output.line(line);
}

/** Neither etcd nor members started without a store implement these calls. */
function explainIfStoreless(error: unknown): never {
  const { code } = LatticeError.from(error);
  if (code !== "unimplemented") throw error;
  throw new LatticeError(
    "failed-precondition",
    "this cluster has no stores: to add one, start all members with --store TYPE",
    { cause: error },
  );
}

async function openClient(context: Context, args: CommandArguments): Promise<LatticeClient> {
  const { openLatticeClient } = await import("@lattice/cluster/client");
  return openLatticeClient(clientOptions(context, args));
}
