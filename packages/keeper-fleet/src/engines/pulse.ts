/**
 * Notices when the database has gone back in time, by a restore or by a failover to a standby that was behind.
 *
 * A *pulse* raises a number in the database, and then in the bucket. So the bucket is never ahead, unless that has happened.
 */
import type { KeeperFigures, Restored } from "@lattice/keeper";
import { LatticeError } from "@lattice/model";
import { getJson, putJson, type Database, type Engines } from "./engines.ts";
import { restoreTerms } from "./terms.ts";

export const MARK_KEY = "keeper.json";

export interface Mark {
  readonly id: string;
  readonly pulse: number;
  readonly pulseMs: number;
}

/** What holds for all processes, as of the last pulse. */
export interface Overview {
  readonly pulseMs: number;
  readonly restored: Restored | null;
  readonly totals: Pick<KeeperFigures, "teamCount" | "accountCount" | "usedBytes"> | null;
}

export async function readOverview(database: Database): Promise<Overview> {
  return (
    await database.query<Overview>(`select pulse_ms as "pulseMs", restored, totals from lattice.keeper`)
  )[0]!;
}

export async function advancePulse(engines: Engines, nowMs: number): Promise<void> {
  const { database, bucket } = engines;
  const before = await getJson<Mark>(bucket, MARK_KEY);
  if (before === undefined)
    throw new LatticeError(
      "corrupt",
      `${bucket.name} has lost ${MARK_KEY}, and perhaps more: restore it, or restart a process and verify the keeper`,
      {
        details: { engine: "bucket" },
      },
    );
  const isBehind =
    (await database.query("select from lattice.keeper where pulse < $1", [before.pulse])).length > 0;
  if (isBehind) await restoreTerms(engines);
  const [mark] = await database.query<Mark>(
    `update lattice.keeper set
       restored = case when pulse < $1 then jsonb_build_object('fromMs', floor(pulse_ms), 'atMs', $2::float8) else restored end,
       pulse = greatest(pulse, $1) + 1,
       pulse_ms = $2,
       totals = (
         select jsonb_build_object('teamCount', coalesce(sum(record_count), 0), 'accountCount', count(*), 'usedBytes', coalesce(sum(bytes), 0))
         from lattice.customers where record_count > 0)
     returning id, pulse, pulse_ms as "pulseMs"`,
    [before.pulse, nowMs],
  );
  await putJson(bucket, MARK_KEY, mark);
}
