/**
 * Keeps what the engines still have of logs that cannot be loaded, so that their team can begin again, empty.
 *
 * The cause may pass, as while a bucket is being restored, and no member may have the data. So nothing is deleted: the
 * frames move to the table `set_aside_frames`, and the parts of the snapshot stay in the bucket. `set_aside_heads` says
 * which belong together.
 */
import type { Log } from "@lattice/model";
import type { Database } from "../engines/engines.ts";
import type { Fence } from "../engines/fence.ts";
import { RETENTION_MS } from "../limits.ts";
import { encodeChange, encodeFrame } from "./frame.ts";
import type { Head } from "./load-team.ts";

/**
 * `$3` is the last frame, `$4` the head, `$5` its parts, and `$6` the first frame of the new logs. A part with an
 * infinite `delete_ms` is neither loaded nor collected. A key is taken only if release 0.5 has deleted the team,
 * and left these rows.
 */
const SET_ASIDE = {
  lock: `update lattice.teams set snapshot_seq = seq, snapshot_bytes = 0, seq = seq + 1, frame_bytes = length($6::bytea)
   where id = $1 and epoch = $2 and seq = $3 returning id, seq`,
  changes: [
    "insert into lattice.set_aside_heads select id, $3, $4 from held on conflict (team, seq) do update set head = excluded.head",
    `insert into lattice.set_aside_frames select team, f.seq, body from lattice.frames f, held where team = $1
     on conflict (team, seq) do update set body = excluded.body`,
    "delete from lattice.frames using held where team = $1",
    "update lattice.objects set delete_ms = 'Infinity' from held where key = any($5)",
    "insert into lattice.frames select id, seq, $6 from held",
  ],
};

/** The team has no logs afterwards. Its chunks of files stay in use. */
export function setAside(fence: Fence, head: Head): Promise<void> {
  const placeholders = head.folders.map((store) => encodeChange(["open", placeholderOf(store)]));
  return fence.run({
    ...SET_ASIDE,
    values: [head.seq, JSON.stringify({ ...head, isSetAside: true }), head.parts, encodeFrame(placeholders)],
  });
}

/** The path of an empty database that stands in for a store's log. A load frees the chunks of a store that has none. */
export function placeholderOf(store: string): string {
  return `stores/${store}/intentions/log.db.damaged-0`;
}

/** `loadTeam` takes them like any other head. The latest comes first. */
export async function setAsideHeads(database: Database, team: string): Promise<Head[]> {
  const rows = await database.query<{ head: Head }>(
    "select head from lattice.set_aside_heads where team = $1 order by seq desc",
    [team],
  );
  return rows.map(({ head }) => head);
}

/**
 * Drops what was set aside of teams that are gone, or have been whole for so long that their records no longer say
 * that they were damaged.
 */
export async function collectSetAside(database: Database, nowMs: number, log?: Log): Promise<void> {
  const rows = await database.query<{ head: Head }>(
    `select head from lattice.set_aside_heads h
     where (select record ?| array['damagedMs', 'healedMs'] from lattice.records where team = h.team) is not true`,
  );
  for (const { head } of rows) {
    await dropSetAside(database, head, nowMs);
    log?.(
      "warn",
      "the rest of a team's lost logs is deleted: it may lack writes that no member has sent again",
      { team: head.team },
    );
  }
}

/** The parts stay for a while, because a database that is restored from a backup still lists them. */
export async function dropSetAside(database: Database, head: Head, nowMs: number): Promise<void> {
  await database.query(
    `with heads as (delete from lattice.set_aside_heads where team = $1 and seq = $3),
       frames as (delete from lattice.set_aside_frames where team = $1 and seq > $2 and seq <= $3)
     update lattice.objects set delete_ms = least(delete_ms, $5) where key = any($4) and delete_ms is not null`,
    [head.team, head.snapshotSeq, head.seq, head.parts, nowMs + RETENTION_MS],
  );
}
