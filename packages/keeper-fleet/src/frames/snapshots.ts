/**
 * Writes the *snapshot* of a team: all rows of its databases, as a few objects in the bucket.
 *
 * In a *fleet*, a keeper on several machines, the one process that owns a team commits its recent changes to PostgreSQL
 * as numbered *frames*. A snapshot replaces the frames up to some number, which keeps that database small and a team
 * quick to load. An import also stores a team this way.
 */
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Bucket } from "../engines/engines.ts";
import type { Fence } from "../engines/fence.ts";
import { listUploadsSql, SNAPSHOT_FOLDER, upload, type StoredObject } from "../engines/objects.ts";
import { RETENTION_MS } from "../limits.ts";
import type { Head } from "./load-team.ts";
import { TeamDatabases } from "./team-databases.ts";

/**
 * Makes the uploaded parts the team's snapshot, and drops the frames and the old parts that they replace. `Fence.run`
 * joins the pieces into one statement, in which `$1` is the team, `$2` the *epoch* that proves the ownership, and `$3`
 * the first of the `values`. Each change reads from `held`, the row that `lock` returns, so without that row nothing
 * changes.
 *
 * The frames' size is subtracted and not reset, because later frames may have been committed meanwhile. `seq >= $3`
 * fails if the database has gone back in time, and lacks frames that the snapshot includes.
 */
const REPLACE_SNAPSHOT = {
  lock: `update lattice.teams set snapshot_seq = $3, snapshot_bytes = $4, frame_bytes = frame_bytes - $5
   where id = $1 and epoch = $2 and seq >= $3 returning id`,
  changes: [
    "delete from lattice.frames using held where team = $1 and seq <= $3",
    "update lattice.objects set delete_ms = $7 from held where key = any($6)",
    listUploadsSql("$8"),
  ],
};

interface SnapshotOptions {
  readonly bucket: Bucket;
  /** This process's right to change the team. The snapshot takes effect only if that still holds. */
  readonly fence: Fence;
  /** The old snapshot and the frames that the new snapshot replaces. */
  readonly head: Head;
  readonly nowMs: number;
}

/** Uploads the databases, which must be closed, as the team's new snapshot. Resolves with its size in bytes. */
export async function writeSnapshot(
  databases: TeamDatabases,
  { bucket, fence, head, nowMs }: SnapshotOptions,
): Promise<number> {
  const parts: StoredObject[] = [];
  for await (const frame of databases.dump()) {
    // If this process has lost the team, further uploads are useless. A regular search of the bucket deletes the ones
    // that were never listed.
    fence.signal.throwIfAborted();
    const place = { team: fence.team, folder: SNAPSHOT_FOLDER, name: String(parts.length) };
    parts.push(await upload(bucket, place, frame));
  }

  const bytes = parts.reduce((sum, part) => sum + part.bytes, 0);
  // The old parts stay for a while, because a database that is restored from a backup still lists them.
  const deleteMs = nowMs + RETENTION_MS;
  await fence.run({
    ...REPLACE_SNAPSHOT,
    values: [head.seq, bytes, head.frameBytes, head.parts, deleteMs, JSON.stringify(parts)],
  });
  return bytes;
}

/** Runs `work` on empty databases in a new directory below `parent`, and removes that directory afterwards. */
export async function withScratch<T>(
  parent: string,
  work: (databases: TeamDatabases) => Promise<T>,
): Promise<T> {
  await mkdir(parent, { recursive: true, mode: 0o700 });
  const directory = await mkdtemp(join(parent, "scratch-"));
  try {
    return await work(new TeamDatabases(directory));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
