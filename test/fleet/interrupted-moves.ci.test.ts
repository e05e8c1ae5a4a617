/** Imports and exports during which something fails or changes. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { advancePulse, MARK_KEY } from "../../packages/keeper-fleet/src/engines/pulse.ts";
import {
  findKeeper,
  Postgres as Client,
  prepareEngines,
  S3Bucket,
} from "../../packages/keeper-fleet/src/index.ts";
import { DirectoryBackup, readRecords, readSealed, writeSealed } from "../../packages/keeper/src/index.ts";
import { readRestored, RESTORE_NOTICE_MS } from "../../packages/keeper/src/internal.ts";
import { LatticeError } from "../../packages/model/src/index.ts";
import { assertHasKeys, publicKeysOf } from "../../packages/runtime/src/keeper/fleet/open-engines.ts";
import {
  exportKeeper as exportWith,
  type ImportOptions,
  importKeeper,
  openKeeper,
  verifyKeeper,
} from "../../packages/runtime/src/keeper/index.ts";
import { loadKeys } from "../../packages/runtime/src/keeper/keeper-keys.ts";
import { BUCKET_KEYS, HAS_POSTGRES, Postgres, serveMemoryBucket, sql } from "../harness/engines/index.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

/** The tests share their options between imports and exports. */
const exportKeeper = (target: string, { isFinal: _isFinal, ...options }: ImportOptions) =>
  exportWith(target, options);

const ARCHIVE = join(import.meta.dirname, "../../packages/keeper/test/keeper-directory-2.tar.gz");
const bucketKeys = {
  accessKeyId: BUCKET_KEYS.AWS_ACCESS_KEY_ID,
  secretAccessKey: BUCKET_KEYS.AWS_SECRET_ACCESS_KEY,
};

/** Runs `action` before the first such call of the bucket for an object of a team. */
function beforeFirst(
  method: "get" | "put",
  action: () => Promise<unknown>,
  matches = (key: string) => key.startsWith("teams/"),
): void {
  const original = Reflect.get(S3Bucket.prototype, method) as (...args: unknown[]) => Promise<never>;
  const spy = vi.spyOn(S3Bucket.prototype, method);
  let acting: Promise<unknown> | undefined;
  spy.mockImplementation(async function (this: S3Bucket, key: string, ...rest: unknown[]) {
    if (matches(key) && acting === undefined) await (acting = action());
    return await original.call(this, key, ...rest);
  });
  onTestFinished(() => spy.mockRestore());
}

/** Changes the record of the only team, which the next import then copies again. */
async function changeRecord(
  directory: string,
  changes: { damagedMs?: number; isOpen?: boolean } = {},
): Promise<void> {
  const [path] = globSync(join(directory, "teams/*/team.json"));
  const record = readSealed(path!).value!;
  const activeMs = Number(record["activeMs"]) + 1;
  await writeSealed(path!, { ...record, activeMs, chunkCount: undefined, ...changes });
}

/** The archive's stores have no state, so its directory would count as a backup. */
function addStates(directory: string): void {
  for (const store of globSync(join(directory, "teams/*/stores/*")))
    mkdirSync(join(store, "state"), { recursive: true });
}

function chunksIn(directory: string): string[] {
  return globSync(join(directory, "teams/*/stores/*/files/*")).filter((path) => /[0-9a-f]{64}$/.test(path));
}

/** Returns the record of the only team. */
function recordIn(directory: string) {
  return readRecords(directory, () => undefined)[0]!;
}

it("a backup passes on the note of an earlier restore", async () => {
  const own = temporaryDirectory();
  const backup = temporaryDirectory();
  await writeSealed(join(own, "restored.json"), { fromMs: 1, atMs: 10 });
  const folder = new DirectoryBackup(own, backup);
  await folder.noteComplete(20);
  expect(readRestored(await folder.addGeneration(20), 30)).toEqual({ fromMs: 1, atMs: 30 });
});

describe.runIf(HAS_POSTGRES)("a move", () => {
  let database: string;

  beforeAll(async () => {
    const postgres = await Postgres.start({ settings: ["fsync=off"] });
    database = await postgres.createDatabase();
    return () => postgres.close();
  });

  /** Returns empty engines, and the directory of a keeper with one team. */
  async function setUp() {
    const at = temporaryDirectory();
    const old = join(at, "keeper");
    execFileSync("tar", ["-xzf", ARCHIVE, "-C", at]);
    cpSync(join(at, "keys/keeper"), join(old, "keeper.key"));
    writeFileSync(join(old, "token.key"), randomBytes(32), { mode: 0o600 });
    await sql(database, "drop schema if exists lattice cascade");
    const server = await serveMemoryBucket();
    onTestFinished(() => server[Symbol.dispose]());
    const bucket = server.url;
    const options = { database, bucket, bucketKeys, dataDirectory: join(at, "fleet"), isFinal: true };
    const engines = { database: new Client(database), bucket: new S3Bucket(bucket, bucketKeys) };
    onTestFinished(() => engines.database.close());
    /** Deletes the objects from the bucket whose rows meet the condition. */
    const lose = async (condition: string): Promise<void> => {
      for (const [key] of await sql(database, `select key from lattice.objects where ${condition}`))
        await engines.bucket.delete(key!);
    };
    return { old, engines, lose, options, target: join(at, "new") };
  }

  it("keeps the decisions and deletions of a fleet that has started but not written", async () => {
    const { old, options, engines } = await setUp();
    const { id, grant } = recordIn(old);
    const { account } = grant;
    await writeSealed(join(old, "accounts.json"), { items: [{ account, isSuspended: true }] });
    await importKeeper(old, options);
    await prepareEngines(engines, publicKeysOf(loadKeys(old, [])), Date.now());
    const terms = { account, deletedMs: { [id]: grant.issuedMs } };
    await engines.database.query("update lattice.customers set terms = $1", [terms]);
    await sql(database, "delete from lattice.teams");

    const { teamCount, warnings } = await importKeeper(old, options);
    expect(teamCount).toBe(0);
    expect(warnings.join()).toContain("other decisions about account");
    expect(await engines.database.query("select terms from lattice.customers")).toEqual([{ terms }]);
  });

  it("uploads chunks again that the bucket has lost", async () => {
    const { old, options, lose, target } = await setUp();
    await changeRecord(old, { isOpen: false });
    await importKeeper(old, options);
    expect(await importKeeper(old, options)).toMatchObject({ unchangedCount: 1 });
    await lose("folder <> 'snapshot'");
    expect(await importKeeper(old, options)).toMatchObject({ unchangedCount: 0, problems: [] });
    expect(await exportKeeper(target, options)).toMatchObject({ teamCount: 1, problems: [] });
    expect(chunksIn(target)).toHaveLength(chunksIn(old).length);
  });

  it("marks a team as damaged that it exports without chunks", async () => {
    const { old, options, lose, target } = await setUp();
    await importKeeper(old, options);
    await lose("folder <> 'snapshot'");
    expect((await exportKeeper(target, options)).problems).toHaveLength(1);
    expect(await verifyKeeper(target)).toContainEqual({
      team: recordIn(old).id,
      text: expect.stringContaining("it was damaged"),
    });
  });

  it("does not export a deleted team that a restored database still has", async () => {
    const { old, options, engines, lose, target } = await setUp();
    await importKeeper(old, options);
    const { id, grant } = recordIn(old);
    const terms = { account: grant.account, deletedMs: { [id]: grant.issuedMs } };
    await engines.database.query("update lattice.customers set terms = $1", [terms]);
    await lose("true");
    expect(await exportKeeper(target, options)).toMatchObject({ teamCount: 0, problems: [] });
  });

  it.each([
    ["the team is repaired", false],
    ["an import is final", true],
  ])("keeps processes from engines that lack a damaged team, until %s", async (_, isFinal) => {
    const { old, options } = await setUp();
    addStates(old);
    const [chunk] = chunksIn(old);
    const sound = readFileSync(chunk!);
    writeFileSync(chunk!, "damage");
    const { warnings } = await importKeeper(old, { ...options, isFinal: false });
    expect(warnings.join()).toContain("no process starts");
    expect(await sql(database, "select awaits_import from lattice.keeper")).toEqual([["t"]]);

    if (!isFinal) writeFileSync(chunk!, sound);
    await importKeeper(old, { ...options, isFinal });
    expect(await sql(database, "select awaits_import from lattice.keeper")).toEqual([["f"]]);
  });

  it("refuses an older copy without a change, unless that ends the wait for an import", async () => {
    const { old, options, target: older } = await setUp();
    cpSync(old, older, { recursive: true });
    await writeSealed(join(older, "backup.json"), { fromMs: 5 });
    await changeRecord(old);
    await importKeeper(old, options);
    const before = await sql(database, "select * from lattice.keeper, lattice.teams");
    for (const isFinal of [false, true])
      await expect(importKeeper(older, { ...options, isFinal })).rejects.toThrow("is older than");
    expect(await sql(database, "select * from lattice.keeper, lattice.teams")).toEqual(before);

    await sql(database, "update lattice.keeper set awaits_import = true");
    await importKeeper(older, options);
    expect(await sql(database, "select awaits_import from lattice.keeper")).toEqual([["f"]]);
  });

  it("asks for the keys of another process if token.key is short", async () => {
    const { old, engines } = await setUp();
    writeFileSync(join(old, "token.key"), "short");
    expect(() => assertHasKeys(old, engines)).toThrow("from another of its processes");
  });

  it("ends when the bucket is gone, and nothing uses the part that has arrived", async () => {
    const { old, options, target } = await setUp();
    beforeFirst("put", () => Promise.reject(new LatticeError("not-found", "no such bucket")));
    await expect(importKeeper(old, options)).rejects.toThrow("no such bucket");
    await expect(exportKeeper(target, { ...options, dataDirectory: old })).rejects.toThrow("was interrupted");
    expect(await importKeeper(old, options)).toMatchObject({ teamCount: 1, problems: [] });
  });

  it("can repeat an export that has failed", async () => {
    const { old, options, target } = await setUp();
    await importKeeper(old, options);
    mkdirSync(join(target, "lost+found"), { recursive: true });
    const chunkKeys = await sql(database, "select key from lattice.objects where length(name) = 64");
    const isChunk = (key: string) => chunkKeys.flat().includes(key);
    beforeFirst("get", () => Promise.reject(new LatticeError("unavailable", "the bucket is down")), isChunk);
    await expect(exportKeeper(target, options)).rejects.toThrow("the bucket is down");
    expect(readdirSync(target)).toEqual(["lost+found"]);
    expect(await exportKeeper(target, options)).toMatchObject({ teamCount: 1, problems: [] });
  });

  it("keeps processes from engines whose import has failed before the first team", async () => {
    const { old, options } = await setUp();
    for (const name of ["accounts.json", "accounts.json.spare"]) writeFileSync(join(old, name), "damage");
    await expect(importKeeper(old, options)).rejects.toThrow("is damaged");
    expect(await sql(database, "select awaits_import from lattice.keeper")).toEqual([["t"]]);
  });

  it("keeps a team that the source lacks, and names it at each import", async () => {
    const { old, options, target } = await setUp();
    await importKeeper(old, options);
    const [team] = readdirSync(join(old, "teams"));
    rmSync(join(old, "teams", team!), { recursive: true });
    await sql(database, "update lattice.keeper set awaits_import = true");

    for (let round = 0; round < 2; round++)
      expect((await importKeeper(old, options)).warnings.join()).toContain(`lacks team ${team}`);
    expect(await exportKeeper(target, options)).toMatchObject({ teamCount: 1, problems: [] });
  });

  it.each([
    ["keeps a chunk that the source has set aside since the last import", true],
    ["copies a chunk that is set aside but sound", false],
  ])("%s", async (_, wasImported) => {
    const { old, options, target } = await setUp();
    if (wasImported) await importKeeper(old, options);
    const [chunk] = chunksIn(old);
    if (wasImported) writeFileSync(chunk!, "damage");
    renameSync(chunk!, `${chunk}.damaged-0`);
    await changeRecord(old);
    expect(await importKeeper(old, options)).toMatchObject({ unchangedCount: 0, problems: [] });
    await exportKeeper(target, options);
    expect(chunksIn(target).map((path) => basename(path))).toContain(basename(chunk!));
  });

  it("names a damaged team, and removes none of its chunks", async () => {
    const { old, options, target } = await setUp();
    await changeRecord(old, { damagedMs: 1 });
    await importKeeper(old, options);
    const chunks = chunksIn(old);
    rmSync(chunks[0]!);
    await changeRecord(old);
    expect((await importKeeper(old, options)).warnings.join()).toContain("is damaged");
    await exportKeeper(target, options);
    expect(chunksIn(target)).toHaveLength(chunks.length);
  });

  it("does not replace a sound team with a damaged one", async () => {
    const { old, options } = await setUp();
    await importKeeper(old, options);
    const objects = () =>
      sql(database, "select key from lattice.objects where delete_ms is null order by key");
    const before = await objects();
    await changeRecord(old, { damagedMs: 1 });
    const { problems } = await importKeeper(old, options);
    expect(problems).toMatchObject([{ text: expect.stringContaining("whose copy stays") }]);
    expect(await objects()).toEqual(before);
  });

  it.each([
    ["fails", (old: string) => changeRecord(old, { damagedMs: 1 }), "5"],
    ["is copied", (old: string) => changeRecord(old), "none"],
  ])("keeps the time of a backup only if a team stays at its state: one %s", async (_, change, fromMs) => {
    const { old, options } = await setUp();
    await writeSealed(join(old, "backup.json"), { fromMs: 5 });
    await importKeeper(old, { ...options, isFinal: false });
    for (const path of globSync(join(old, "backup.json*"))) rmSync(path);
    // A keeper's own directory differs from a backup in that its stores have a state.
    addStates(old);
    await change(old);
    await importKeeper(old, options);
    const noted = await sql(database, "select coalesce(restored ->> 'fromMs', 'none') from lattice.keeper");
    expect(noted).toEqual([[fromMs]]);
  });

  it("passes on a recent loss from a fleet that runs", async () => {
    const { old, options, target } = await setUp();
    await importKeeper(old, options);
    const atMs = Date.now();
    await sql(database, `update lattice.keeper set restored = '${JSON.stringify({ fromMs: 1, atMs })}'`);
    await sql(database, "insert into lattice.processes values (gen_random_uuid(), '', 0, 'infinity')");
    expect(await exportKeeper(target, options)).toMatchObject({ isBackup: true });
    expect(readRestored(target, atMs + 1)).toEqual({ fromMs: 1, atMs: atMs + 1 });
    expect(readRestored(target, atMs + RESTORE_NOTICE_MS)!.fromMs).toBeGreaterThan(1);
  });

  it("says that an import replaces the key for tokens, and keeps the former one", async () => {
    const { old, options } = await setUp();
    await importKeeper(old, options);
    const right = readFileSync(join(old, "token.key"));
    writeFileSync(join(old, "token.key"), randomBytes(32));
    expect((await importKeeper(old, options)).warnings.join()).toContain("earlier tokens are void");
    const [aside] = globSync(join(options.dataDirectory, "replaced-token-*.key"));
    writeFileSync(join(old, "token.key"), readFileSync(aside!));
    expect(readFileSync(aside!)).toEqual(right);

    const undoTokenKey = await importKeeper(old, options).catch(({ message }: Error) => message.slice(-8));
    const { warnings } = await importKeeper(old, { ...options, undoTokenKey: undoTokenKey as string });
    expect(warnings.join()).toContain("valid again");
  });

  it("exports the notes of a store whose chunks have not arrived", async () => {
    const { old, options, target } = await setUp();
    const notesIn = (directory: string) => globSync("teams/*/stores/*/files.json", { cwd: directory });
    for (const folder of globSync(join(old, "teams/*/stores/*/files"))) rmSync(folder, { recursive: true });
    await importKeeper(old, options);
    await exportKeeper(target, options);
    expect(notesIn(old)).not.toEqual([]);
    expect(notesIn(target)).toEqual(notesIn(old));
  });

  it("leaves out a team that is deleted during its export", async () => {
    const { old, options, target } = await setUp();
    await importKeeper(old, options);
    beforeFirst("get", () => sql(database, "delete from lattice.teams"));
    expect(await exportKeeper(target, options)).toMatchObject({ teamCount: 0, problems: [] });
    expect(readdirSync(join(target, "teams"))).toEqual([]);
  });

  it.each([
    [
      "failover",
      "insert into lattice.primaries (id, timeline, is_synchronous, seen_ms) values ('former', 0, false, NOW)",
    ],
    ["restore", "update lattice.keeper set pulse = 1, pulse_ms = NOW"],
  ])("passes on a %s that no process has seen, and the start of a recent loss", async (_, loss) => {
    const { old, options, engines, target } = await setUp();
    await importKeeper(old, options);
    const nowMs = Date.now();
    const exportAfterLoss = async (name: string, earlier: { fromMs: number; atMs: number }) => {
      await sql(database, `update lattice.keeper set restored = '${JSON.stringify(earlier)}'`);
      await sql(database, "delete from lattice.primaries");
      await sql(database, loss.replace("NOW", String(nowMs)));
      const { warnings } = await exportKeeper(join(target, name), options);
      expect(warnings.join()).toMatch(/may (have lost confirmed|lack) writes/);
      return readSealed(join(target, name, "restored.json")).value;
    };
    // This raises the pulse above 1, so that a restore by one step still looks set up.
    await advancePulse(engines, nowMs);

    const afterOld = await exportAfterLoss("old", { fromMs: 1, atMs: nowMs - RESTORE_NOTICE_MS });
    expect(afterOld).toMatchObject({ fromMs: nowMs });
    const afterRecent = await exportAfterLoss("recent", { fromMs: 1, atMs: nowMs - 1 });
    expect(afterRecent).toMatchObject({ fromMs: 1 });
    expect(afterRecent!["atMs"]).toBeGreaterThanOrEqual(nowMs);
  });

  it("does not make the original look restored by an export of a fresh copy of the database", async () => {
    const { old, options, engines, target } = await setUp();
    await importKeeper(old, options);
    await advancePulse(engines, Date.now());
    await sql(database, "update lattice.keeper set pulse = 2");
    const mark = await engines.bucket.get(MARK_KEY);
    await exportKeeper(target, options);
    expect(await engines.bucket.get(MARK_KEY)).toEqual(mark);
  });

  it("starts no keeper in the directory that it has left, until the operator undoes that", async () => {
    const { old, options } = await setUp();
    addStates(old);
    const start = () =>
      openKeeper({ dataDirectory: old, listen: [{ host: "127.0.0.1", port: 0 }], browsers: false });
    await importKeeper(old, options);
    await expect(start()).rejects.toThrow(`delete ${join(old, "fleet.json")} to undo the import`);

    rmSync(join(old, "fleet.json"));
    await (await start()).close();
  });

  it("leaves no mark in a backup, or in a directory that needs a repair", async () => {
    const { old, options, target: backup } = await setUp();
    addStates(old);
    cpSync(old, backup, { recursive: true });
    await writeSealed(join(backup, "backup.json"), { fromMs: 5 });
    expect(await importKeeper(backup, options)).toMatchObject({ problems: [] });
    await changeRecord(old, { damagedMs: 5 });
    expect((await importKeeper(old, { ...options, isFinal: false })).problems).toHaveLength(1);
    expect([backup, old].filter((each) => existsSync(join(each, "fleet.json")))).toEqual([]);
  });

  it("starts no process on the database that a keeper has left, until the operator undoes that", async () => {
    const { old, options, target } = await setUp();
    const { dataDirectory, bucket } = options;
    const fleet = { database, bucket, bucketKeys };
    const start = () =>
      openKeeper({ dataDirectory, fleet, listen: [{ host: "127.0.0.1", port: 0 }], browsers: false });
    await importKeeper(old, options);
    await exportKeeper(target, options);
    await expect(start()).rejects.toThrow(`to ${target}: start it there`);

    // The table and its row as release 0.7 writes them.
    await sql(
      database,
      `drop table lattice.moved_out;
       create table lattice.moved_out (is_only boolean primary key default true check (is_only), directory text not null);
       insert into lattice.moved_out values (true, '/srv/keeper')`,
    );
    await expect(start()).rejects.toThrow("to /srv/keeper: start it there");

    await sql(database, "delete from lattice.moved_out");
    const keeper = await start();
    onTestFinished(() => keeper.close());
    expect(await exportKeeper(`${target}-backup`, options)).toMatchObject({ isBackup: true });
    expect(await sql(database, "select directory from lattice.moved_out")).toEqual([]);
  });

  it("does not import into a copy of a database that still uses the bucket", async () => {
    const { old, options, engines } = await setUp();
    await importKeeper(old, options);
    const { id } = (await findKeeper(engines))!;
    // The original's processes have raised the pulse before each read of the mark.
    let pulse = 1;
    const spy = vi.spyOn(S3Bucket.prototype, "get").mockImplementation(async () => {
      pulse += 1;
      return Buffer.from(JSON.stringify({ id, pulse, pulseMs: Date.now() }));
    });
    onTestFinished(() => spy.mockRestore());
    await expect(importKeeper(old, options)).rejects.toThrow("is an older copy of a database");
  });

  it("does not call an export complete if a process has started meanwhile, and has stopped again", async () => {
    const { old, options, target } = await setUp();
    await importKeeper(old, options);
    beforeFirst("get", () => sql(database, "update lattice.keeper set pulse = pulse + 1"));
    await expect(exportKeeper(target, options)).rejects.toThrow("has started during the export");
    expect(existsSync(join(target, "keeper.key"))).toBe(false);
  });
});
