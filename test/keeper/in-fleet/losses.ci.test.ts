/** A fleet's database, bucket or directory of caches is emptied or replaced, and nothing takes its place in silence. */
import { randomUUID } from "node:crypto";
import { lstatSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { putJson } from "../../../packages/keeper-fleet/src/engines/engines.ts";
import { MARK_KEY } from "../../../packages/keeper-fleet/src/engines/pulse.ts";
import { refuseSecondDatabase } from "../../../packages/keeper-fleet/src/index.ts";
import { LEASE_MS, MARK_LAG_MS_MAX, PULSE_MS, TICK_MS } from "../../../packages/keeper-fleet/src/limits.ts";
import { kept, TICK_WAIT_MS } from "../../../packages/keeper/test/kept-team.ts";
import { utf8 } from "../../../packages/model/src/index.ts";
import type { FleetProcess } from "../../harness/keepers/fleet-process.ts";
import type { HeldEngines } from "../../harness/keepers/held-engines.ts";
import { useFleet } from "../../harness/keepers/use-fleet.ts";
import { Mesh } from "../../harness/nodes/mesh.ts";
import { get, getFile, put, putFile } from "../../harness/nodes/steps.ts";
import { until } from "../../harness/until.ts";
import { lacked, startFleet, teamOnA } from "./two-processes.ts";

const CONTENT = utf8("content ".repeat(1_000));
const FOREIGN_KEY = `teams/${"0".repeat(64)}/${randomUUID()}`;

useFleet();

function outagesOf(...processes: FleetProcess[]): (string | undefined)[] {
  return processes.map((each) => each.fleetFigures().outage);
}

describe("running processes", () => {
  /** Each returns a function that brings the right database back. */
  const DATABASE_LOSSES = {
    "has no tables": async ({ database }: HeldEngines) => {
      await database.query("alter schema lattice rename to away");
      return () => database.query("alter schema away rename to lattice");
    },
    "is that of another keeper": async ({ database }: HeldEngines) => {
      const [own] = await database.query<{ id: string }>("select id from lattice.keeper");
      await database.query("update lattice.keeper set id = gen_random_uuid()");
      return () => database.query("update lattice.keeper set id = $1", [own!.id]);
    },
  };

  it.each([
    ["has no tables", "has lost the keeper's data"],
    ["is that of another keeper", "belongs to another keeper"],
  ] as const)("serve nobody while the database %s", async (loss, text) => {
    await using mesh = new Mesh();
    const { engines, a, b, ann, root, loadCold } = await teamOnA(mesh);
    const bringBack = await DATABASE_LOSSES[loss](engines);
    const mark = await engines.bucket.get(MARK_KEY);
    await mesh.pass(TICK_MS + LEASE_MS);
    await put(root, "key", "v");
    await mesh.pass(TICK_MS);
    const seen = {
      outages: outagesOf(a, b),
      isReady: a.fleetFigures().isReady || b.fleetFigures().isReady,
      writes: (await lacked(ann, root)).writes,
      mark: await engines.bucket.get(MARK_KEY),
    };
    // The next test gets the same database.
    await bringBack();
    const outage = expect.stringContaining(text);
    expect(seen).toEqual({ outages: [outage, outage], isReady: false, writes: 1, mark });

    await mesh.until(async () => (await lacked(ann, root)).writes === 0, 2 * TICK_WAIT_MS);
    expect(await get((await loadCold()).root, "key")).toBe("v");
  });

  it("confirm no file, and call no team damaged, while the bucket is that of another keeper", async () => {
    const text = "belongs to another keeper";
    await using mesh = new Mesh();
    const { site, engines, a, b, ann, root, loadCold } = await teamOnA(mesh);
    await putFile(ann, root, "before", CONTENT);
    await kept(mesh, ann, root);
    const objects = await engines.objects();
    await engines.replaceObjects(new Map());
    await putJson(engines.bucket, MARK_KEY, { id: randomUUID(), pulse: 1e6, pulseMs: mesh.clock.now() });
    await engines.bucket.put(FOREIGN_KEY, CONTENT);
    const mark = await engines.bucket.get(MARK_KEY);

    // All this comes before the next regular check.
    await putFile(ann, root, "during", CONTENT);
    await engines.database.query("update lattice.keeper set listed_ms = 0");
    await expect(b.collect()).rejects.toThrow(text);
    await mesh.pass(PULSE_MS + TICK_MS);
    await a.keeper.verify();
    expect(outagesOf(a, b)).toEqual([expect.stringContaining(text), expect.stringContaining(text)]);
    expect([(await lacked(ann, root)).files, a.restored]).toEqual([1, undefined]);
    expect((await site.records())[0]!.damagedMs).toBeUndefined();
    expect(await engines.bucket.get(MARK_KEY)).toEqual(mark);
    expect(await engines.database.query("select from lattice.objects where delete_ms > 0")).toEqual([]);

    await engines.replaceObjects(objects);
    await mesh.until(async () => (await lacked(ann, root)).files === 0, 2 * TICK_WAIT_MS);
    const cold = await loadCold();
    for (const key of ["before", "during"]) expect(await getFile(cold.node, cold.root, key)).toEqual(CONTENT);
  });

  it("say that the bucket has gone back, and give it the operator's decisions again", async () => {
    await using mesh = new Mesh();
    const { engines, a } = await teamOnA(mesh);
    const objects = await engines.objects();
    await a.keeper.operator.setLimits("a", { teamCountMax: 3 });
    await mesh.pass(MARK_LAG_MS_MAX + 3 * PULSE_MS);
    await engines.replaceObjects(objects);
    await mesh.until(() => mesh.warnings.join().includes("is older than the database"), TICK_WAIT_MS);
    expect(await engines.keys("terms/")).toHaveLength(1);
  });

  it("get everything from a member after the operator has claimed an empty bucket", async () => {
    await using mesh = new Mesh();
    const { site, engines, a, ann, root, loadCold } = await teamOnA(mesh);
    await putFile(ann, root, "file", CONTENT);
    await kept(mesh, ann, root);
    await engines.replaceObjects(new Map());
    const [mark] = await engines.database.query(`select id, 0 as pulse, 0 as "pulseMs" from lattice.keeper`);
    await putJson(engines.bucket, MARK_KEY, mark);
    expect(await a.keeper.verify()).not.toEqual([]);
    await mesh.until(async () => (await site.records())[0]!.damagedMs === undefined, 2 * TICK_WAIT_MS);
    const cold = await loadCold();
    expect(await getFile(cold.node, cold.root, "file")).toEqual(CONTENT);
  });
});

it("a copy of the database is refused only while the original uses the bucket", async () => {
  await using mesh = new Mesh();
  const { site, engines } = await teamOnA(mesh);
  const [copy] = await engines.database.query<{ pulse: number }>("select pulse from lattice.keeper");
  await mesh.pass(PULSE_MS + TICK_MS);
  // The copy is asked only whether it is behind a pulse.
  const query = <Row>(_: string, [pulse]: readonly unknown[] = []): Promise<Row[]> =>
    Promise.resolve(copy!.pulse < Number(pulse) ? [{} as Row] : []);
  const verdictOn = async (database: HeldEngines["database"]): Promise<string> => {
    let verdict: string | undefined;
    void refuseSecondDatabase({ database, bucket: engines.bucket }, mesh.clock)
      .then(() => "starts", String)
      .then((text) => (verdict = text));
    await mesh.until(() => verdict !== undefined, 3 * PULSE_MS);
    return verdict!;
  };

  expect(await verdictOn(engines.database)).toBe("starts");
  expect(await verdictOn({ ...engines.database, query })).toContain("is an older copy of a database");
  await site.crash();
  expect(await verdictOn({ ...engines.database, query })).toBe("starts");
});

it("a directory of caches stays a link to another disk, and its loss is told", async () => {
  await using mesh = new Mesh();
  const { host, a: first } = await teamOnA(mesh);
  await host.stop();
  const disk = join(dirname(first.directory), "disk");
  for (const name of [randomUUID(), "lost+found"]) mkdirSync(join(disk, name), { recursive: true });
  await mesh.device("ann").stop();
  rmSync(first.directory, { recursive: true });
  symlinkSync(disk, first.directory);
  const { a } = startFleet(mesh);
  await mesh.until(() => a.fleetFigures().isReady);
  expect([lstatSync(a.directory).isSymbolicLink(), readdirSync(disk)]).toEqual([
    true,
    ["README", "lost+found"],
  ]);

  rmSync(disk, { recursive: true });
  writeFileSync(disk, "");
  // A look at the disk takes real time, so simulated time alone may run out before its result.
  const untilSeen = (check: () => boolean) => until(() => mesh.pass(1_000).then(check));
  await untilSeen(() => a.fleetFigures().outage?.includes("check its disk") === true);
  rmSync(disk);
  mkdirSync(disk);
  await untilSeen(() => a.fleetFigures().outage === undefined);
  expect(mesh.warnings.join()).toContain("was emptied or unmounted");
});
