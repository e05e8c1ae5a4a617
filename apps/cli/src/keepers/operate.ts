/** Implements the commands that change or check a keeper. */
import { counted, LatticeError, sizeText } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import {
  reachKeeper,
  verifyKeeper,
  type AccountFigures,
  type KeeperOperations,
  type TeamProblem,
} from "@lattice/runtime/keeper";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { Json } from "../fields/json.ts";
import type { Context } from "../line/context.ts";
import { alignRows } from "../print/table.ts";
import { escapeText } from "../print/text.ts";
import { accountLimits, keeperDirectory } from "./keeper-flags.ts";

export async function listAccounts(context: Context, args: CommandArguments): Promise<void> {
  const accounts = await keeperOf(context, args).accounts();
  printAccounts(
    context,
    accounts.sort((a, b) => a.account.localeCompare(b.account, "en")),
  );
}

export function setLimits(context: Context, args: CommandArguments): Promise<void> {
  const limits = accountLimits(args);
  if (Object.keys(limits).length === 0) throw new UsageError("give --quota, --teams or both");
  return change(context, args, (keeper, account) => keeper.setLimits(account, limits));
}

export function suspend(context: Context, args: CommandArguments): Promise<void> {
  return change(context, args, (keeper, account) => keeper.suspend(account));
}

export function resume(context: Context, args: CommandArguments): Promise<void> {
  return change(context, args, (keeper, account) => keeper.resume(account));
}

export async function deleteTeams(context: Context, args: CommandArguments): Promise<void> {
  const keeper = keeperOf(context, args);
  const account = args.text("account");
  const team = args.value("team");
  if (!args.has("yes")) {
    const what = team === undefined ? "all teams of the customer" : "the team";
    throw new LatticeError(
      "failed-precondition",
      `this deletes ${what}, also from the backup, and may be the only copy: --yes continues`,
    );
  }
  const ids = await (team === undefined ? keeper.deleteAccount(account) : keeper.deleteTeam(account, team));
  const { output } = context;
  if (output.json) output.document({ deleted: ids });
  else output.lines(ids.map((id) => `deleted team ${output.verbose ? id : shortForm(id)}`));
  await warnOfUnfinished(context, keeper.unfinished(account, ids));
  if (/^[0-9a-f]{64}$/.test(account))
    output.warn("take that key off the allow list before the next start, or it adds its teams again");
}

export async function revoke(context: Context, args: CommandArguments): Promise<void> {
  const given = args.text("token");
  const keeper = keeperOf(context, args);
  const { output } = context;
  const account = await keeper.revoke(given);
  await warnOfUnfinished(context, keeper.unfinished(account));
  if (account === given && (await keeper.accounts(account)).length === 0)
    output.warn("no team belongs to that customer: check its name");
  if (output.json) return output.document({ account });
  output.line(
    `revoked ${account === given ? "all present tokens" : "a token"} of ${escapeText(account)}; its teams stay`,
  );
}

export async function verify(context: Context, args: CommandArguments): Promise<void> {
  const problems = await verifyKeeper(keeperDirectory(context, args));
  printProblems(context, problems, {});
  if (problems.length > 0) throw verdictOn(problems);
  if (!context.output.json) context.output.line("ok");
}

/** A team that could not be checked, as during an outage, shows no damage. */
function verdictOn(problems: readonly TeamProblem[]): LatticeError {
  const damage = problems.filter(({ isUnchecked }) => isUnchecked !== true);
  const uncheckedCount = problems.length - damage.length;
  const unchecked = `could not check ${counted(uncheckedCount, "team")}: follow the advice above, and verify again`;
  if (damage.length === 0) return new LatticeError("unavailable", unchecked);

  const parts = [`${counted(damage.length, "problem")}: check the keeper's storage`];
  if (damage.some(({ team }) => team !== ""))
    parts.push("a running keeper gets what a team has lost from its backup and the members");
  if (uncheckedCount > 0) parts.push(unchecked);
  return new LatticeError("corrupt", parts.join("; "));
}

export async function backUp(context: Context, args: CommandArguments): Promise<void> {
  const { generation, teamCount, problems } = await keeperOf(context, args).backUp({
    isNew: args.has("new"),
  });
  if (generation === undefined)
    throw new LatticeError("unavailable", "the keeper has stopped before the end: start it, and try again");
  printProblems(context, problems, { generation, team_count: teamCount });
  if (!context.output.json) context.output.line(`backed up ${counted(teamCount, "team")} to ${generation}`);
  if (problems.length > 0)
    throw new LatticeError(
      "failed-precondition",
      `the backup has only an earlier copy of ${counted(problems.length, "team")}, or none: try again when that is mended`,
    );
}

function keeperOf(context: Context, args: CommandArguments): KeeperOperations {
  return reachKeeper(keeperDirectory(context, args));
}

async function change(
  context: Context,
  args: CommandArguments,
  call: (keeper: KeeperOperations, account: string) => Promise<void>,
): Promise<void> {
  const keeper = keeperOf(context, args);
  const name = args.text("account");
  await call(keeper, name);
  printAccounts(context, await keeper.accounts(name));
  await warnOfUnfinished(context, keeper.unfinished(name));
}

/** The change is in effect, so nothing here fails the command. */
async function warnOfUnfinished({ output }: Context, unfinished: Promise<string[]>): Promise<void> {
  const lines = await unfinished.catch((error: unknown) => [
    `the change is in effect, but may not be complete: ${LatticeError.from(error).message}`,
  ]);
  for (const line of lines) output.warn(line);
}

function printAccounts({ output }: Context, accounts: readonly AccountFigures[]): void {
  if (output.json) return output.document({ accounts: accounts.map(toJson) });
  if (accounts.length === 0) return output.note("no customer has a team");
  const head = ["ACCOUNT", "TEAMS", "SIZE", "STATE"].map((label) => output.paint("title", label));
  const rows = accounts.map(({ account, teamCount, teamCountMax, usedBytes, quotaBytes, isSuspended }) => [
    escapeText(account),
    `${teamCount} of ${teamCountMax}`,
    `${sizeText(usedBytes)} of ${sizeText(quotaBytes)}`,
    isSuspended ? "suspended" : usedBytes >= quotaBytes ? "full" : "ok",
  ]);
  output.lines(alignRows([head, ...rows]));
}

function toJson({
  account,
  teamCount,
  teamCountMax,
  usedBytes,
  quotaBytes,
  isSuspended,
}: AccountFigures): Json {
  return {
    account,
    team_count: teamCount,
    team_count_max: teamCountMax,
    bytes: usedBytes,
    quota_bytes: quotaBytes,
    suspended: isSuspended,
  };
}

export function printProblems(
  { output }: Context,
  problems: readonly TeamProblem[],
  more: Record<string, Json>,
): void {
  if (output.json)
    return output.document({ ...more, problems: problems.map(({ team, text }) => ({ team, text })) });
  output.lines(problems.map(({ team, text }) => `${team && `team ${shortForm(team)}: `}${escapeText(text)}`));
}
