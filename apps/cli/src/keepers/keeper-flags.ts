/** Parses the flags that the commands of a keeper's operator share. */
import { resolve } from "node:path";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { defaultDataDirectory } from "../data-directory.ts";

const UNITS = "KMGT";

/** LATTICE_DATA belongs to the node, so it has no effect here. */
export function keeperDirectory({ session }: Context, args: CommandArguments): string {
  const { env } = session.options;
  const standard = `${defaultDataDirectory({ ...env, LATTICE_DATA: "" })}-keeper`;
  return resolve(args.value("data") ?? (env["LATTICE_KEEPER_DATA"] || standard));
}

export function accountLimits(args: CommandArguments): { quotaBytes?: number; teamCountMax?: number } {
  const quota = args.value("quota");
  const teams = args.value("teams");
  return {
    ...(quota !== undefined && { quotaBytes: parseQuota(quota) }),
    ...(teams !== undefined && { teamCountMax: parseTeamCount(teams) }),
  };
}

function parseQuota(text: string): number {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?) ?([KMGT])(?:iB)?$/i.exec(text) ?? [];
  const bytes = Math.round(Number(number) * 1024 ** (UNITS.indexOf(unit.toUpperCase()) + 1));
  if (Number.isSafeInteger(bytes) && bytes > 0) return bytes;
  throw new UsageError(`--quota: "${text}" is not a size; write 500MiB, 20GiB or 1.5TiB`);
}

function parseTeamCount(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new UsageError(`--teams: "${text}" is not a whole number from 1 to 999999999`);
}
