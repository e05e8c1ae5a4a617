/**
 * Imports a keeper into a *fleet*, a keeper on several machines: copies the teams in its directory, or in a backup of
 * it, into the *engines* (PostgreSQL and the bucket). It changes nothing in the source.
 *
 * An import can be repeated, and then skips the teams and files that have not changed and that the bucket still has. So
 * an operator can import a backup while the old keeper runs, and stop that only for a short second import. Until then,
 * and after an import that was interrupted or had problems, the column `awaits_import` keeps processes from starting.
 * An import never replaces a team that the fleet has written to or that was damaged since the last import. It never
 * removes a team, and never brings back one that the operator has deleted.
 *
 * A team's *record* is all that a keeper knows of it while it is closed. The engines hold its databases as a
 * *snapshot*, and the numbered *frames* of later changes. An import writes only a snapshot.
 */
import { randomUUID } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { dirname, join, parse } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  findDamage,
  findMissing,
  readRecords,
  readSealed,
  TERMS_FILE,
  type Restored,
  type TeamProblem,
  type TeamRecord,
  type Terms,
} from "@lattice/keeper";
import {
  BARS_FILE,
  CHUNK,
  Customers,
  DATABASE,
  INVENTORY_FILE,
  readRestored,
  SET_ASIDE,
  teamsIn,
  type Bar,
} from "@lattice/keeper/internal";
import { LatticeError, sha256, toHex } from "@lattice/model";
import { copyLmdbStorage } from "@lattice/storage";
import pLimit from "p-limit";
import { BucketBlobs } from "../cache/bucket-blobs.ts";
import { writeBars } from "../engines/bars.ts";
import { Fence } from "../engines/fence.ts";
import { readOverview } from "../engines/pulse.ts";
import { recordOf, saveRecord } from "../engines/records.ts";
import { allTerms, changeTerms } from "../engines/terms.ts";
import { recountTotals } from "../engines/totals.ts";
import { readHead } from "../frames/load-team.ts";
import { withScratch, writeSnapshot } from "../frames/snapshots.ts";
import type { TeamDatabases } from "../frames/team-databases.ts";
import { TRANSFERS_AT_ONCE_MAX } from "../limits.ts";
import { hasLaterTeam, isInUse, lostKeysOf } from "./earlier-imports.ts";
import { moveEach, type MoveOutcome, type MovePorts, type MoveReport } from "./move-each.ts";

const REPAIR_ADVICE = "start the old keeper, verify it until it is whole, and import again";

/**
 * No process may run on the engines, and no keeper in `source`. The result's `isBackup` says that another import must
 * follow, because the source is a backup. Problems call for another import too. `isFinal` waives both.
 */
export async function importDirectory(
  source: string,
  ports: MovePorts & { readonly isFinal: boolean },
): Promise<MoveReport & { isBackup: boolean; isSourceBackup: boolean; warnings: string[] }> {
  const { database, clock, isFinal } = ports;
  const unusable: TeamProblem[] = [];
  const records = readRecords(source, (team, why) =>
    unusable.push({ team, text: `its record is unusable: ${why}` }),
  );
  const sourceTerms = readTerms(source);

  const isFleetInUse = await isInUse(database);
  // The flag is set before any copying, so that it stays if this import is interrupted. A fleet that is in use has had
  // its final import, and a later one must not keep it from starting.
  await database.query("update lattice.keeper set awaits_import = $1", [!isFleetInUse]);

  const areEnginesAhead = isFleetInUse || (await hasLaterTeam(database, records));
  const termsLines = await importTerms(sourceTerms, ports, { areEnginesAhead });
  const customers = new Customers(await allTerms(database));
  const report = await moveEach(records, ports, async (record) =>
    customers.isDeleted(record.id, record.grant)
      ? "gone"
      : await importTeam(join(teamsIn(source), record.id), record, ports),
  );

  const nowMs = clock.now();
  // This says whether the source's data has gone back in time. The fleet then uses it to explain why it does not know
  // an invite or a phrase.
  const restored = readRestored(source, nowMs);
  // For a backup, `readRestored` returns the time that it was given. For a keeper that once started on a backup, it
  // returns the earlier time of that start.
  const isSourceBackup = restored?.atMs === nowMs;
  const isBackup = isSourceBackup && !isFinal && !isFleetInUse;
  await recountTotals(database);

  const problems = [...unusable, ...report.problems];
  const lackingLines = await warnOfLackingTeams(source, ports);
  // A team that stays as an earlier import has left it still lacks the writes since that backup.
  const isAnyLeft = problems.length + lackingLines.length > 0;
  const earlier = isAnyLeft ? (await readOverview(database)).restored : null;
  const note: Restored | undefined =
    earlier === null
      ? restored
      : { fromMs: Math.min(earlier.fromMs, restored?.fromMs ?? Infinity), atMs: nowMs };
  // Once processes have run, no import can replace the teams that they have opened. So only the operator may decide to
  // go on without what has failed.
  const awaitsImport = !isFleetInUse && !isFinal && (isSourceBackup || problems.length > 0);
  if (!isFleetInUse)
    await database.query("update lattice.keeper set restored = $1, awaits_import = $2", [note, awaitsImport]);
  const warnings = [...termsLines, ...lackingLines, ...warnOfDamagedTeams(records, problems)];
  if (awaitsImport && !isBackup)
    warnings.push(
      "no process starts until an import has no problems: to go on without what has failed, make the import final",
    );
  return { ...report, isBackup, isSourceBackup, warnings, problems };
}

/** If the engines are ahead, their decisions about a customer stay. Returns a warning if the source has other ones. */
async function importTerms(
  sourceTerms: readonly Terms[],
  ports: MovePorts,
  { areEnginesAhead }: { areEnginesAhead: boolean },
): Promise<string[]> {
  const later = areEnginesAhead ? await allTerms(ports.database) : [];
  const laterByAccount = new Map(later.map((terms) => [terms.account, terms]));
  const warnings: string[] = [];
  for (const terms of sourceTerms) {
    const kept = laterByAccount.get(terms.account) ?? terms;
    await changeTerms(ports, terms.account, () => kept);
    if (!isDeepStrictEqual(kept, terms))
      warnings.push(
        `the database has other decisions about account ${terms.account}, which stay: repeat those of the source that should hold`,
      );
  }
  return warnings;
}

/** Names the teams that were copied although they wait for a repair. */
function warnOfDamagedTeams(records: readonly TeamRecord[], problems: readonly TeamProblem[]): string[] {
  return records
    .filter(({ id, damagedMs }) => damagedMs !== undefined && !problems.some(({ team }) => team === id))
    .map(
      ({ id }) =>
        `team ${id} is damaged, and was imported without what it has lost: keep the old directory and its backups until the members have sent that again`,
    );
}

/**
 * Names the teams of an earlier import that the source lacks. The old keeper may have deleted them, but the source may
 * also be an old or unfinished copy, so only the operator can decide. A team that the fleet has written to is in use.
 */
async function warnOfLackingTeams(source: string, { database }: MovePorts): Promise<string[]> {
  const lacking = await database.query<{ id: string; account: string }>(
    "select id, account from lattice.teams join lattice.records on team = id where seq = 0 and id <> all($1) order by id",
    [namesIn(teamsIn(source))],
  );
  return lacking.map(
    ({ id, account }) =>
      `${source} lacks team ${id}, which stays as an earlier import has copied it: import a complete copy, or, if the team was deleted, start the keeper and delete that team of account ${account}`,
  );
}

/**
 * Reads the *terms*: the operator's decisions about customers, such as limits and suspensions. The file is *sealed*: it
 * has a spare copy, so it is lost only if both are damaged.
 */
function readTerms(source: string): Terms[] {
  const path = join(source, TERMS_FILE);
  const { value, isDamaged } = readSealed(path);
  if (isDamaged && value === undefined)
    throw new LatticeError("corrupt", `${path} is damaged: restore it from the backup`);
  return (value?.["items"] ?? []) as Terms[];
}

/** `source` is the team's directory. */
async function importTeam(source: string, record: TeamRecord, ports: MovePorts): Promise<MoveOutcome> {
  const { database, bucket, clock } = ports;
  const { id: team } = record;
  const known = await recordOf(database, team);
  const lostKeys = await lostKeysOf(ports, team);
  // The record of an open team may be behind its logs, so an equal record proves nothing then.
  if (!record.isOpen && isDeepStrictEqual(known, record) && lostKeys.length === 0) return "unchanged";

  // A `Fence` changes the team only while its row has this random *epoch*. The row gets it unless the fleet has written
  // to the team. `tended_ms` dates the last daily maintenance.
  const fence = new Fence(database, { team, epoch: randomUUID() });
  const taken = await database.query(
    `insert into lattice.teams as t (id, epoch, tended_ms) values ($1, $2, $3)
     on conflict (id) do update set epoch = $2 where t.seq = 0 returning 1`,
    [team, fence.epoch, clock.now()],
  );
  // PostgreSQL can be ahead even if the fleet has not written to the team, because an earlier import may have come from
  // a later copy. `activeMs` is when the team was last open.
  const hasLaterRecord = (known?.activeMs ?? 0) > record.activeMs;
  if (hasLaterRecord)
    throw new LatticeError(
      "conflict",
      "the database has later writes of it, which stay: keep this directory until its members have synced",
    );
  if (taken.length === 0)
    throw new LatticeError(
      "conflict",
      "a fleet has used it in this database, so the import cannot replace it: if this directory was exported from that fleet, import it into an empty database; if not, keep it until its members have synced",
    );
  // The earlier import may have the only copy of the writes that the source has lost since.
  const isDamaged = record.damagedMs !== undefined;
  if (isDamaged && known !== undefined && known.damagedMs !== record.damagedMs)
    throw new LatticeError(
      "corrupt",
      `it was damaged after an earlier import, whose copy stays: ${REPAIR_ADVICE}`,
    );

  // `importFiles` uploads the chunks again that have this mark. The snapshot is replaced anyway.
  await fence.run({
    changes: ["update lattice.objects set is_lost = true from held where key = any($3)"],
    values: [lostKeys],
  });
  await withScratch(ports.directory, async (databases) => {
    await copyDatabases(source, databases);
    await assertUndamaged(source, databases);
    for (const store of namesIn(join(source, "stores")))
      await importFiles(join(source, "stores", store, "files"), new BucketBlobs(store, fence, ports), {
        isDamaged,
      });
    // `head` names the snapshot of an earlier import, if there was one. The new snapshot replaces it.
    const head = await readHead(database, team);
    await writeSnapshot(databases, { bucket, fence, head, nowMs: clock.now() });
  });

  // The *bars* say who was removed from the team. An unreadable file counts as empty, as it does for the old keeper.
  const bars = readSealed(join(source, BARS_FILE)).value?.["items"] ?? [];
  await writeBars(bucket, fence, bars as Bar[]);
  // The record comes last, so that the next import repeats a team that was interrupted.
  await saveRecord(fence, record);
  return "copied";
}

/**
 * The import reads copies, because opening a database changes its file. In a backup, that file may also be a hard link
 * that earlier backups share.
 */
async function copyDatabases(source: string, copies: TeamDatabases): Promise<void> {
  const logPaths = namesIn(join(source, "stores")).flatMap((store) =>
    namesIn(join(source, "stores", store, "intentions"))
      .filter((name) => DATABASE.test(name))
      .map((name) => `stores/${store}/intentions/${name}`),
  );
  const paths = [INVENTORY_FILE, ...logPaths].filter((path) => existsSync(join(source, path)));

  for (const path of paths) {
    await mkdir(dirname(copies.fileOf(path)), { recursive: true });
    await copyLmdbStorage(join(source, path), copies.fileOf(path));
    copies.paths.add(path);
  }
}

async function assertUndamaged(source: string, copies: TeamDatabases): Promise<void> {
  // The copies have only the databases. `importFiles` checks the chunks of files, and the source shows what is missing.
  const damage = await findDamage(copies.directory, { withFiles: false });
  // The operator needs the path of the original, and not that of the copy.
  const damageLines = damage.map(({ text }) => text.replace(copies.directory, source));
  const missingLines = await findMissing(source);

  const [problem] = [...missingLines, ...damageLines];
  if (problem !== undefined) throw new LatticeError("corrupt", `${problem}: ${REPAIR_ADVICE}`);
}

/**
 * Makes the bucket hold the chunks in a store's folder of files. Each chunk is named by its hash, with an ending if the
 * old keeper has *set it aside* after a bad read.
 */
async function importFiles(
  folder: string,
  blobs: BucketBlobs,
  { isDamaged }: { isDamaged: boolean },
): Promise<void> {
  // This map has the names of the chunks that an earlier import has uploaded, unless they are lost.
  const imported = await blobs.open();
  const files = namesIn(folder);
  const names = new Set(files.filter((file) => CHUNK.test(file)));
  await pLimit(TRANSFERS_AT_ONCE_MAX).map(names.difference(imported), async (name) => {
    const bytes = await readFile(join(folder, name));
    if (toHex(sha256(bytes)) !== name)
      throw new LatticeError("corrupt", `${join(folder, name)} is damaged: ${REPAIR_ADVICE}`);
    await blobs.write(name, bytes);
  });

  for (const file of files.filter((each) => SET_ASIDE.test(each))) {
    const name = parse(file).name;
    if (!imported.has(name) && !names.has(name)) {
      // The fault may have passed. If not, the old keeper has reported the loss already.
      const bytes = await readFile(join(folder, file)).catch(() => undefined);
      if (bytes !== undefined && toHex(sha256(bytes)) === name) await blobs.write(name, bytes);
    }
    names.add(name);
  }
  // The old keeper may have deleted chunks since an earlier import. In a damaged team, it may have lost them instead.
  const earlierNames = [...imported.keys(), ...blobs.namesSetAside()];
  if (!isDamaged) for (const name of earlierNames) if (!names.has(name)) await blobs.remove(name);

  // The notes beside the folder say which files the store should have, and who else holds them.
  const notesPath = `${folder}.json`;
  if (existsSync(notesPath)) await blobs.writeNotes(await readFile(notesPath, "utf8"));
}

/** Lists a folder without its hidden files. A folder that does not exist counts as empty. */
function namesIn(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder).filter((name) => !name.startsWith(".")) : [];
}
