/**
 * What the command says after it has created or joined a team. A script gets the account's warnings. A person at a
 * terminal may be new, and gets one next step instead of those that every new team has.
 */
import { equalBytes, reasonOf, say } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { quoteWord } from "../line/quote.ts";
import { offerName } from "../people/offer-name.ts";
import { oneLine } from "../print/text.ts";
import { COMMAND_WORDING } from "../print/wording.ts";
import { storeKey } from "../session/store-key.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";

type Arrival = "created" | "copied" | "joined";

const SAVE_PHRASE =
  'run "account phrase", and write down its twelve words: they let you back in if you lose this device';

export async function welcomeToTeam(context: Context, team: daemon.Store, arrival: Arrival): Promise<void> {
  const { client, output, signal } = context;
  const account = await (await client()).node.getAccount({}, { signal });
  const warnings = warningsFor(team, account);
  if (!isAtTerminal(context)) return warnings.forEach((text) => output.warn(text));

  for (const text of warnings) {
    const code = account.warningCodes[account.warnings.indexOf(text)];
    if (!(await isUsual(context, team, code))) output.warn(text);
  }
  // A link, or an invite for a device, leaves the team out of the account.
  if (!account.teams.some(({ id }) => equalBytes(id, team.id))) return;
  if (account.teams.length === 1) await askForName(context);

  // The phrase brings a team back only from a copy elsewhere.
  const hasOtherCopy = arrival === "joined" || account.keepers.length > 0;
  if (hasOtherCopy && !account.phraseSaved) output.note(`next, ${SAVE_PHRASE}`);
  else if (arrival === "created") output.note(`next, ${firstStep(context, team, account)}`);
}

/** Whether every new team has a warning with this code. `account status` still shows those. */
async function isUsual({ client, signal }: Context, team: daemon.Store, code?: string): Promise<boolean> {
  if (code !== "team-not-kept") return code === "phrase-unsaved";
  // The same code also says that a team's keeper refuses it.
  const { keepers } = await (await client()).store.listKeepers({ store: storeKey(team) }, { signal });
  return keepers.length === 0;
}

/** The team exists, so the command must not fail over Ctrl-D or an invalid name. */
async function askForName(context: Context): Promise<void> {
  try {
    await offerName(context, { mayAsk: true });
  } catch (error) {
    context.signal.throwIfAborted();
    const why = say(reasonOf(error), COMMAND_WORDING);
    context.output.note(`you have no name yet (${why}); "account rename NAME" gives you one`);
  }
}

/** An invite gives the team its second copy, so the phrase begins to matter. */
export async function remindOfPhrase(context: Context): Promise<void> {
  const { client, output, signal } = context;
  if (!isAtTerminal(context)) return;
  // The invite exists, so the command must not fail over a hint.
  const account = await (await client()).node.getAccount({}, { signal }).catch(() => undefined);
  if (account?.state === "active" && !account.phraseSaved)
    output.note(`before you rely on the team, ${SAVE_PHRASE}`);
}

/** Leaves out the warnings of the account's other teams. */
function warningsFor(team: daemon.Store, { teams, warnings }: daemon.Account): string[] {
  const isOf = (text: string, name: string): boolean => text.startsWith(`${name}: `);
  return [...new Set(warnings)].filter(
    (text) => isOf(text, team.name) || !teams.some(({ name }) => isOf(text, name)),
  );
}

function firstStep({ session }: Context, team: daemon.Store, { teams }: daemon.Account): string {
  // The prompt has selected the new team, but a single command must choose among several.
  const mustChoose = session.options.mode === "one-shot" && teams.length > 1;
  const flag = mustChoose ? ` --team ${quoteWord(oneLine(team.name))}` : "";
  return `invite somebody with "peer invite${flag}"`;
}
