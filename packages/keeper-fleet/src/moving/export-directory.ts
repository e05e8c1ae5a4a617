/**
 * Exports a *fleet*, a keeper on several machines: writes the teams in its *engines* (PostgreSQL and the bucket) into
 * an empty directory, on which a keeper with one process can start. The caller adds the keys.
 *
 * An export takes no team from its owner, so the fleet may run meanwhile. The result then counts as a backup, because
 * it lacks later writes.
 */
import { existsSync, readdirSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { DirectoryStorage } from "@lattice/files/directory";
import { KeeperDirectory, writeSealed, type TeamRecord } from "@lattice/keeper";
import { BACKUP_FILE, Customers, RESTORED_FILE, teamsIn } from "@lattice/keeper/internal";
import { LatticeError, systemRandom, type Log } from "@lattice/model";
import { syncInBackground } from "@lattice/storage";
import pLimit from "p-limit";
import { readBars } from "../engines/bars.ts";
import { readFileNotes, textOfNotes } from "../engines/file-notes.ts";
import { chunksOf, getChunk } from "../engines/objects.ts";
import { PrimaryWatch } from "../engines/primary-watch.ts";
import { noteRestore, readOverview } from "../engines/pulse.ts";
import { recordOf, recordsOf } from "../engines/records.ts";
import { allTerms } from "../engines/terms.ts";
import { loadTeam, readHead } from "../frames/load-team.ts";
import { setAsideHeads } from "../frames/set-aside.ts";
import { TeamDatabases } from "../frames/team-databases.ts";
import { TRANSFERS_AT_ONCE_MAX } from "../limits.ts";
import { moveEach, type MoveOutcome, type MovePorts, type MoveReport } from "./move-each.ts";

interface ExportPorts extends MovePorts {
  /**
   * Whether processes of the fleet run meanwhile. A keeper that starts on the result then says that it was restored.
   */
  readonly isBackup: boolean;
}

/** The result's `pulse` is that of the database before this export read any team. */
export async function exportDirectory(
  target: string,
  ports: ExportPorts,
): Promise<MoveReport & { pulse: number; warnings: string[] }> {
  const { database, clock, isBackup } = ports;
  // This must precede the files below, because a `KeeperDirectory` that finds `BACKUP_FILE` consumes it as a restore.
  const disk = new KeeperDirectory({ directory: target, random: systemRandom });

  // The database may have gone back since a process last ran. The check notices a failover, and also adds the tables
  // that are missing. The *pulse*, a counter that the bucket has too, shows a restore.
  const warnings: string[] = [];
  const log: Log = (level, message) => void (level === "warn" && warnings.push(message));
  await new PrimaryWatch({ database, clock, log }).check();
  const { pulse, isBehind } = await noteRestore(ports, clock.now());
  if (isBehind)
    warnings.push(
      "the database is older than the bucket, so the export may lack writes: let the members sync",
    );
  const { restored } = await readOverview(database);
  // With either file, the next keeper can warn members that it may lack the writes after a certain time. `BACKUP_FILE`
  // gives the time of this export, and `RESTORED_FILE` passes on an earlier restore of the fleet. A *sealed* file has a
  // checksum.
  if (isBackup) await writeSealed(join(target, BACKUP_FILE), { fromMs: clock.now() });
  if (restored !== null) await writeSealed(join(target, RESTORED_FILE), restored);

  // The terms are the operator's decisions about customers.
  const terms = await allTerms(database);
  await disk.terms.write(terms);
  // A restored database may have teams that the operator has deleted since, and whose objects are gone.
  const customers = new Customers(terms);
  const report = await moveEach(recordsOf(database), ports, async (record) =>
    customers.isDeleted(record.id, record.grant)
      ? "gone"
      : await exportUnlessDeleted(record, { disk, directory: join(teamsIn(target), record.id) }, ports),
  );
  return { ...report, pulse, warnings };
}

/** The fleet may delete a team at any step of its export. That is not a problem, and the export must not bring it back. */
async function exportUnlessDeleted(
  record: TeamRecord,
  target: { disk: KeeperDirectory; directory: string },
  ports: ExportPorts,
): Promise<MoveOutcome> {
  const exporting = exportTeam(record, target, ports);
  // An error counts only if the team still exists.
  await Promise.allSettled([exporting]);
  if ((await recordOf(ports.database, record.id)) !== undefined) return await exporting;
  await target.disk.remove(record.id);
  return "gone";
}

/** A team's *record* is all that a keeper knows of it while it is closed, such as its stores and its size. */
async function exportTeam(
  record: TeamRecord,
  { disk, directory }: { disk: KeeperDirectory; directory: string },
  ports: ExportPorts,
): Promise<MoveOutcome> {
  const { bucket, clock, isBackup } = ports;
  const lossOfLogs = await exportDatabases(directory, record, ports).catch((error: unknown) => {
    if (error instanceof LatticeError && error.code === "corrupt") return error;
    throw error;
  });
  const lostKey = await exportFiles(directory, record, ports);
  // The bars say who was removed from the team.
  const { bars } = await readBars(ports, record.id);
  await disk.barsOf(record.id).write(bars);
  // With `damagedMs`, a check of the directory reports the loss, and a keeper asks the members for what it lacks.
  const isWhole = lossOfLogs === undefined && lostKey === undefined;
  const damagedMs = record.damagedMs ?? (isWhole ? undefined : clock.now());
  // While the fleet runs, any team may have got writes since its record was read. `isOpen` tells the keeper not to rely
  // on the record.
  await disk.write({ ...record, damagedMs, isOpen: record.isOpen || isBackup });

  // The error comes only now, so that the rest of the team is usable. `moveEach` reports it, and goes on.
  if (lossOfLogs !== undefined) throw lossOfLogs;
  if (lostKey !== undefined)
    throw new LatticeError(
      "corrupt",
      `${lostKey} in ${bucket.name} is damaged or missing: the rest is exported, and a member can send that file again`,
    );
  const lacksLogs =
    record.damagedMs !== undefined && (await setAsideHeads(ports.database, record.id)).length > 0;
  if (lacksLogs)
    throw new LatticeError(
      "corrupt",
      "the engines have lost a part of its logs: the rest is exported, and its members can send that again",
    );
  return "copied";
}

/**
 * The engines hold a team's databases as a *snapshot* and the *frames* of changes after it. The *head* names both, and
 * `loadTeam` replays them into files.
 */
async function exportDatabases(directory: string, record: TeamRecord, ports: MovePorts): Promise<void> {
  const head = await readHead(ports.database, record.id);
  const databases = new TeamDatabases(directory);
  try {
    await loadTeam(ports, head, { into: databases });
  } catch (error) {
    // A second attempt needs an empty directory, and a failed one must not leave a part of the team.
    await rm(directory, { recursive: true, force: true });
    // The team's owner may have made a new snapshot meanwhile, which deletes the frames that `head` names.
    const { snapshotSeq } = await readHead(ports.database, record.id);
    if (snapshotSeq === head.snapshotSeq) throw error;
    return await exportDatabases(directory, record, ports);
  }

  for (const path of databases.paths) {
    const file = databases.fileOf(path);
    // The folder for the state stays empty. If no store had one, a keeper would mistake the export for a backup.
    const isLog = path.startsWith("stores/");
    if (isLog) await mkdir(join(file, "../../state"), { recursive: true, mode: 0o700 });
    // `TeamDatabases` syncs nothing, because it is made for caches.
    await syncWithParents(file, { upTo: dirname(directory) });
  }
}

/** A new file survives a power failure only if the new directories above it do too. */
async function syncWithParents(file: string, { upTo }: { upTo: string }): Promise<void> {
  for (let path = file; path.length >= upTo.length; path = dirname(path)) await syncInBackground(path);
}

/**
 * Writes all chunks of files that are sound. Resolves with the key of one that is damaged or missing, if there is any.
 */
async function exportFiles(
  directory: string,
  { id }: TeamRecord,
  { database, bucket }: MovePorts,
): Promise<string | undefined> {
  let lostKey: string | undefined;
  const chunksByStore = Map.groupBy(await chunksOf(database, id), ({ folder }) => folder);
  // A store without chunks may still have notes. Its logs are exported already, so it has a folder.
  const storesFolder = join(directory, "stores");
  const stores = existsSync(storesFolder) ? readdirSync(storesFolder) : [];
  for (const store of new Set([...stores, ...chunksByStore.keys()])) {
    const chunks = chunksByStore.get(store) ?? [];
    // The name comes from the database, and must not lead out of the directory.
    const safeName = store.replace(/[^\w-]/g, "");
    const files = new DirectoryStorage(join(directory, "stores", safeName, "files"));
    // A failure waits for the other transfers, which would otherwise write after the caller has cleaned up.
    const failures: unknown[] = [];
    await pLimit(TRANSFERS_AT_ONCE_MAX).map(chunks, async (chunk) => {
      if (failures.length > 0) return;
      try {
        const bytes = await getChunk(bucket, chunk);
        if (bytes === undefined) lostKey = chunk.key;
        else await files.write(chunk.name, bytes);
      } catch (error) {
        failures.push(error);
      }
    });
    if (failures.length > 0) throw failures[0];
    await files.flush();

    // The notes say which files the store should have, and who else holds them.
    const notes = textOfNotes(await readFileNotes(database, { team: id, store }));
    if (notes !== undefined) await files.writeNotes(notes);
  }
  return lostKey;
}
