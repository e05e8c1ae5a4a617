/** The records of the teams. A trigger keeps the sums of their accounts. */
import type { TeamRecord } from "@lattice/keeper";
import { guestsOf } from "@lattice/keeper/internal";
import type { Database } from "./engines.ts";

/** A part of a fenced statement, whose third parameter is `rowOf`. */
export const SAVE_RECORD = `insert into lattice.records select r.* from held, json_populate_record(null::lattice.records, $3) r
  on conflict (team) do update set (account, team_count, bytes, stores, guests, record) =
    (excluded.account, excluded.team_count, excluded.bytes, excluded.stores, excluded.guests, excluded.record)`;

/** A new team is refused if its account then has more than `teamCountMax`. */
export function rowOf(record: TeamRecord, teamCountMax?: number): object {
  const { id: team, grant, bytes, stores, isGuest } = record;
  const counts = { team_count: isGuest === true ? 0 : 1, team_count_max: teamCountMax };
  return { team, account: grant.account, ...counts, bytes, stores, guests: guestsOf(record), record };
}

const CONDITIONS = { team: "team = $1", account: "account = $1", guest: "guests @> array[$1]" } as const;

/** Default: all. */
export async function recordsOf(
  database: Database,
  ...[by, value]: [] | [keyof typeof CONDITIONS, string]
): Promise<TeamRecord[]> {
  const rows = await database.query<{ record: TeamRecord }>(
    `select record from lattice.records where ${by ? CONDITIONS[by] : "true"} order by team`,
    by && [value],
  );
  return rows.map(({ record }) => record);
}
