/**
 * Notices when a fleet's database has gone back in time, by a restore or by a failover to a standby that was behind.
 *
 * The *pulse* is a counter that the processes raise every few seconds: first in the database, and then in the *mark*, a
 * small object in the bucket. So the bucket is ahead only if the database has lost commits. The database then notes
 * that in its column `restored`, where all processes see it.
 */
import type { KeeperFigures, Restored } from "@lattice/keeper";
import { RESTORE_NOTICE_MS } from "@lattice/keeper/internal";
import { LatticeError } from "@lattice/model";
import { getJson, putJson, type Bucket, type Database, type Engines } from "./engines.ts";
import { restoreTerms } from "./terms.ts";
import { NEXT_TOTALS, TOTALS } from "./totals.ts";

export const MARK_KEY = "keeper.json";

export interface Mark {
  /** The random id of the database that the bucket belongs to. */
  readonly id: string;
  readonly pulse: number;
  /** When the pulse was last raised. */
  readonly pulseMs: number;
}

/** The state of the whole fleet, as of the last pulse. */
export interface Overview {
  readonly pulseMs: number;
  /** The last time that the data went back; null if it never has. */
  readonly restored: Restored | null;
  /** Null until all customers were counted once. */
  readonly totals: Pick<KeeperFigures, "teamCount" | "accountCount" | "usedBytes"> | null;
}

export async function readOverview(database: Database): Promise<Overview> {
  const [overview] = await database.query<Overview>(
    `select pulse_ms as "pulseMs", restored, ${TOTALS} as totals from lattice.keeper`,
  );
  return overview!;
}

/** Whether the database has lost a step of the pulse. `advancePulse` then deals with that. */
export async function isPulseBehind(engines: Engines): Promise<boolean> {
  return (await markIfAhead(engines)) !== undefined;
}

/** Returns the mark only if its pulse is higher than the database's. It is read first, so no race can put it ahead. */
export async function markIfAhead({ database, bucket }: Engines): Promise<Mark | undefined> {
  const mark = await getJson<Mark>(bucket, MARK_KEY);
  const behind = await database.query("select from lattice.keeper where pulse < $1", [mark?.pulse]);
  return behind.length > 0 ? mark : undefined;
}

/**
 * Raises the pulse in both engines, and updates the `Overview`. Any process may call it at any time, because no race
 * can put the mark ahead of the database: the mark is read first, and a late upload can only lower it. Resolves with the new pulse.
 */
export async function advancePulse(engines: Engines, nowMs: number): Promise<number> {
  const { database, bucket } = engines;
  const oldMark = await getJson<Mark>(bucket, MARK_KEY);
  if (oldMark === undefined) throw lostMark(bucket);

  // The bucket has copies of the *terms*, which are the operator's decisions about customers. A restored database must
  // have them back before its pulse catches up, because nothing shows the gap afterwards.
  const behind = await database.query("select from lattice.keeper where pulse < $1", [oldMark.pulse]);
  if (behind.length > 0) await restoreTerms(engines);

  // One statement notes a restore and lets the pulse catch up, so that only one process notes it. `fromMs` is the time
  // of the last pulse that the database has kept.
  const [newMark] = await database.query<Mark>(
    `update lattice.keeper set
       restored = case when pulse < $1 then ${restoreNote({ fromMs: "pulse_ms", atMs: "$2::float8" })} else restored end,
       pulse = greatest(pulse, $1) + 1,
       pulse_ms = $2,
       totals = ${NEXT_TOTALS}
     returning id, pulse, pulse_ms as "pulseMs"`,
    [oldMark.pulse, nowMs],
  );
  await writeMark(bucket, newMark!);
  return newMark!.pulse;
}

/**
 * Deals with a restore as `advancePulse` does, but leaves the pulse as it is in both engines. The database may be a copy
 * whose original still uses the bucket, and a higher mark would make that one look restored.
 */
export async function noteRestore(
  engines: Engines,
  nowMs: number,
): Promise<{ pulse: number; isBehind: boolean }> {
  const { database, bucket } = engines;
  const mark = await getJson<Mark>(bucket, MARK_KEY);
  if (mark === undefined) throw lostMark(bucket);

  const [row] = await database.query<Pick<Mark, "pulse">>("select pulse from lattice.keeper");
  const { pulse } = row!;
  const isBehind = pulse < mark.pulse;
  if (isBehind) {
    await restoreTerms(engines);
    const note = restoreNote({ fromMs: "pulse_ms", atMs: "$2::float8" });
    await database.query(`update lattice.keeper set restored = ${note} where pulse < $1`, [
      mark.pulse,
      nowMs,
    ]);
  }
  return { pulse, isBehind };
}

/** The code is that of an outage, because no team must count as damaged while the right bucket may still come back. */
export function lostMark({ name }: Bucket): LatticeError {
  const text = `${name} has lost ${MARK_KEY}, and perhaps all else: restore it, and verify the keeper`;
  return new LatticeError("unavailable", text, { details: { engine: "bucket" } });
}

/**
 * Returns the SQL for a new value of `restored`, from two expressions. The `fromMs` of an earlier loss stays while clients
 * are still told of it, because its writes may still be missing.
 */
export function restoreNote({ fromMs, atMs }: { fromMs: string; atMs: string }): string {
  const isRecent = `${atMs} - (restored -> 'atMs')::float8 < ${RESTORE_NOTICE_MS}`;
  // `least` ignores a null.
  const earlierFromMs = `case when ${isRecent} then (restored -> 'fromMs')::float8 end`;
  return `jsonb_build_object('fromMs', floor(least(${fromMs}, ${earlierFromMs})), 'atMs', ${atMs})`;
}

/**
 * A bucket may allow only one write a second to a key. So a process that must wait gives up once the mark is as new as
 * its own, and many processes can start at once.
 */
export function writeMark(bucket: Bucket, mark: Mark): Promise<void> {
  const isNeeded = async (): Promise<boolean> => {
    const present = await getJson<Mark>(bucket, MARK_KEY);
    return present === undefined || present.pulse < mark.pulse;
  };
  return putJson(bucket, MARK_KEY, mark, { isNeeded });
}
