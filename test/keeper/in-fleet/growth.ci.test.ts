/** The work of PostgreSQL for one upload, client or command must not grow with the number of other files and customers. */
import { globSync, mkdirSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { splitNotes } from "../../../packages/files/src/index.ts";
import { BucketBlobs } from "../../../packages/keeper-fleet/src/cache/bucket-blobs.ts";
import { Fence } from "../../../packages/keeper-fleet/src/engines/fence.ts";
import { readOverview } from "../../../packages/keeper-fleet/src/engines/pulse.ts";
import { recountTotals } from "../../../packages/keeper-fleet/src/engines/totals.ts";
import { createTeam, kept } from "../../../packages/keeper/test/kept-team.ts";
import {
  exportDirectory,
  Postgres as Client,
  type Database,
} from "../../../packages/keeper-fleet/src/index.ts";
import { PULSE_MS, TICK_MS } from "../../../packages/keeper-fleet/src/limits.ts";
import { sha256, toHex, utf8, type FileRef } from "../../../packages/model/src/index.ts";
import { Postgres, sql } from "../../harness/engines/index.ts";
import { FleetSite } from "../../harness/keepers/fleet-site.ts";
import { keeperMode } from "../../harness/nodes/keeper-host.ts";
import { Mesh } from "../../harness/nodes/mesh.ts";
import { getFile, putFile } from "../../harness/nodes/steps.ts";
import { teamOnA } from "./two-processes.ts";
import { mapBucket } from "../../harness/keepers/map-bucket.ts";

const FILE_COUNTS = (process.env["LATTICE_FILE_COUNTS"] ?? "10,100").split(",").map(Number);
const UPLOAD_COUNT = 5;
/** The server counts the pages that each statement reads, and does no work of its own that would disturb the counts. */
const SETTINGS = [
  "shared_preload_libraries=pg_stat_statements",
  "autovacuum=off",
  "full_page_writes=off",
  "fsync=off",
];

const { newSite } = keeperMode;
let server: Postgres;
let database: Client;

beforeAll(async () => {
  server = await Postgres.start({ settings: SETTINGS });
  await sql(server.url, "create extension pg_stat_statements");
  database = new Client(await server.createDatabase());
  keeperMode.newSite = (ports) => new FleetSite(Promise.resolve({ database, bucket: mapBucket() }), ports);
});

afterAll(async () => {
  keeperMode.newSite = newSite;
  await database.close();
  await server.close();
});

describe("the work of a fleet's database", () => {
  it("for an upload does not grow with the store's other files", async () => {
    await using mesh = new Mesh();
    const { ann, root } = await teamOnA(mesh, { quotaBytes: 1 << 30 });
    let fileCount = 0;
    const upload = async (count: number): Promise<void> => {
      for (const end = fileCount + count; fileCount < end; fileCount++) {
        await putFile(ann, root, `file ${fileCount}`, utf8(`content ${fileCount}`));
        if (fileCount % 200 === 0) await kept(mesh, ann, root);
      }
      await kept(mesh, ann, root);
      await mesh.pass(1_000);
    };

    const walBytes: number[] = [];
    for (const count of FILE_COUNTS) {
      await upload(count - fileCount);
      const samples: number[] = [];
      while (samples.length < UPLOAD_COUNT) {
        const before = await walPosition();
        await upload(1);
        samples.push((await walPosition()) - before);
      }
      // Any upload may happen to split a page of an index, which the smallest sample leaves out.
      walBytes.push(Math.min(...samples));
    }
    if ("LATTICE_FILE_COUNTS" in process.env) console.log("bytes of WAL for an upload:", walBytes);
    expect(walBytes.at(-1)! / walBytes[0]!).toBeLessThan(1.5);
  });

  it("for an upload does not grow with the other files that a writer waits for", async () => {
    await using mesh = new Mesh();
    const { host, ann, root } = await teamOnA(mesh, { quotaBytes: 1 << 30 });
    const { copies } = await ann.files!.of(root);
    // No member has the content of these files, so they wait like those at the end of a long queue.
    const waiting: FileRef[] = [];
    const upload = async (): Promise<number> => {
      const before = await walPosition();
      await copies.ask(host.self, waiting, { keep: true });
      await putFile(ann, root, "file", mesh.random.bytes(20_000));
      await kept(mesh, ann, root);
      await mesh.pass(1_000);
      return (await walPosition()) - before;
    };

    const walBytes: number[] = [];
    for (const count of FILE_COUNTS) {
      while (waiting.length < count) waiting.push({ size: 20_000n, hash: sha256(mesh.random.bytes(8)) });
      // The first upload also pays for the first request for each file.
      const samples: number[] = [];
      while (samples.length < UPLOAD_COUNT) samples.push(await upload());
      walBytes.push(Math.min(...samples));
    }
    if ("LATTICE_FILE_COUNTS" in process.env) console.log("bytes of WAL beside waiting files:", walBytes);
    expect(walBytes.at(-1)! / walBytes[0]!).toBeLessThan(1.25);
  });

  it("for a start, a client, a command and the regular tasks does not grow with the other customers", async () => {
    const small = await pagesByStatement(2_000);
    const large = await pagesByStatement(20_000);
    // A deeper index adds a few pages. A scan would read ten times as many.
    for (const [text, pages] of large)
      expect.soft(pages, text).toBeLessThanOrEqual(2 * (small.get(text) ?? 0) + 50);
    expect(large.size).toBeGreaterThan(20);
  });
});

describe("the totals of a fleet", () => {
  it("change only when a round has counted all customers", async () => {
    await using mesh = new Mesh();
    const { a } = await teamOnA(mesh);
    await mesh.until(() => a.figures().teamCount === 1, 2 * PULSE_MS);
    await addCustomers(database, 2_000, mesh.clock.now());
    await mesh.until(() => a.figures().teamCount !== 1, 6 * PULSE_MS);
    expect(a.figures()).toMatchObject({ teamCount: 2_201, accountCount: 2_002 });
    expect(a.figures()).not.toHaveProperty("round");

    await database.query("delete from lattice.records where account = 'large'");
    await recountTotals(database);
    expect((await readOverview(database)).totals).toMatchObject({ teamCount: 2_001, accountCount: 2_001 });
  });
});

describe("the notes of a store's files", () => {
  const notesOf = (held: string[], unusedSinceMs: [string, number][] = []): string =>
    JSON.stringify({ held, holders: held.map((file) => [file, ["ann", "ben"]]), unusedSinceMs });

  it("are whole in an export", async () => {
    await using mesh = new Mesh();
    const { engines, ann, root } = await teamOnA(mesh);
    await putFile(ann, root, "file", utf8("content"));
    await kept(mesh, ann, root);
    await mesh.pass(1_000);
    const target = mesh.directoryOf("export");
    mkdirSync(target, { recursive: true });
    await exportDirectory(target, {
      ...engines,
      clock: mesh.clock,
      directory: mesh.directoryOf("scratch"),
      isBackup: true,
    });
    const notes = globSync(`${target}/**/files.json`).map((path) => JSON.parse(readFileSync(path, "utf8")));
    const file = expect.stringMatching(/^[0-9a-f]{64}-7$/);
    expect(notes).toEqual([{ held: [file], holders: [[file, [toHex(root.author)]]], unusedSinceMs: [] }]);
  });

  it("keep what earlier releases have written as one text, and turn it into rows", async () => {
    await using mesh = new Mesh();
    const { engines } = await teamOnA(mesh);
    const [team] = await database.query<{ team: string; epoch: string }>(
      "select id as team, epoch from lattice.teams",
    );
    const blobsOf = (store: string) =>
      new BucketBlobs(store, new Fence(database, team!), { ...engines, clock: mesh.clock });
    const change = async (text: string): Promise<void> => {
      const blobs = blobsOf("s");
      await blobs.readNotes();
      await blobs.writeNotes(text);
      expect(splitNotes((await blobsOf("s").readNotes())!)).toEqual(splitNotes(text));
    };
    const readAsOld = () => database.query("select notes from lattice.file_notes where store = 's'");
    const writeAsOld = (text: string) =>
      database.query(
        "insert into lattice.file_notes values ($1, 's', $2) on conflict (team, store) do update set notes = $2",
        [team!.team, text],
      );

    await writeAsOld(notesOf(["a", "b"]));
    expect(await blobsOf("s").readNotes()).toBe(notesOf(["a", "b"]));
    await change(notesOf(["b", "c"], [["blob", 1]]));
    expect(await readAsOld()).toEqual([]);
    await writeAsOld(notesOf(["b", "e"]));
    expect(splitNotes((await blobsOf("s").readNotes())!)).toEqual(
      splitNotes(notesOf(["b", "c", "e"], [["blob", 1]])),
    );
    await writeAsOld("damaged");
    await change(notesOf(["c", "f"]));

    // An import writes without reading.
    await blobsOf("s").writeNotes(notesOf(["g"]));
    expect(await blobsOf("s").readNotes()).toBe(notesOf(["g"]));
    await change(notesOf(["g", "h"]));
    await blobsOf("s1").writeNotes(notesOf(["i"]));
    await blobsOf("s").removeAll();
    expect([await blobsOf("s").readNotes(), await blobsOf("s1").readNotes()]).toEqual([
      undefined,
      notesOf(["i"]),
    ]);
  });
});

/** Runs one story beside this many other customers. */
async function pagesByStatement(otherCount: number): Promise<Map<string, number>> {
  await using mesh = new Mesh();
  const { host, site, ann, root, loadCold } = await teamOnA(mesh);
  // The fleet's own client holds the simulated time. Otherwise, thousands of lease renewals would pass during the insert,
  // whose transaction keeps their old rows. So a slow machine would measure a longer table of leases.
  await addCustomers(site.engines.database, otherCount, mesh.clock.now());
  await sql(server.url, "select pg_stat_statements_reset()");

  await putFile(ann, root, "file", utf8("content"));
  await kept(mesh, ann, root);
  await createTeam(ann, host.token(), "second");
  const newcomer = await loadCold();
  await getFile(newcomer.node, newcomer.root, "file");
  await mesh.pass(PULSE_MS + TICK_MS);
  for (const each of site.processes) {
    await each.keeper.sweep();
    await each.collect();
  }
  const { operator } = site.processes[0]!.keeper;
  await operator.setLimits("a", { teamCountMax: 7 });
  expect(await operator.accounts("a")).toMatchObject([{ account: "a", teamCountMax: 7 }]);
  await operator.setSuspended("a", true);
  await operator.revoke({ account: "a" });
  await operator.delete("a", toHex(root.genesisHash));
  await operator.delete("a");
  const [last] = await database.query<{ team: string }>(
    "select max(team) as team from lattice.records where account = 'large'",
  );
  expect(await operator.delete("large", last!.team.slice(0, 12))).toEqual([last!.team]);

  return await statements();
}

/** Returns how many pages a call of each statement has read since the last reset, on average. */
async function statements(): Promise<Map<string, number>> {
  // The server replaces constants with parameters only in some texts, so both are taken out.
  // It counts a change of the schema only on a new connection, where that reads just the catalog.
  const rows = await sql(
    server.url,
    `select regexp_replace(query, $$(\\s|[$0-9]|'[^']*'|\\m(null|true|false|interval)\\M)+$$, ' ', 'g'),
       sum(shared_blks_hit + shared_blks_read) / sum(calls)
     from pg_stat_statements where query like '%lattice.%' and query !~ '^(alter table|do )' and calls > 0 group by 1`,
  );
  return new Map(rows.map(([text, pages]) => [text!, Number(pages)]));
}

/**
 * Each customer has a team with a frame, a note and two objects, of which one is unused. The customer `large` has a tenth
 * as many teams again.
 */
async function addCustomers(client: Database, count: number, nowMs: number): Promise<void> {
  await client.query(
    `with others as (
       select encode(sha256(n::text::bytea), 'hex') as id, case when n > $1::int then 'large' else 'other ' || lpad(n::text, 5, '0') end as account
       from generate_series(1, $1::int * 11 / 10) n),
     teams as (insert into lattice.teams (id, epoch, tended_ms) select id, gen_random_uuid(), $2 from others),
     frames as (insert into lattice.frames select id, 1, '' from others),
     notes as (insert into lattice.file_notes select id, 'store', '' from others),
     objects as (
       insert into lattice.objects (key, team, delete_ms)
       select id || n, id, case when n = 1 then $2::float8 * 2 end from others, generate_series(1, 2) n)
     insert into lattice.records
     select id, account, 1, null, 1, array[id], array[reverse(id)], jsonb_build_object('id', id, 'stores', array[id], 'bytes', 1, 'grant',
       jsonb_build_object('account', account, 'issuedMs', 1, 'expiresMs', 1, 'quotaBytes', 1e9, 'teamCountMax', 1e9))
     from others`,
    [count, nowMs],
  );
  await client.query("vacuum analyze");
}

async function walPosition(): Promise<number> {
  const [row] = await database.query<{ bytes: number }>(
    "select (pg_current_wal_insert_lsn() - '0/0')::bigint as bytes",
  );
  return row!.bytes;
}
