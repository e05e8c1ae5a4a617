/** Implements the commands for teams. */
import { LatticeError } from "@lattice/model";
import { tokenKind } from "@lattice/model/internal/pasted";
import type { daemon } from "@lattice/proto";
import type { CommandArguments } from "../commands/command.ts";
import { readToken } from "../commands/keepers/keeper.ts";
import { windowField } from "../commands/pruning.ts";
import type { Context } from "../line/context.ts";
import { typeNamed } from "../line/type-named.ts";
import { wantsPhrase } from "../people/phrase-flags.ts";
import { oneLine } from "../print/text.ts";
import { storeHex, storeKey } from "../session/store-key.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";
import { teamLines } from "./account-lines.ts";
import { join } from "./join.ts";
import { welcomeToTeam } from "./welcome.ts";
import { withPhrase } from "./with-phrase.ts";

export async function createTeam(context: Context, args: CommandArguments): Promise<void> {
  const { signal } = context;
  const keeper = (await keeperOf(context, args)) ?? "";
  const request = {
    name: args.text("name"),
    type: await typeNamed(context, args.value("type") ?? ""),
    keeper,
    ...windowField(args),
  };
  if (keeper !== "") context.progress("asking the keeper");
  const store = await (await context.client()).node.createTeam(request, { signal });
  showNewTeam(context, store);
  await welcomeToTeam(context, store, "created");
}

export async function copyTeam(context: Context, args: CommandArguments): Promise<void> {
  const keeper = await keeperOf(context, args);
  const request = {
    store: args.text("team"),
    name: args.text("name"),
    acceptIncomplete: args.has("accept-incomplete"),
    ...(keeper !== undefined && { keeper }),
  };
  const { node } = await context.client();
  const { signal } = context;
  context.progress("copying the team");
  const store = await node.copyTeam(request, { signal });
  showNewTeam(context, store);
  await welcomeToTeam(context, store, "copied");
  context.output.note('you are its only member; invite the others with "peer invite"');
}

async function keeperOf(context: Context, args: CommandArguments): Promise<string | undefined> {
  return args.value("keeper") === "-" ? await readToken(context) : args.value("keeper");
}

function showNewTeam(context: Context, store: daemon.Store): void {
  const { output, session } = context;
  session.select(store);
  if (session.options.mode !== "script") session.options.files.writeLastStore(storeHex(store));
  if (isAtTerminal(context)) output.note(`created the team "${oneLine(store.name)}", with you as its owner`);
  else output.show("Store", store, () => (session.options.mode === "one-shot" ? [storeKey(store)] : []));
  for (const text of store.warnings) output.warn(text);
}

export async function joinTeam(context: Context, args: CommandArguments): Promise<void> {
  const request = { token: args.text("invite"), force: args.has("force") };
  const store = await withPhrase(context, args, (given) => join(context, { ...request, ...given }));
  if (tokenKind(request.token) === "link" && wantsPhrase(args))
    context.output.note(
      'your other devices are still members: see "peer list", and remove lost ones after a sync',
    );
  await welcomeToTeam(context, store, "joined");
}

export async function listTeams({ client, output, signal }: Context): Promise<void> {
  const account = await (await client()).node.getAccount({ refresh: true }, { signal });
  output.show("Account", account, () => teamLines(account, output.paint));
  if (account.teams.length + account.unlistedTeams.length === 0)
    output.note('you have no team; use "team create", "team join" or "account recover"');
  // A user who has not asked for an account reads of its phrase only in its status.
  for (const [at, text] of account.warnings.entries())
    if (account.implicit !== true || account.warningCodes[at] !== "phrase-unsaved") output.warn(text);
}

export async function destroyTeam(context: Context, args: CommandArguments): Promise<void> {
  const { client, output, signal } = context;
  assertConfirmed(args, "the team ends for all its members, and cannot be opened again");
  const reply = await (await client()).node.destroyTeam({ team: args.text("team") }, { signal });
  output.show("PartingReply", reply, () => []);
  for (const text of reply.warnings) output.warn(text);
  output.note('each member keeps its copy until it runs "store delete"');
}

export function assertConfirmed(args: CommandArguments, effect: string): void {
  if (!args.has("yes")) throw new LatticeError("failed-precondition", `${effect}: add --yes to continue`);
}
