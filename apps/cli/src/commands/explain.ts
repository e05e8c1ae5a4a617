import { LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { readBytes } from "../files/read-input.ts";
import { storeKey } from "../session/store-key.ts";
import type { StoreMethod } from "../session/store-methods.ts";
import { pastedCommand } from "../line/pasted-command.ts";
import type { Command } from "./command.ts";

export const explainCommand: Command = {
  path: ["explain"],
  isAboutData: true,
  group: "store",
  summary: "Show which concurrent writes a key has, and how to end the conflict",
  positionals: [{ name: "key", completes: "subject" }],
  json: "ExplainReply",
  run: (context, args) => explain(context, args.bytesWord("key")!),
};

async function explain(context: Context, word: string): Promise<void> {
  const { output, session, signal } = context;
  const subject = await readBytes(context, word, { name: "key", mayBeEmpty: true });
  const store = await context.store();
  const reply = await (await context.client()).store.explain({ store: storeKey(store), subject }, { signal });
  if (reply.heads.length === 0) throw new LatticeError("not-found", `nothing was ever written to "${word}"`);
  const methods = reply.resolutions.length === 0 ? undefined : await session.methodsOf(store, signal);
  const { explanationLines } = await import("../print/explanation.ts");
  const { wordsOf } = await import("../fields/words.ts");
  const command = (resolution: daemon.Resolution) => {
    const method = methodOf(methods!.values(), resolution);
    return commandLine(context, [
      method.name,
      ...wordsOf(method.request, method.request.fromBinary(resolution.message)),
    ]);
  };
  output.show("ExplainReply", reply, () => explanationLines(reply, { ...output, command }));
}

function methodOf(methods: Iterable<StoreMethod>, { method: rpc }: daemon.Resolution): StoreMethod {
  const method = [...methods].find((each) => each.rpc === rpc);
  if (method === undefined)
    throw new LatticeError("internal", `the node names a method ${rpc} that the store does not have`);
  return method;
}

function commandLine(context: Context, call: readonly string[]): string {
  return pastedCommand(context, context.isHidden(call[0]!) ? ["store", "call", ...call] : call);
}
