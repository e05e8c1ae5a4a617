import { codeIn, LatticeError, reasonOf } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { readText } from "../people/read-phrase.ts";
import { assertConfirmed } from "./team-steps.ts";

/** A backup has the account of the phrase that its device had at that time. */
export const EARLIER_BACKUPS =
  'earlier backups of this device open only with its old phrase: make a new one with "account backup"';

interface MoveFields {
  readonly bringTeams?: boolean;
  readonly oldPhrase?: string;
}

/** A stranger can send words together with a link. */
export async function confirmMove({ ask }: Context, args: CommandArguments): Promise<void> {
  const effect =
    "the other account gets this device's teams, private tables and phrase for good, so never use words that somebody has sent you";
  if (args.has("yes") || ask === undefined) return assertConfirmed(args, effect);
  const [answer] = await ask([`Note: ${effect}. Are both accounts yours? [y/N] `]);
  if (!/^y(es)?$/i.test(answer!.trim())) throw new LatticeError("cancelled", "this device has not moved");
}

/** Adds the flags of a move to a call. Asks for the old phrase only if the node turns out to need it. */
export async function withMove<Reply>(
  context: Context,
  args: CommandArguments,
  call: (fields: MoveFields) => Promise<Reply>,
): Promise<Reply> {
  if (!args.has("bring-teams")) return await call({});
  const path = args.value("old-phrase-file");
  try {
    return await call({ bringTeams: true, ...(path && { oldPhrase: await readText(context, path) }) });
  } catch (error) {
    if (codeIn(reasonOf(error))?.code !== "old-phrase-needed" || context.ask === undefined) throw error;
    context.progress(undefined);
    const [oldPhrase] = await context.ask(["Phrase of the account that this device leaves (not shown): "]);
    if (!oldPhrase?.trim()) throw error;
    return await call({ bringTeams: true, oldPhrase });
  }
}
