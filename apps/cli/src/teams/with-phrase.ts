import { adviceIn, codeIn, reasonOf } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { wantsPhrase } from "../people/phrase-flags.ts";
import { readPhrase } from "../people/read-phrase.ts";

/** Asks for the phrase only if the node turns out to need it. */
export async function withPhrase<Reply>(
  context: Context,
  args: CommandArguments,
  call: (given: { phrase?: string; withoutPhrase?: boolean }) => Promise<Reply>,
): Promise<Reply> {
  if (args.has("without-phrase")) return await call({ withoutPhrase: true });
  try {
    if (!wantsPhrase(args)) return await call({});
  } catch (error) {
    if (codeIn(reasonOf(error))?.code !== "phrase-needed") throw error;
    const kinds = adviceIn(reasonOf(error)).map(({ kind }) => kind);
    if (kinds.includes("without-phrase"))
      context.output.note('if the phrase is lost, add "--without-phrase"');
    if (kinds.includes("save-account"))
      context.output.note(
        'you have a recovery phrase already, and your account needs it once; if it is lost, run "account save --force"',
      );
  }
  return await call({ phrase: await readPhrase(context, args) });
}
