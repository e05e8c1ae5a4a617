import { adviceIn, codeIn, reasonOf } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import { explainOldNode } from "../compat/old-node.ts";
import type { Context } from "../line/context.ts";
import { wantsPhrase } from "../people/phrase-flags.ts";
import { readPhrase } from "../people/read-phrase.ts";

/** Asks for the phrase only if the node turns out to need it. */
export async function withPhrase<Reply>(
  context: Context,
  args: CommandArguments,
  call: (given: { phrase?: string; withoutPhrase?: boolean }) => Promise<Reply>,
): Promise<Reply> {
  if (args.has("without-phrase")) return await call({ withoutPhrase: true }).catch(explainOldNode);
  try {
    if (!wantsPhrase(args)) return await call({});
  } catch (error) {
    if (codeIn(reasonOf(error))?.code !== "phrase-needed") explainOldNode(error);
    if (adviceIn(reasonOf(error)).some(({ kind }) => kind === "without-phrase"))
      context.output.note('if the phrase is lost, add "--without-phrase"');
  }
  return await call({ phrase: await readPhrase(context, args) }).catch(explainOldNode);
}
