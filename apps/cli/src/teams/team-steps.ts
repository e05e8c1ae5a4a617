/** Implements the commands for teams. */
import { LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { CommandArguments } from "../commands/command.ts";
import { join } from "../commands/join.ts";
import { readToken } from "../commands/keepers/keeper.ts";
import { windowField } from "../commands/pruning.ts";
import { explainOldNode } from "../compat/old-node.ts";
import type { Context } from "../line/context.ts";
import { typeNamed } from "../line/type-named.ts";
import { oneLine } from "../print/text.ts";
import { storeHex, storeKey } from "../session/store-key.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";
import { teamLines } from "./account-lines.ts";
import { welcomeToTeam } from "./welcome.ts";
import { withPhrase } from "./with-phrase.ts";

export async function createTeam(context: Context, args: CommandArguments): Promise<void> {
  const { signal } = context;
  const keeper = (await keeperOf(context, args)) ?? "";
  const request = {
    name: args.text("name"),
    type: await typeNamed(context, args.value("type") ?? ""),
    keeper,
    ...(await windowField(context, args)),
  };
  if (keeper !== "") context.progress("asking the keeper");
  const store = await (await context.client()).node.createTeam(request, { signal }).catch(explainOldNode);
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
  const store = await node.copyTeam(request, { signal }).catch(explainOldNode);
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
  const store = await withPhrase(context, args, (given) =>
    join(context, { token: args.text("invite"), ...given }, "joinTeam"),
  );
  await welcomeToTeam(context, store, "joined");
}

export async function listTeams({ client, output, signal }: Context): Promise<void> {
  const account = await (await client()).node.getAccount({ refresh: true }, { signal }).catch(explainOldNode);
  output.show("Account", account, () => teamLines(account, output.paint));
  if (account.teams.length === 0)
    output.note('you have no team; use "team create", "team join" or "account recover"');
  for (const text of account.warnings) output.warn(text);
}

export async function leaveTeam(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { signal } = context;
  const request = { team: args.text("team"), force: args.has("force") };
  assertConfirmed(args, "all your devices leave the team, and only an admin can let you back in");
  const reply = await withPhrase(context, args, (given) =>
    node.leaveTeam({ ...request, ...given }, { signal }),
  );
  context.output.show("PartingReply", reply, () => []);
  for (const text of reply.warnings) context.output.warn(text);
}

export async function destroyTeam(context: Context, args: CommandArguments): Promise<void> {
  const { client, output, signal } = context;
  assertConfirmed(args, "the team ends for all its members, and cannot be opened again");
  const reply = await (
    await client()
  ).node
    .destroyTeam({ team: args.text("team") }, { signal })
    .catch(explainOldNode);
  output.show("PartingReply", reply, () => []);
  for (const text of reply.warnings) output.warn(text);
  output.note('each member keeps its copy until it runs "store delete"');
}

export function assertConfirmed(args: CommandArguments, effect: string): void {
  if (!args.has("yes")) throw new LatticeError("failed-precondition", `${effect}: add --yes to continue`);
}
