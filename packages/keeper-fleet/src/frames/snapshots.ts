/** Moves the frames of a team from the database into the bucket. */
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Bucket } from "../engines/engines.ts";
import type { Fence } from "../engines/fence.ts";
import { listUploadsSql, SNAPSHOT_FOLDER, upload, type StoredObject } from "../engines/objects.ts";
import { RETENTION_MS } from "../limits.ts";
import type { Head } from "./load-team.ts";
import { TeamDatabases } from "./team-databases.ts";

const SWITCH = [
  `update lattice.teams set snapshot_seq = $3, snapshot_bytes = $4, frame_bytes = frame_bytes - $5
   where id = $1 and epoch = $2 and seq >= $3 returning id`,
  "delete from lattice.frames using held where team = $1 and seq <= $3",
  "update lattice.objects set delete_ms = $7 from held where key = any($6)",
  listUploadsSql("$8"),
];

interface SnapshotOptions {
  readonly bucket: Bucket;
  readonly fence: Fence;
  /** The snapshot replaces all up to here. */
  readonly head: Head;
  readonly nowMs: number;
}

/** Resolves with its size. */
export async function writeSnapshot(
  databases: TeamDatabases,
  { bucket, fence, head, nowMs }: SnapshotOptions,
): Promise<number> {
  const parts: StoredObject[] = [];
  for await (const frame of databases.dump()) {
    fence.signal.throwIfAborted();
    parts.push(
      await upload(bucket, { team: fence.team, folder: SNAPSHOT_FOLDER, name: String(parts.length) }, frame),
    );
  }
  const bytes = parts.reduce((sum, part) => sum + part.bytes, 0);
  await fence.run(SWITCH, [
    head.seq,
    bytes,
    head.frameBytes,
    head.parts,
    nowMs + RETENTION_MS,
    JSON.stringify(parts),
  ]);
  return bytes;
}

/** Gives the work an empty directory below `parent`, and removes that afterwards. */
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
