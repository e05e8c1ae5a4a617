/** Copies the teams of a keeper's directory, or of a backup, into the engines. It changes nothing there, and can be repeated. */
import { randomUUID } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  findDamage,
  findMissing,
  readRecords,
  readSealed,
  TERMS_FILE,
  type TeamRecord,
  type Terms,
} from "@lattice/keeper";
import { BARS_FILE, CHUNK, DATABASE, INVENTORY_FILE, readRestored, teamsIn } from "@lattice/keeper/internal";
import { LatticeError, sha256, toHex } from "@lattice/model";
import { copyLmdbStorage } from "@lattice/storage";
import pLimit from "p-limit";
import { BucketBlobs } from "../cache/bucket-blobs.ts";
import { putJson } from "../engines/engines.ts";
import { Fence, LOCK_TEAM } from "../engines/fence.ts";
import { barsKeyOf } from "../engines/objects.ts";
import { recordOf, recordRowOf, SAVE_RECORD } from "../engines/records.ts";
import { changeTerms } from "../engines/terms.ts";
import { readHead } from "../frames/load-team.ts";
import { withScratch, writeSnapshot } from "../frames/snapshots.ts";
import type { TeamDatabases } from "../frames/team-databases.ts";
import { TRANSFERS_AT_ONCE_MAX } from "../limits.ts";
import { moveEach, type MovePorts, type MoveReport } from "./move-each.ts";

const REPAIR = "let the old keeper repair it, and import again";

/** No process may run on the engines, and none in `source`. None can start after the import of a backup, unless it `isFinal`. */
export async function importDirectory(
  source: string,
  ports: MovePorts & { readonly isFinal: boolean },
): Promise<MoveReport & { isBackup: boolean }> {
  const { database, clock } = ports;
  const unusable: MoveReport["problems"][number][] = [];
  const records = readRecords(source, (team, why) =>
    unusable.push({ team, text: `its record is unusable: ${why}` }),
  );
  const { value, isDamaged } = readSealed(join(source, TERMS_FILE));
  if (isDamaged && value === undefined)
    throw new LatticeError("corrupt", `${join(source, TERMS_FILE)} is damaged: restore it from the backup`);
  // Once the engines are in use, their decisions are the later ones.
  const isInUse = (await database.query("select from lattice.teams where seq > 0 limit 1")).length > 0;
  await database.query("update lattice.keeper set awaits_import = $1", [!isInUse]);
  for (const terms of (value?.["items"] ?? []) as Terms[])
    await changeTerms(ports, terms.account, (known) => (isInUse ? { ...terms, ...known } : terms));
  const report = await moveEach(records, ports, (record) =>
    importTeam(join(teamsIn(source), record.id), record, ports),
  );
  const nowMs = clock.now();
  const restored = readRestored(source, nowMs);
  const isBackup = restored?.atMs === nowMs && !ports.isFinal && !isInUse;
  if (!isInUse)
    await database.query("update lattice.keeper set restored = $1, awaits_import = $2", [restored, isBackup]);
  return { ...report, isBackup, problems: [...unusable, ...report.problems] };
}

/** The record comes last, so that the next import repeats one that was interrupted. Resolves with whether the data has changed. */
async function importTeam(source: string, record: TeamRecord, ports: MovePorts): Promise<boolean> {
  const { database, bucket, clock } = ports;
  const { id: team } = record;
  const known = await recordOf(database, team);
  if (!record.isOpen && isDeepStrictEqual(known, record)) return false;
  const fence = new Fence(database, { team, epoch: randomUUID() });
  const taken = await database.query(
    `insert into lattice.teams as t (id, epoch, tended_ms) values ($1, $2, $3)
     on conflict (id) do update set epoch = $2 where t.seq = 0 returning 1`,
    [team, fence.epoch, clock.now()],
  );
  if (taken.length === 0 || (known?.activeMs ?? 0) > record.activeMs)
    throw new LatticeError(
      "conflict",
      "the database has later writes of it, which stay: keep this directory until its members have synced",
    );
  await withScratch(ports.directory, async (databases) => {
    await copyDatabases(source, databases);
    for (const store of namesIn(join(source, "stores")))
      await importFiles(join(source, "stores", store, "files"), new BucketBlobs(store, fence, ports));
    await writeSnapshot(databases, {
      bucket,
      fence,
      head: await readHead(database, team),
      nowMs: clock.now(),
    });
  });
  await putJson(bucket, barsKeyOf(team), readSealed(join(source, BARS_FILE)).value?.["items"] ?? []);
  await fence.run([LOCK_TEAM, SAVE_RECORD], [recordRowOf(record)]);
  return true;
}

/** Opening a database changes it, and a backup shares its files with its generations. */
async function copyDatabases(source: string, databases: TeamDatabases): Promise<void> {
  const logs = namesIn(join(source, "stores")).flatMap((store) =>
    namesIn(join(source, "stores", store, "intentions")).flatMap((name) =>
      DATABASE.test(name) ? `stores/${store}/intentions/${name}` : [],
    ),
  );
  for (const path of [INVENTORY_FILE, ...logs].filter((each) => existsSync(join(source, each)))) {
    await mkdir(dirname(databases.fileOf(path)), { recursive: true });
    await copyLmdbStorage(join(source, path), databases.fileOf(path));
    databases.paths.add(path);
  }
  const damage = (await findDamage(databases.directory, { withFiles: false })).map(({ text }) =>
    text.replace(databases.directory, source),
  );
  const [problem] = [...(await findMissing(source)), ...damage];
  if (problem !== undefined) throw new LatticeError("corrupt", `${problem}: ${REPAIR}`);
}

async function importFiles(folder: string, blobs: BucketBlobs): Promise<void> {
  const known = await blobs.open();
  const names = new Set(namesIn(folder).filter((name) => CHUNK.test(name)));
  await pLimit(TRANSFERS_AT_ONCE_MAX).map(names.difference(known), async (name) => {
    const bytes = await readFile(join(folder, name));
    if (toHex(sha256(bytes)) !== name)
      throw new LatticeError("corrupt", `${join(folder, name)} is damaged: ${REPAIR}`);
    await blobs.write(name, bytes);
  });
  for (const name of known.keys()) if (!names.has(name)) await blobs.remove(name);
  if (existsSync(`${folder}.json`)) await blobs.writeNotes(await readFile(`${folder}.json`, "utf8"));
}

function namesIn(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder).filter((name) => !name.startsWith(".")) : [];
}
