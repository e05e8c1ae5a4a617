/**
 * The chunks and snapshots in the bucket.
 *
 * Each upload gets a key that is never used again, and counts once a fenced statement has listed it in `objects`. So neither a late
 * upload nor a late deletion of a former owner can harm. An object that is no longer used gets a time at which anybody may delete it.
 */
import { randomUUID } from "node:crypto";
import pLimit from "p-limit";
import { COLLECTION_MS, RETENTION_MS, MAINTENANCE_MS, TRANSFERS_AT_ONCE_MAX } from "../limits.ts";
import { pagesOf, type Bucket, type Database, type Engines } from "./engines.ts";

export const SNAPSHOT_FOLDER = "snapshot";
const KEY = /^teams\/[0-9a-f]{64}\/[0-9a-f-]{36}$/;

export interface StoredObject {
  readonly key: string;
  readonly team: string;
  readonly folder: string;
  /** The hash of a chunk, or the number of a part. */
  readonly name: string;
  readonly bytes: number;
}

export async function upload(
  bucket: Bucket,
  place: Omit<StoredObject, "key" | "bytes">,
  bytes: Uint8Array,
): Promise<StoredObject> {
  const key = `teams/${place.team}/${randomUUID()}`;
  await bucket.put(key, bytes);
  return { ...place, key, bytes: bytes.length };
}

/** A part of a fenced statement, which lists the uploads in a parameter of JSON. */
export function listUploadsSql(parameter: `$${number}`): string {
  return `insert into lattice.objects select o.* from held, json_populate_recordset(null::lattice.objects, ${parameter}) o
    on conflict (key) do update set folder = excluded.folder, name = excluded.name, bytes = excluded.bytes, delete_ms = null`;
}

export function chunksOf(database: Database, team: string): Promise<(StoredObject & { isLost: boolean })[]> {
  return database.query(
    `select key, team, folder, name, bytes, is_lost is true as "isLost" from lattice.objects
     where team = $1 and folder <> $2 and delete_ms is null`,
    [team, SNAPSHOT_FOLDER],
  );
}

/** Who was removed from a team. Only the bucket has this, so that a restore of the database cannot undo it. */
export function barsKeyOf(team: string): string {
  return `bars/${team}`;
}

/** Deletes the objects whose time is up. It postpones them first, so that other processes take others. Default: those of all teams. */
export async function collectGarbage(
  { database, bucket }: Engines,
  nowMs: number,
  team?: string,
): Promise<void> {
  for (;;) {
    const due = await database.query<StoredObject>(
      `update lattice.objects set delete_ms = $3 where key = any(array(
         select key from lattice.objects where delete_ms <= $1 and ($2::text is null or team = $2) limit 256 for update skip locked))
       returning key`,
      [nowMs, team, nowMs + COLLECTION_MS],
    );
    if (due.length === 0) return;
    const keys = due.map(({ key }) => key);
    await pLimit(TRANSFERS_AT_ONCE_MAX).map(keys, (key) => bucket.delete(key));
    await database.query("delete from lattice.objects where key = any($1)", [keys]);
  }
}

/** Gives a time to the uploads that the database does not list, because of a crash or a restore. One process does it each week. */
export async function findOrphans({ database, bucket }: Engines, nowMs: number): Promise<void> {
  const due = await database.query(
    "update lattice.keeper set listed_ms = $3 where abs(listed_ms - $1) >= $2 returning 1",
    // After an interruption, it is due again in a day.
    [nowMs, RETENTION_MS, nowMs - RETENTION_MS + MAINTENANCE_MS],
  );
  if (due.length === 0) return;
  for await (const keys of pagesOf(bucket, "teams/"))
    await database.query(
      `insert into lattice.objects (key, team, delete_ms) select key, split_part(key, '/', 2), $2 from unnest($1::text[]) key
       on conflict do nothing`,
      [keys.filter((key) => KEY.test(key)), nowMs + RETENTION_MS],
    );
  await database.query("update lattice.keeper set listed_ms = $1", [nowMs]);
}
