/** Implements `keeper teams`. */
import { adviceIn, reasonOf, sizeText } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { keeperTeams, reachKeeper, type KeptTeam } from "@lattice/runtime/keeper";
import type { CommandArguments } from "../commands/command.ts";
import type { Json } from "../fields/json.ts";
import type { Context } from "../line/context.ts";
import { alignRows } from "../print/table.ts";
import { escapeText } from "../print/text.ts";
import { keeperDirectory } from "./keeper-flags.ts";

export async function listTeams(context: Context, args: CommandArguments): Promise<void> {
  const { output } = context;
  const { teams, warnings } = await teamsIn(keeperDirectory(context, args));
  teams.sort((a, b) => a.account.localeCompare(b.account, "en") || a.id.localeCompare(b.id, "en"));
  for (const text of warnings) output.warn(text);
  if (output.json) return output.document({ teams: teams.map(toJson) });
  if (teams.length === 0) return output.note("the keeper has no teams");
  const head = ["TEAM", "ACCOUNT", "STORES", "SIZE", "ACTIVE"].map((label) => output.paint("title", label));
  output.lines(alignRows([head, ...teams.map((team) => rowOf(team, output))]));
  if (teams.some(({ isOpen }) => isOpen))
    output.note("the figures of an active team are from when it last closed");
}

async function teamsIn(directory: string): Promise<ReturnType<typeof keeperTeams>> {
  try {
    return keeperTeams(directory);
  } catch (error) {
    if (!adviceIn(reasonOf(error)).some(({ kind }) => kind === "keeper-engines")) throw error;
    return { teams: await reachKeeper(directory).teams(), warnings: [] };
  }
}

function rowOf(team: KeptTeam, { verbose }: { verbose: boolean }): string[] {
  const { id, account, storeCount, bytes, activeMs, isOpen, releasedMs } = team;
  return [
    verbose ? id : shortForm(id),
    escapeText(account),
    String(storeCount),
    sizeText(bytes),
    isOpen ? "now" : new Date(activeMs).toISOString(),
    ...(team.isGuest ? ["(guest)"] : []),
    ...(releasedMs === undefined ? [] : [`(released ${new Date(releasedMs).toISOString()})`]),
  ];
}

function toJson({ id, account, storeCount, bytes, activeMs, isOpen, releasedMs, isGuest }: KeptTeam): Json {
  return {
    id,
    account,
    store_count: storeCount,
    bytes,
    active_ms: Math.floor(activeMs),
    open: isOpen,
    ...(isGuest && { guest: true }),
    ...(releasedMs !== undefined && { released_ms: Math.floor(releasedMs) }),
  };
}
