/** Writes the teams in the engines into an empty directory, in the format of a keeper with one process. */
import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { DirectoryStorage } from "@lattice/files/directory";
import { KeeperDirectory, writeSealed, type TeamRecord } from "@lattice/keeper";
import { BACKUP_FILE, RESTORED_FILE, teamsIn, type Bar } from "@lattice/keeper/internal";
import { LatticeError, sha256, systemRandom, toHex } from "@lattice/model";
import { syncInBackground } from "@lattice/storage";
import pLimit from "p-limit";
import { getJson } from "../engines/engines.ts";
import { barsKeyOf, chunksOf } from "../engines/objects.ts";
import { advancePulse, readOverview } from "../engines/pulse.ts";
import { recordsOf } from "../engines/records.ts";
import { allTerms } from "../engines/terms.ts";
import { loadTeam, readHead } from "../frames/load-team.ts";
import { TeamDatabases } from "../frames/team-databases.ts";
import { TRANSFERS_AT_ONCE_MAX } from "../limits.ts";
import { moveEach, type MovePorts, type MoveReport } from "./move-each.ts";

/** With `isBackup`, processes run meanwhile. A keeper that starts on the result then says that it was restored. */
export async function exportDirectory(
  target: string,
  ports: MovePorts & { readonly isBackup: boolean },
): Promise<MoveReport> {
  const { database, bucket, clock, isBackup } = ports;
  const disk = new KeeperDirectory({ directory: target, random: systemRandom });
  // The database may have been restored since a process last ran.
  await advancePulse(ports, clock.now());
  const { restored } = await readOverview(database);
  if (isBackup) await writeSealed(join(target, BACKUP_FILE), { fromMs: clock.now() });
  else if (restored !== null) await writeSealed(join(target, RESTORED_FILE), restored);
  await disk.terms.write(await allTerms(database));
  return await moveEach(recordsOf(database), ports, async (record) => {
    const directory = join(teamsIn(target), record.id);
    await exportDatabases(directory, record, ports);
    const lost = await exportFiles(directory, record, ports);
    await disk.barsOf(record.id).write((await getJson<Bar[]>(bucket, barsKeyOf(record.id))) ?? []);
    // The record of a team that is in use may be behind its logs.
    await disk.write({ ...record, isOpen: record.isOpen || isBackup });
    if (lost !== undefined)
      throw new LatticeError(
        "corrupt",
        `${lost} in ${bucket.name} is damaged or missing: the rest is exported, and a member can send that file again`,
      );
    return true;
  });
}

async function exportDatabases(directory: string, record: TeamRecord, ports: MovePorts): Promise<void> {
  const head = await readHead(ports.database, record.id);
  const into = new TeamDatabases(directory);
  try {
    await loadTeam(ports, head, { into });
  } catch (error) {
    await rm(directory, { recursive: true, force: true });
    if ((await readHead(ports.database, record.id)).snapshotSeq === head.snapshotSeq) throw error;
    return await exportDatabases(directory, record, ports);
  }
  for (const path of into.paths) {
    // Without this folder, the keeper would take the directory for a backup.
    if (path.startsWith("stores/"))
      await mkdir(join(into.fileOf(path), "../../state"), { recursive: true, mode: 0o700 });
    for (let each = into.fileOf(path); each.length >= dirname(directory).length; each = dirname(each))
      await syncInBackground(each);
  }
}

/** Resolves with the key of a chunk that is lost, if there is one. */
async function exportFiles(
  directory: string,
  { id }: TeamRecord,
  { database, bucket }: MovePorts,
): Promise<string | undefined> {
  let lost: string | undefined;
  for (const [store, chunks] of Map.groupBy(await chunksOf(database, id), ({ folder }) => folder)) {
    const files = new DirectoryStorage(join(directory, "stores", store.replace(/[^\w-]/g, ""), "files"));
    await pLimit(TRANSFERS_AT_ONCE_MAX).map(chunks, async ({ key, name }) => {
      const bytes = await bucket.get(key);
      if (bytes !== undefined && toHex(sha256(bytes)) === name) await files.write(name, bytes);
      else lost = key;
    });
    await files.flush();
    const [row] = await database.query<{ notes: string }>(
      "select notes from lattice.file_notes where team = $1 and store = $2",
      [id, store],
    );
    if (row !== undefined) await files.writeNotes(row.notes);
  }
  return lost;
}
