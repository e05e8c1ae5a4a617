/** One engine of a fleet has gone back in time, and the other has not. */
import { describe, expect, it } from "vitest";
import {
  barsKeyOf,
  chunksOf,
  collectGarbage,
  findOrphans,
} from "../../../packages/keeper-fleet/src/engines/objects.ts";
import { readHead } from "../../../packages/keeper-fleet/src/frames/load-team.ts";
import { MARK_LAG_MS_MAX, PULSE_MS, RETENTION_MS } from "../../../packages/keeper-fleet/src/limits.ts";
import { DAY_MS, IDLE_WAIT_MS, kept, TICK_WAIT_MS } from "../../../packages/keeper/test/kept-team.ts";
import { founded, onKeeper, TEAM } from "../../../packages/keeper/test/scene.ts";
import { toHex, utf8 } from "../../../packages/model/src/index.ts";
import { Role } from "../../../packages/systemstore/src/index.ts";
import type { FleetSite } from "../../harness/keepers/fleet-site.ts";
import { useFleet } from "../../harness/keepers/use-fleet.ts";
import * as client from "../../harness/nodes/client-steps.ts";
import { Mesh } from "../../harness/nodes/mesh.ts";
import { allOf, createChild, get, getFile, put, putFile, redeem, share } from "../../harness/nodes/steps.ts";
import { startFleet, teamOnA } from "./two-processes.ts";

const CONTENT = utf8("content ".repeat(1_000));
const { signal } = new AbortController();

useFleet();

/** Stops the keeper, and takes the snapshots of all teams out of the bucket. Returns a function that puts them back. */
async function loseSnapshots(mesh: Mesh): Promise<() => Promise<void>> {
  const { engines, processes } = mesh.keeper().site as FleetSite;
  // The daily maintenance makes a snapshot of a small team too.
  await engines.database.query("update lattice.teams set tended_ms = 0");
  for (const each of processes) await each.keeper.sweep();
  await mesh.keeper().stop();

  const parts = new Map<string, Uint8Array>();
  for (const { id } of await mesh.keeper().site.records())
    for (const key of (await readHead(engines.database, id)).parts) {
      parts.set(key, (await engines.bucket.get(key))!);
      await engines.bucket.delete(key);
    }
  expect(parts.size).toBeGreaterThan(0);
  return async () => {
    for (const [key, bytes] of parts) await engines.bucket.put(key, bytes);
  };
}

async function isWhole(mesh: Mesh): Promise<boolean> {
  const [record] = await mesh.keeper().site.records();
  return record!.damagedMs === undefined && record!.healedMs !== undefined;
}

describe("a team whose snapshot the bucket lacks", () => {
  it("comes back from a member, keeps a removed one out, and keeps its files", async () => {
    await using mesh = new Mesh();
    const { engines, a, ann, root } = await teamOnA(mesh);
    await putFile(ann, await createChild(ann, root), "file", CONTENT);
    await kept(mesh, ann, root);
    await put(root, "key", "v");
    const { token } = await ann.invite(root, { role: Role.WRITER, expiresInMs: 60 * DAY_MS });
    const ben = await mesh.node("ben");
    const eve = await mesh.node("eve");
    for (const node of [eve, ben]) await kept(mesh, node, await share(ann, root, node));
    await mesh.pass(5_000);
    await Promise.all([ben.close(), eve.close()]);
    const oldBucket = await engines.objects();

    // Ben does not hear of the removal, and the bucket forgets it.
    await ann.roles.remove(root, { member: eve.self, force: true, signal });
    await kept(mesh, ann, root);
    await a.keeper.operator.setLimits("a", { teamCountMax: 3 });
    await ann.close();
    mesh.skip(MARK_LAG_MS_MAX);
    await mesh.pass(2 * PULSE_MS);
    await loseSnapshots(mesh);
    await engines.replaceObjects(oldBucket);

    const fleet = startFleet(mesh);
    mesh.cut(eve, ben);
    const removed = await mesh.node("eve");
    await mesh.until(() => mesh.warnings.join().includes("set aside"), IDLE_WAIT_MS);
    await mesh.pass(TICK_WAIT_MS);
    expect([removed.livePeers(), fleet.b.figures().damagedTeamCount]).toEqual([[], 1]);
    expect([await engines.keys("terms/"), await engines.keys("bars/")].map(({ length }) => length)).toEqual([
      1, 1,
    ]);

    const member = await mesh.node("ben");
    await mesh.until(() => isWhole(mesh), IDLE_WAIT_MS);
    await kept(mesh, member, member.open("team"));
    await mesh.pass(TICK_WAIT_MS);
    expect(removed.livePeers()).toEqual([]);
    await Promise.all([member.close(), removed.close()]);
    await fleet.host.stop();
    mesh.skip(31 * DAY_MS);
    const { b } = startFleet(mesh);
    const newcomer = await mesh.node("newcomer");
    expect(await get(await redeem(newcomer, token), "key")).toBe("v");
    await mesh.pass(TICK_WAIT_MS);
    await b.collect();
    expect(await engines.database.query("select from lattice.set_aside_heads")).toEqual([]);
    expect(mesh.warnings).toContainEqual(expect.stringContaining("lost logs is deleted"));
    expect(await getFile(newcomer, newcomer.open("child"), "file")).toEqual(CONTENT);
  });

  it("waits for the object as long as no member comes, and then has everything", async () => {
    await using mesh = new Mesh();
    const { host, engines, ann, root } = await teamOnA(mesh);
    await putFile(ann, await createChild(ann, root), "file", CONTENT);
    const { token } = await ann.invite(root, { role: Role.WRITER, expiresInMs: 60 * DAY_MS });
    await kept(mesh, ann, root);
    const putBack = await loseSnapshots(mesh);
    await putBack();
    // This write is only in a frame.
    startFleet(mesh);
    await put(root, "last", "v");
    await kept(mesh, ann, root);
    await Promise.all([ann.close(), host.stop()]);
    const team = toHex(root.genesisHash);
    const [key] = (await readHead(engines.database, team)).parts;
    const part = (await engines.bucket.get(key!))!;
    await engines.bucket.put(key!, CONTENT);
    const chunks = await chunksOf(engines.database, team);

    for (const days of [0, 40, 8]) {
      mesh.skip(days * DAY_MS);
      const { a } = startFleet(mesh);
      await mesh.until(() => a.fleetFigures().isReady);
      expect(await a.keeper.verify()).toHaveLength(1);
      await mesh.pass(1);
      await a.keeper.sweep();
      await a.collect();
      await host.stop();
    }
    expect(mesh.warnings.filter((line) => line.includes("set aside"))).toHaveLength(1);
    expect([await engines.bucket.get(key!), await chunksOf(engines.database, team)]).toEqual([
      expect.anything(),
      chunks,
    ]);
    expect((await host.site.records())[0]).not.toHaveProperty("releasedMs");

    await engines.bucket.put(key!, part);
    const { a } = startFleet(mesh);
    await mesh.until(() => a.fleetFigures().isReady);
    expect(await a.keeper.verify()).toEqual([]);
    const newcomer = await mesh.node("newcomer");
    expect(await get(await redeem(newcomer, token), "last")).toBe("v");
    await mesh.until(async () =>
      expect(await getFile(newcomer, newcomer.open("child"), "file")).toEqual(CONTENT),
    );
  });

  it("gets back the writes, stores and files that only its frames have", async () => {
    await using mesh = new Mesh();
    const { host, engines, ann, root } = await teamOnA(mesh);
    const { token } = await ann.invite(root, { role: Role.WRITER, expiresInMs: 60 * DAY_MS });
    const ben = await mesh.node("ben");
    await kept(mesh, ben, await share(ann, root, ben));
    await kept(mesh, ann, root);
    await ben.close();
    const putBack = await loseSnapshots(mesh);
    await putBack();
    startFleet(mesh);
    await put(root, "last", "v");
    await putFile(ann, await createChild(ann, root), "file", CONTENT);
    await kept(mesh, ann, root);
    await Promise.all([ann.close(), host.stop()]);
    for (const key of (await readHead(engines.database, toHex(root.genesisHash))).parts)
      await engines.bucket.delete(key);

    // Ann never returns, and Ben is behind her.
    startFleet(mesh);
    await mesh.node("ben");
    await mesh.until(() => isWhole(mesh), IDLE_WAIT_MS);
    const newcomer = await mesh.node("newcomer");
    await mesh.pass(TICK_WAIT_MS);
    await redeem(newcomer, token);
    await mesh.until(async () => {
      expect(await get(newcomer.open("team"), "last")).toBe("v");
      expect(await getFile(newcomer, newcomer.open("child"), "file")).toEqual(CONTENT);
    }, 2 * IDLE_WAIT_MS);
  });

  it("is not loaded beside its lost logs on a disk that lacks the room", async () => {
    await using mesh = new Mesh();
    const { engines, ann } = await teamOnA(mesh);
    await loseSnapshots(mesh);
    const { a } = startFleet(mesh);
    await mesh.until(() => isWhole(mesh), IDLE_WAIT_MS);
    await ann.close();
    await engines.database.query(
      `update lattice.set_aside_heads set head = head || '{"snapshotBytes": 1e15}'`,
    );
    expect(await a.keeper.verify()).toMatchObject([{ text: expect.stringContaining("a larger disk") }]);
  });

  it("goes if it has removed the keeper, even after a restore of the database", async () => {
    await using mesh = new Mesh();
    const { ann } = await founded(mesh);
    await onKeeper(ann);
    const putBack = await loseSnapshots(mesh);
    await putBack();
    const site = mesh.keeper().site as FleetSite;
    const restore = await site.backUp({ keepsBars: true });
    mesh.keeper().start();
    await ann.client.store.removeKeeper({ ...TEAM, keeper: toHex(mesh.keeper().self) });
    await mesh.until(async () => (await site.records())[0]!.releasedMs !== undefined);
    await Promise.all([ann.stop(), mesh.keeper().stop()]);
    await restore();
    for (const key of await site.engines.keys("teams/")) await site.engines.bucket.delete(key);

    const teamCountAfter = async (days: number): Promise<number> => {
      mesh.skip(days * DAY_MS);
      const { a, b } = startFleet(mesh);
      await mesh.until(() => a.fleetFigures().isReady);
      if (days === 1) await a.keeper.verify();
      for (let round = 0; round < 2; round++) {
        for (const each of [a, b]) await each.keeper.sweep();
        await mesh.pass(IDLE_WAIT_MS);
      }
      await mesh.keeper().stop();
      return (await site.records()).length;
    };
    expect(await teamCountAfter(1)).toBe(1);
    expect(mesh.warnings).toContainEqual(expect.stringContaining("set aside"));
    expect(await teamCountAfter(31)).toBe(0);
  });

  it("tells a recovery of the loss, and merges a pruned object with what a member has sent meanwhile", async () => {
    await using mesh = new Mesh();
    const { ann, phrase, invite, recover } = await founded(mesh, { windowMs: DAY_MS });
    const ben = await invite("ben");
    await ben.stop();
    await client.put(ann, "ann");
    await ann.client.store.erase({ store: "notes" });
    await onKeeper(ann);
    const { link: token } = await ann.client.store.link({ store: "team" });
    await ann.stop();
    const putBack = await loseSnapshots(mesh);

    mesh.keeper().start();
    await ben.start();
    await client.put(ben, "ben");
    await mesh.until(() => isWhole(mesh), IDLE_WAIT_MS);
    await onKeeper(ben);
    await ben.stop();
    await mesh.node("phone");
    const steps = await allOf(mesh.device("phone").client.node.join({ token, phrase }));
    expect(steps.at(-1)!.warnings).toContainEqual(expect.stringContaining("writes may be missing"));

    // The phone keeps the team open.
    await putBack();
    const phone = mesh.device("phone");
    await mesh.until(
      async () => expect(await client.contentOf(phone)).toEqual({ ann: "v", ben: "v" }),
      2 * IDLE_WAIT_MS,
    );
    await phone.stop();
    expect(await client.contentOf(await recover())).toEqual({ ann: "v", ben: "v" });
  });
});

it("a restored bucket keeps nothing of a deleted team for long", async () => {
  await using mesh = new Mesh();
  const { host, engines, ann, root } = await teamOnA(mesh);
  await Promise.all([ann.close(), host.stop()]);
  const [live, deleted] = [toHex(root.genesisHash), "0".repeat(64)].map(barsKeyOf);
  for (const key of [live!, deleted!]) await engines.bucket.put(key, utf8("[]"));
  await findOrphans(engines, mesh.clock.now() + 2 * RETENTION_MS);
  await collectGarbage(engines, mesh.clock.now() + 3 * RETENTION_MS);
  expect(await engines.keys("bars/")).toEqual([live]);
});
