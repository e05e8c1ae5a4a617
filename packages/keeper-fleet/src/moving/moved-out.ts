/**
 * Keeps a fleet from starting again after its keeper has moved to a directory. The database never hears of what happens
 * there, so a process on it would let removed members in, and lack confirmed writes without a sign of a restore.
 */
import { LatticeError } from "@lattice/model";
import type { Database } from "../engines/engines.ts";

/** Call it after a whole export for which all processes were stopped. */
export async function markAsMovedOut(database: Database, directory: string): Promise<void> {
  await database.query(
    "insert into lattice.moved_out (directory) values ($1) on conflict (is_only) do update set directory = $1",
    [directory],
  );
}

/** Only the operator knows whether a keeper has run on the export, so only they can take the mark away. */
export async function assertNotMovedOut(database: Database): Promise<void> {
  // The database of an earlier release gets the table only later in the start.
  const tables = await database.query("select where to_regclass('lattice.moved_out') is not null");
  if (tables.length === 0) return;
  const [mark] = await database.query<{ directory: string }>("select directory from lattice.moved_out");
  if (mark === undefined) return;
  throw new LatticeError(
    "failed-precondition",
    `the keeper has moved from ${database.name} to ${mark.directory}: start it there, or import that into an empty database and bucket. If no keeper has run on that export, run "delete from lattice.moved_out" in this database`,
  );
}
