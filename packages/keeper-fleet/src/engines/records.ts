/** The records of the teams. A trigger keeps the sums of their accounts. */
import type { TeamRecord } from "@lattice/keeper";
import { guestsOf } from "@lattice/keeper/internal";
import type { Database } from "./engines.ts";

/** A part of a fenced statement, whose third parameter is `recordRowOf`. */
export const SAVE_RECORD = `insert into lattice.records select r.* from held, json_populate_record(null::lattice.records, $3) r
  on conflict (team) do update set (account, team_count, bytes, stores, guests, record) =
    (excluded.account, excluded.team_count, excluded.bytes, excluded.stores, excluded.guests, excluded.record)`;

/** A new team is refused if its account then has more than `teamCountMax`. */
export function recordRowOf(record: TeamRecord, teamCountMax?: number): object {
  const { id: team, grant, bytes, stores, isGuest } = record;
  const counts = { team_count: isGuest === true ? 0 : 1, team_count_max: teamCountMax };
  return { team, account: grant.account, ...counts, bytes, stores, guests: guestsOf(record), record };
}

export async function recordOf(database: Database, team: string): Promise<TeamRecord | undefined> {
  return (await select(database, "team = $1", [team]))[0];
}

export function hostsOf(database: Database, guest: string): Promise<TeamRecord[]> {
  return select(database, "guests @> array[$1]", [guest]);
}

/** Reads a few at a time, because all may not fit into memory. Default: those of all accounts. */
export async function* recordsOf(database: Database, ...account: [] | [string]): AsyncIterable<TeamRecord> {
  const condition = `team > $1 ${account.length > 0 ? "and account = $2" : ""} order by team limit 500`;
  for (
    let page: TeamRecord[] = [];
    (page = await select(database, condition, [page.at(-1)?.id ?? "", ...account])).length > 0;
  )
    yield* page;
}

async function select(
  database: Database,
  condition: string,
  values: readonly string[],
): Promise<TeamRecord[]> {
  const rows = await database.query<{ record: TeamRecord }>(
    `select record from lattice.records where ${condition}`,
    values,
  );
  return rows.map(({ record }) => record);
}
