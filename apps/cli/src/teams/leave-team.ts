/** Implements `team leave`. */
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { wantsPhrase } from "../people/phrase-flags.ts";
import { oneLine } from "../print/text.ts";
import { storeKey } from "../session/store-key.ts";
import { assertConfirmed } from "./team-steps.ts";
import { withPhrase } from "./with-phrase.ts";

interface Team {
  /** The name or id that the node gets. */
  readonly word: string;
  readonly label: string;
}

export async function leaveTeam(context: Context, args: CommandArguments): Promise<void> {
  const leave = args.has("this-device") ? leaveWithDevice : leaveWithAllDevices;
  await leave(context, args, await teamOf(context, args));
}

async function teamOf(context: Context, args: CommandArguments): Promise<Team> {
  const word = args.maybeText("team");
  if (word === "") throw new UsageError("TEAM is empty; see: team list");
  if (word !== undefined) return { word, label: `"${oneLine(word)}"` };
  const store = await context.store();
  // A repeated command would otherwise apply to whichever team is the default next.
  if (context.storeQuery === undefined && context.session.isGuess)
    throw new UsageError("there are several teams; name the one that you mean (see: team list)");
  return { word: storeKey(store), label: store.name === "" ? "the team" : `"${oneLine(store.name)}"` };
}

async function leaveWithDevice(context: Context, args: CommandArguments, team: Team): Promise<void> {
  const { output, signal } = context;
  if (wantsPhrase(args) || args.has("without-phrase"))
    throw new UsageError("--this-device needs no phrase: leave that flag out");
  const client = await context.client();
  const store = await client.store.resolve({ store: team.word }, { signal });
  // The node refuses a child store, and a second call only repeats the first.
  if (store.parentId.length === 0 && store.status !== "leaving" && store.status !== "left")
    assertConfirmed(
      args,
      `only this device leaves ${team.label}, and comes back only with your phrase or through an admin`,
    );
  context.progress("telling the other members");
  const left = await client.store.leave({ store: storeKey(store), force: args.has("force") }, { signal });
  const warnings = left.status === "leaving" ? [left.statusText] : [];
  output.show("PartingReply", { warnings }, () => [oneLine(left.statusText)]);
}

async function leaveWithAllDevices(context: Context, args: CommandArguments, team: Team): Promise<void> {
  const { node } = await context.client();
  const { output, signal } = context;
  const request = { team: team.word, force: args.has("force") };
  assertConfirmed(args, `all your devices leave ${team.label}, and only an admin can let you back in`);
  const reply = await withPhrase(context, args, (given) =>
    node.leaveTeam({ ...request, ...given }, { signal }),
  );
  // A warning names the devices that have not left.
  const isWhole = reply.warnings.length === 0;
  output.show("PartingReply", reply, () => (isWhole ? [`all your devices have left ${team.label}`] : []));
  for (const text of reply.warnings) output.warn(text);
}
