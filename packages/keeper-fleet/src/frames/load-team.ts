/** Builds the databases of a team from its snapshot and the frames after it. */
import { LatticeError } from "@lattice/model";
import type { Database, Engines } from "../engines/engines.ts";
import { SNAPSHOT_FOLDER } from "../engines/objects.ts";
import { PART_BYTES } from "../limits.ts";
import type { TeamDatabases } from "./team-databases.ts";

/** Where a team is, at one moment. */
export interface Head {
  readonly team: string;
  readonly seq: number;
  readonly frameBytes: number;
  readonly snapshotSeq: number;
  readonly snapshotBytes: number;
  readonly isErasing: boolean;
  /** The keys of the snapshot. */
  readonly parts: readonly string[];
  /** The stores that have chunks. */
  readonly folders: readonly string[];
}

export async function readHead(database: Database, team: string): Promise<Head> {
  const [head] = await database.query<Head>(
    `select id as team, seq, frame_bytes as "frameBytes", snapshot_seq as "snapshotSeq", snapshot_bytes as "snapshotBytes",
       erased_seq > snapshot_seq as "isErasing",
       array(select key from lattice.objects where team = $1 and folder = $2 and delete_ms is null order by length(name), name) as parts,
       array(select distinct folder from lattice.objects where team = $1 and folder <> $2 and delete_ms is null) as folders
     from lattice.teams where id = $1`,
    [team, SNAPSHOT_FOLDER],
  );
  if (head === undefined) throw new LatticeError("not-found", "the team was dropped");
  return head;
}

/** `into` must be empty. Throws `corrupt` with `details.engine` if an engine has lost a part, or if a later snapshot has replaced the frames. */
export async function loadTeam(
  engines: Engines,
  head: Head,
  { into, signal }: { into: TeamDatabases; signal?: AbortSignal },
): Promise<void> {
  let source = "";
  async function* checked(): AsyncIterable<Uint8Array> {
    for await (const [name, frame] of framesOf(engines, head)) {
      signal?.throwIfAborted();
      source = name;
      if (frame === undefined) throw new LatticeError("corrupt", "it is missing");
      yield frame;
    }
  }
  await into.replay(checked()).catch((cause: unknown) => {
    const { code, message, details } = LatticeError.from(cause);
    if (code !== "corrupt" || details["file"] !== undefined) throw cause;
    const text = `cannot read ${source} (${message}): if the next verification says the same, restore that; or, if a member has all data, delete the team and let an admin add it with a new token`;
    throw new LatticeError(code, text, { cause, details: { engine: "data" } });
  });
}

async function* framesOf(
  { database, bucket }: Engines,
  head: Head,
): AsyncIterable<[name: string, frame: Uint8Array | undefined]> {
  for (const key of head.parts) yield [`${key} in ${bucket.name}`, await bucket.get(key)];
  for (let next = head.snapshotSeq + 1; next <= head.seq;) {
    const rows = await database.query<{ seq: number; body: Uint8Array }>(
      `select seq, body from (
         select seq, body, sum(length(body)) over (order by seq) - length(body) as start
         from lattice.frames where team = $1 and seq between $2 and least($3, $2 + 999)) f
       where start < $4 order by seq`,
      [head.team, next, head.seq, PART_BYTES],
    );
    for (const row of rows.length > 0 ? rows : [undefined])
      yield [`frame ${next} in ${database.name}`, row?.seq === next++ ? row.body : undefined];
  }
}
