/** What only a keeper of several processes has. The other files here cover what it shares with a single one. */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { say, toHex, utf8 } from "../../../packages/model/src/index.ts";
import type { Node } from "../../../packages/node/src/index.ts";
import { describe, expect, it } from "vitest";
import type { HeldEngines } from "../../harness/keepers/held-engines.ts";
import { useFleet } from "../../harness/keepers/use-fleet.ts";
import { Mesh } from "../../harness/nodes/mesh.ts";
import { createChild, get, getFile, invite, put, putFile, redeem, share } from "../../harness/nodes/steps.ts";
import * as accounts from "../../../packages/keeper/test/accounts/account-scene.ts";
import {
  createTeam,
  DAY_MS,
  IDLE_WAIT_MS,
  kept,
  TICK_WAIT_MS,
} from "../../../packages/keeper/test/kept-team.ts";
import { started } from "../../../packages/keeper/test/scene.ts";
import { chunksOf, upload } from "../../../packages/keeper-fleet/src/engines/objects.ts";
import { readHead } from "../../../packages/keeper-fleet/src/frames/load-team.ts";
import { findKeeper, prepareEngines } from "../../../packages/keeper-fleet/src/index.ts";
import { LEASE_MS, TICK_MS } from "../../../packages/keeper-fleet/src/limits.ts";
import { lacked, ownedBy, startFleet, teamOnA } from "./two-processes.ts";

const MIB = 1 << 20;
const CONTENT = utf8("content ".repeat(1_000));
const COMMIT = "insert into lattice.frames";
const NOTHING = { writes: 0, files: 0 };
const { signal } = new AbortController();

useFleet();

function warningsOf(node: Node): string {
  return node
    .warnings()
    .map((line) => say(line))
    .join();
}

/** Some bytes of the last large write, as the keeper has them. */
async function sampleOf({ database }: HeldEngines): Promise<Buffer> {
  const [frame] = await database.query<{ sample: Buffer }>(
    "select substring(body from length(body) / 2 for 32) as sample from lattice.frames where length(body) > 50000 order by seq desc",
  );
  return frame!.sample;
}

describe("a process that starts", () => {
  it("changes nothing while processes run that are older than the previous release, and names them", async () => {
    await using mesh = new Mesh();
    const { site, engines } = await teamOnA(mesh);
    const { database } = engines;
    await site.crash();
    const keys = (await findKeeper(engines))!;
    const prepare = () => prepareEngines(engines, keys, mesh.clock.now());
    await database.query("insert into lattice.processes values (gen_random_uuid(), 'old:1', 0, 'infinity')");
    await prepare();

    // Release 0.5 has no such table.
    await database.query("drop table lattice.first_start");
    const before = await engines.rows();
    await expect(prepare()).rejects.toThrow(
      "refuses processes older than 0.6 (old:1): stop all processes, update them, then start them again",
    );
    expect(await engines.rows()).toEqual(before);
    await database.query("delete from lattice.processes");
    await prepare();
    expect(await database.query("select from lattice.first_start")).toHaveLength(1);
  });
});

describe("the teams of an account with two owners", () => {
  it("share its quota and its number of teams", async () => {
    await using mesh = new Mesh();
    const grant = { quotaBytes: 2 * MIB, teamCountMax: 2 };
    const { host, a, b, ann, root } = await teamOnA(mesh, grant);
    const ben = await mesh.node("ben");
    const bens = await createTeam(ben, host.token(grant));
    expect(ownedBy(a, b)).toEqual([1, 1]);
    await expect(createTeam(ann, host.token(grant), "third")).rejects.toThrow("may have 2 teams");
    await putFile(ann, root, "file", new Uint8Array(MIB));
    await kept(mesh, ann, root);
    await mesh.pass(2 * TICK_MS);
    await putFile(ben, bens, "file", new Uint8Array(MIB));
    await mesh.until(() => expect(warningsOf(ben)).toContain("has no room for 1 file"));
    await a.keeper.operator.setLimits("a", { quotaBytes: 4 * MIB });
    await kept(mesh, ben, bens);
  });

  it("cannot both take the last place at the same moment", async () => {
    await using mesh = new Mesh();
    const { host, site, a, b } = startFleet(mesh);
    const both = Promise.withResolvers<void>();
    let count = 0;
    a.gates.database = b.gates.database = (text, run) => {
      if (!text.includes("insert into lattice.records")) return run();
      if (++count === 2) both.resolve();
      return both.promise.then(run);
    };
    const add = async (name: string) =>
      await createTeam(await mesh.node(name), host.token({ teamCountMax: 1 })).then(() => "added", String);
    expect(await Promise.all([add("ann"), add("ben")])).toEqual(
      expect.arrayContaining(["added", expect.stringContaining("may have 1 team")]),
    );
    await mesh.until(async () => (await site.teams()).length === 1);
    expect(await b.keeper.operator.accounts()).toMatchObject([{ teamCount: 1 }]);
  });
});

describe("a process that is not the owner", () => {
  it("suspends, revokes and deletes at once", async () => {
    await using mesh = new Mesh();
    const { host, site, engines, a, b, ann, root } = await teamOnA(mesh);
    const { operator } = b.keeper;
    const token = host.token();
    const child = await createChild(ann, root);
    await putFile(ann, root, "file", CONTENT);
    await kept(mesh, ann, root);
    await operator.setSuspended("a", true);
    await put(child, "key", "v");
    await mesh.until(() => expect(warningsOf(ann)).toContain("the customer is suspended"));
    expect(await lacked(ann, root)).toEqual({ writes: 1, files: 0 });
    await operator.setSuspended("a", false);
    await kept(mesh, ann, root);
    expect(ownedBy(a, b)).toEqual([1, 0]);

    await operator.revoke({ account: "a" });
    await expect(createTeam(ann, token, "second")).rejects.toThrow("has revoked the token");
    expect(await operator.delete("a")).toEqual([toHex(root.genesisHash)]);
    expect([await site.records(), await engines.keys("teams/"), a.figures().sessionCount]).toEqual([
      [],
      [],
      0,
    ]);
    await mesh.until(() => expect(globSync(`${a.directory}/*/*`)).toEqual([]));
  });

  it("holds a guest for as long as the team has its person", async () => {
    await using mesh = new Mesh();
    const { site, a, b } = startFleet(mesh);
    const ann = await started(mesh, "ann");
    await accounts.createTeam(mesh, ann, "flat");
    await accounts.invited(mesh, ann, "flat", "ben");
    expect(ownedBy(a, b)).toEqual([2, 1]);
    const guestsAfterAMonth = async (): Promise<number> => {
      await b.keeper.sweep();
      mesh.skip(31 * DAY_MS);
      await b.keeper.sweep();
      return (await site.records()).filter(({ isGuest }) => isGuest).length;
    };
    expect(await guestsAfterAMonth()).toBe(2);
    await ann.client.store.revoke({ store: "flat", member: "ben" });
    await mesh.pass(TICK_MS);
    expect(await guestsAfterAMonth()).toBe(1);
  });

  it("passes on a relay", async () => {
    await using mesh = new Mesh();
    for (const name of ["ann", "ben"]) mesh.network.places.move(name, { router: "symmetric" });
    const { a, b, ann, root } = await teamOnA(mesh);
    await share(ann, root, await mesh.node("ben"));
    await mesh.device("ben").stop();
    const node = await mesh.node("ben");
    await node.sync(node.open("team"));
    await mesh.until(() => expect(node.livePeers()).toContainEqual(mesh.device("ann").self), TICK_WAIT_MS);
    expect(ownedBy(a, b)).toEqual([1, 0]);
  });
});

describe("a snapshot", () => {
  function having(samples: readonly Buffer[], contents: Iterable<Buffer>): boolean[] {
    const all = Buffer.concat([...contents]);
    return samples.map((sample) => all.includes(sample));
  }

  it("that is lost comes back from a cache", async () => {
    await using mesh = new Mesh();
    const { engines, a, ann, root, loadCold } = await teamOnA(mesh);
    const value = toHex(mesh.random.bytes(200_000));
    for (const key of "abcd") await put(root, key, value).then(() => kept(mesh, ann, root));
    const [key] = (await readHead(engines.database, toHex(root.genesisHash))).parts;
    await engines.bucket.delete(key!);
    await mesh.until(() => a.fleetFigures().ownedCount === 1, TICK_WAIT_MS);
    expect(await a.keeper.verify()).toMatchObject([{ text: expect.stringContaining("it is missing") }]);
    await mesh.pass(TICK_WAIT_MS);
    expect(a.keeper.figures().damagedTeamCount).toBe(0);
    expect(await a.keeper.verify()).toEqual([]);
    expect(await get((await loadCold()).root, "a")).toBe(value);
  });

  it("takes erased writes out of the database with their log, and out of the bucket after seven days", async () => {
    await using mesh = new Mesh();
    const { engines, a, b, ann, root, loadCold } = await teamOnA(mesh);
    const child = await createChild(ann, root, "child", { windowMs: DAY_MS });
    const write = (bytes: number) =>
      put(child, "key", mesh.random.bytes(bytes)).then(() => kept(mesh, ann, root));
    const samples = [await write(500_000).then(() => sampleOf(engines))];
    for (const bytes of [300_000, 300_000]) await write(bytes);
    samples.push(await write(60_000).then(() => sampleOf(engines)));
    const inDatabase = async () => having(samples, await engines.databaseContents());
    const inBucket = async () => having(samples, (await engines.objects()).values());
    expect([await inBucket(), await inDatabase()]).toEqual([
      [true, false],
      [false, true],
    ]);

    await put(child, "key", "last");
    await mesh.pass(1_000);
    await ann.pruning.prune(child, { isErasure: true });
    await kept(mesh, ann, root);
    // Each member keeps the old log for a day.
    const archives = () => globSync(`${a.directory}/**/archive-*.db`);
    await mesh.until(() => expect(archives()).toHaveLength(1));
    mesh.skip(DAY_MS);
    await mesh.until(() => expect(archives()).toEqual([]), 8 * TICK_WAIT_MS);
    await mesh.pass(1);
    expect(await inDatabase()).toEqual([false, false]);
    for (const [days, isThere] of [
      [6, true],
      [1, false],
    ] as const) {
      mesh.skip(days * DAY_MS);
      await b.collect();
      expect(await inBucket()).toEqual([isThere, false]);
    }
    const { node } = await loadCold();
    await mesh.until(async () => (await get(node.open("child"), "key")) === "last");
  });
});

describe("a commit", () => {
  it.each(["at once", "late"])("without an answer loses nothing, if it arrives %s", async (when) => {
    await using mesh = new Mesh();
    const { a, ann, root, loadCold } = await teamOnA(mesh);
    let late: (() => Promise<unknown>) | undefined;
    a.gates.database = async (text, run) => {
      if (!text.includes(COMMIT)) return await run();
      a.heal("database");
      if (when === "at once") await run();
      if (when === "late") late = run;
      throw new Error("the connection broke");
    };
    await put(root, "first", "1");
    await mesh.until(() => a.fleetFigures().lostCount === 1);
    // `lacked` would wait for the keeper's answer, and so until it has taken the team and the write again.
    expect(ann.holdings.unconfirmedCount(root)).toBe(1);
    await mesh.until(() => a.fleetFigures().takenCount === 2);
    expect((await late?.()) ?? []).toEqual([]);
    await put(root, "second", "2");
    await kept(mesh, ann, root);
    const cold = await loadCold();
    expect([await get(cold.root, "first"), await get(cold.root, "second")]).toEqual(["1", "2"]);
  });

  it("of a former owner is refused, and reaches nobody whom the new owner has seen removed", async () => {
    await using mesh = new Mesh();
    const { site, engines, a, b, ann, root } = await teamOnA(mesh);
    const ben = await mesh.node("ben");
    const cara = await mesh.node("cara");
    for (const node of [ben, cara]) site.balancer!.send(node, "a");
    const bens = await share(ann, root, ben);
    const caras = await share(ann, root, cara);
    await mesh.pass(2_000);
    await ann.close();
    mesh.cut(ben, ann, cara);
    mesh.cut(ann, cara);
    // It believes in a lease that has expired.
    a.gates.database = async (text, run) =>
      text.includes("insert into lattice.processes") ? [] : await run();
    await engines.database.query("delete from lattice.processes where address = 'a'");
    site.balancer!.send(ann, "b");
    const back = await mesh.node("ann");
    await back.roles.remove(back.open("team"), { member: ben.self, force: true, signal });
    await kept(mesh, back, back.open("team"));
    expect(ownedBy(a, b)).toEqual([1, 1]);

    await put(caras, "later", "v");
    await mesh.until(async () => (await get(back.open("team"), "later")) === "v");
    expect([await get(bens, "later"), ownedBy(a, b)]).toEqual([undefined, [0, 1]]);
    expect(mesh.warnings).toEqual([expect.stringContaining("another process has taken it")]);
  });
});

it.each([
  ["database", 1],
  ["bucket", 0],
] as const)(
  "while the %s is down, nothing that needs it is confirmed, and afterwards all is",
  async (engine, writes) => {
    await using mesh = new Mesh();
    const { a, b, ann, root, loadCold } = await teamOnA(mesh);
    for (const each of [a, b]) each.cut(engine);
    await putFile(ann, root, "file", CONTENT);
    await mesh.pass(2 * LEASE_MS);
    expect(await lacked(ann, root)).toEqual({ writes, files: 1 });
    expect(a.fleetFigures()).toMatchObject({ outage: `the ${engine} is down`, isReady: engine === "bucket" });
    expect(warningsOf(ann)).not.toContain("does not have the store");

    for (const each of [a, b]) each.heal(engine);
    await mesh.until(async () => expect(await lacked(ann, root)).toEqual(NOTHING), 2 * TICK_WAIT_MS);
    await mesh.until(() => expect(a.fleetFigures()).toMatchObject({ outage: undefined, isReady: true }));
    const cold = await loadCold();
    expect(await getFile(cold.node, cold.root, "file")).toEqual(CONTENT);
  },
);

describe("a team is whole again", () => {
  function damage(directory: string, sample: Buffer): void {
    for (const path of globSync(`${directory}/**/intentions/*`)) {
      const bytes = readFileSync(path);
      const at = bytes.indexOf(sample);
      if (at >= 0) writeFileSync(path, bytes.fill(0, at, at + sample.length), { flag: "r+" });
    }
  }

  it("after its cache was damaged while in use", async () => {
    await using mesh = new Mesh();
    const { host, engines, ann, root, loadCold } = await teamOnA(mesh);
    await share(ann, root, await mesh.node("ben"));
    await mesh.device("ben").stop();
    mesh.cut(ann, mesh.device("ben"));
    await put(root, "before", "v".repeat(50_000));
    await kept(mesh, ann, root);
    // After a load, the rows are in the files, and not only in memory.
    await host.stop();
    const { a } = startFleet(mesh);
    await mesh.until(() => a.figures().sessionCount === 1);
    damage(a.directory, await sampleOf(engines));
    await put(root, "after", "v");
    await kept(mesh, ann, root);
    const ben = await mesh.node("ben");
    await mesh.until(() => a.fleetFigures().lostCount === 1);
    await mesh.until(async () => (await get(ben.open("team"), "before"))?.length === 50_000);
    await ben.close();
    const cold = await loadCold();
    expect([(await get(cold.root, "before"))?.length, await get(cold.root, "after")]).toEqual([50_000, "v"]);
  });

  it("after the bucket has damaged a chunk", async () => {
    await using mesh = new Mesh();
    const { site, engines, b, ann, root, loadCold } = await teamOnA(mesh);
    await putFile(ann, root, "file", CONTENT);
    await kept(mesh, ann, root);
    const team = toHex(root.genesisHash);
    const { key } = (await chunksOf(engines.database, team)).find(({ bytes }) => bytes > CONTENT.length)!;
    await engines.bucket.put(key, CONTENT);
    expect(await b.keeper.verify()).toEqual([{ team, text: `${key} in the bucket is damaged or missing` }]);
    await mesh.until(async () => (await site.records())[0]!.damagedMs === undefined, 2 * TICK_WAIT_MS);
    expect(await b.keeper.verify()).toEqual([]);
    const cold = await loadCold();
    expect(await getFile(cold.node, cold.root, "file")).toEqual(CONTENT);
  });
});

describe("a bucket that returns wrong bytes", () => {
  const half = (bytes: unknown) => (bytes as Uint8Array).subarray(0, (bytes as Uint8Array).length >> 1);

  /** Ann leaves a file and a snapshot. The processes then start again, and get `answer` for each GET of a team's object. */
  async function withOnlyCopy(mesh: Mesh, answer: (bytes: unknown, key: string) => unknown) {
    const { site, engines, ann, root } = await teamOnA(mesh);
    const token = await invite(ann, root);
    await putFile(ann, root, "file", CONTENT);
    const value = toHex(mesh.random.bytes(200_000));
    for (const key of "abcd") await put(root, key, value).then(() => kept(mesh, ann, root));
    await ann.close();
    await site.crash();
    const { a, b } = startFleet(mesh);
    a.gates.bucket = b.gates.bucket = async (text, run) =>
      text.startsWith("get teams/") ? answer(await run(), text.slice("get ".length)) : await run();
    const chunks = await chunksOf(engines.database, toHex(root.genesisHash));
    const node = await mesh.node("newcomer");
    return { engines, a, b, node, token, chunks, team: toHex(root.genesisHash) };
  }

  it("once for each object causes no damage", async () => {
    await using mesh = new Mesh();
    const seen = new Set<string>();
    const { engines, b, node, token, chunks, team } = await withOnlyCopy(mesh, (bytes, key) =>
      seen.has(key) ? bytes : (seen.add(key), half(bytes)),
    );
    expect(await getFile(node, await redeem(node, token), "file")).toEqual(CONTENT);
    expect(seen.size).toBeGreaterThan(chunks.length);
    seen.clear();
    expect(await b.keeper.verify()).toEqual([]);
    expect(mesh.warnings).toEqual([expect.stringContaining("a wrong answer, and then the right one")]);
    expect(await chunksOf(engines.database, team)).toEqual(chunks);
  });

  it("for a while loses no file, which is back when the team opens again", async () => {
    await using mesh = new Mesh();
    let badKey: string | undefined;
    const { engines, a, b, node, token, chunks, team } = await withOnlyCopy(mesh, (bytes, key) =>
      key === badKey ? half(bytes) : bytes,
    );
    badKey = chunks.find(({ bytes }) => bytes > CONTENT.length)!.key;
    await expect(getFile(node, await redeem(node, token), "file")).rejects.toThrow("no member");
    await node.close();
    await mesh.until(() => a.figures().openTeamCount + b.figures().openTeamCount === 0, IDLE_WAIT_MS);
    expect(await chunksOf(engines.database, team)).toContainEqual(
      expect.objectContaining({ key: badKey, isLost: true }),
    );

    badKey = undefined;
    const back = await mesh.node("newcomer");
    await mesh.until(
      async () => expect(await getFile(back, back.open("team"), "file")).toEqual(CONTENT),
      IDLE_WAIT_MS,
    );
  });
});

describe("a restored database", () => {
  it("under running processes gets the lost writes and files again", async () => {
    await using mesh = new Mesh();
    const { site, b, ann, root, loadCold } = await teamOnA(mesh);
    await mesh.pass(TICK_WAIT_MS);
    const restore = await site.backUp({ keepsBars: true });
    await putFile(ann, root, "file", CONTENT);
    await mesh.pass(3 * TICK_MS);
    await restore();
    await mesh.until(() => b.restored !== undefined, TICK_WAIT_MS);
    await mesh.pass(2 * TICK_MS);
    await kept(mesh, ann, root);
    const cold = await loadCold();
    expect(await getFile(cold.node, cold.root, "file")).toEqual(CONTENT);
  });
});

describe("maintenance", () => {
  it("checks, compacts and drops teams that nobody owns, on a process with room", async () => {
    await using mesh = new Mesh();
    const { host, site, engines, ann, root } = await teamOnA(mesh);
    await (
      await ann.keepers()
    ).remove(await createTeam(ann, host.token(), "left"), host.self, { force: true });
    await ann.close();
    await host.stop();
    mesh.skip(31 * DAY_MS);
    const { a, b } = startFleet(mesh, { a: {}, b: { openTeamsMax: 0 } });
    const sinceMs = mesh.clock.now();
    await mesh.until(() => b.fleetFigures().isReady);
    await b.keeper.sweep();
    expect(ownedBy(a, b)).toEqual([0, 0]);
    await a.keeper.sweep();
    expect((await site.records()).map(({ id, scrubbedMs }) => [id, scrubbedMs! >= sinceMs])).toEqual([
      [toHex(root.genesisHash), true],
    ]);
    expect(await engines.database.query("select from lattice.frames")).toEqual([]);
    await mesh.until(() => expect(ownedBy(a, b)).toEqual([0, 0]));
    expect(mesh.warnings).toEqual([]);
  });

  it("deletes an orphan seven days after it has found it, and nothing else", async () => {
    await using mesh = new Mesh();
    const { engines, b, ann, root } = await teamOnA(mesh);
    await putFile(ann, root, "file", CONTENT);
    await kept(mesh, ann, root);
    await engines.bucket.put("teams/notes.txt", CONTENT);
    const before = await engines.keys();
    const { key } = await upload(
      engines.bucket,
      { team: toHex(root.genesisHash), folder: "", name: "" },
      CONTENT,
    );
    for (const [days, orphans] of [
      [7, [key]],
      [6, [key]],
      [1, []],
    ] as const) {
      mesh.skip(days * DAY_MS);
      await b.collect();
      expect(new Set(await engines.keys())).toEqual(new Set([...before, ...orphans]));
    }
  });
});
