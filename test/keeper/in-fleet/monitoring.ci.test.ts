/** Each process of a fleet knows the troubles of all teams, also of those that nobody owns. */
import { describe, expect, it } from "vitest";
import { chunksOf } from "../../../packages/keeper-fleet/src/engines/objects.ts";
import { TICK_MS, WATCH_MS } from "../../../packages/keeper-fleet/src/limits.ts";
import { reviewWatchList } from "../../../packages/keeper-fleet/src/monitoring/watch-list.ts";
import { kept } from "../../../packages/keeper/test/kept-team.ts";
import { LatticeError, toHex, utf8 } from "../../../packages/model/src/index.ts";
import { useFleet } from "../../harness/keepers/use-fleet.ts";
import { Mesh } from "../../harness/nodes/mesh.ts";
import { put, putFile } from "../../harness/nodes/steps.ts";
import { startFleet, teamOnA } from "./two-processes.ts";

useFleet();

it("a snapshot that succeeds leaves nothing to count", async () => {
  await using mesh = new Mesh();
  const { engines, ann, root } = await teamOnA(mesh);
  const value = toHex(mesh.random.bytes(200_000));
  for (const key of "abcd") await put(root, key, value).then(() => kept(mesh, ann, root));
  await mesh.pass(TICK_MS);
  expect(await engines.database.query("select from lattice.teams where snapshot_seq > 0")).toHaveLength(1);
  expect(await engines.database.query("select from lattice.watched_teams")).toEqual([]);
});

describe("all processes count", () => {
  it("a team that lacks a chunk, until the chunk is back", async () => {
    await using mesh = new Mesh();
    const { host, engines, ann, root, ...first } = await teamOnA(mesh);
    await putFile(ann, root, "file", utf8("content ".repeat(1_000)));
    await kept(mesh, ann, root);
    await ann.close();
    const chunk = (await chunksOf(engines.database, toHex(root.genesisHash)))[0]!;
    const bytes = await engines.bucket.get(chunk.key);
    await engines.bucket.delete(chunk.key);

    expect(await first.b.keeper.verify()).toHaveLength(1);
    await mesh.pass(2 * TICK_MS);
    expect([first.a, first.b].map((each) => each.figures().damagedTeamCount)).toEqual([1, 1]);

    await host.stop();
    const { a, b } = startFleet(mesh);
    const counts = () => [a, b].map((each) => each.figures().damagedTeamCount);
    await mesh.pass(4 * TICK_MS);
    expect(counts()).toEqual([1, 1]);
    await engines.bucket.put(chunk.key, bytes!);
    await b.keeper.verify();
    await mesh.until(() => expect(counts()).toEqual([0, 0]), 20 * TICK_MS);
  });

  it("a snapshot that has failed, and make it without a further write", async () => {
    await using mesh = new Mesh();
    const { host, engines, ann, root, ...first } = await teamOnA(mesh);
    const refusal = new LatticeError("unavailable", "the bucket is busy", { details: { engine: "bucket" } });
    first.a.gates.bucket = (text, run) => (text.startsWith("put teams/") ? Promise.reject(refusal) : run());
    const value = toHex(mesh.random.bytes(200_000));
    for (const key of "abcd") await put(root, key, value).then(() => kept(mesh, ann, root));
    await mesh.until(() => expect(first.b.fleetFigures().dueSnapshotCount).toBe(1), 4 * TICK_MS);
    await ann.close();
    await host.stop();

    await engines.database.query("update lattice.watched_teams set listed = listed - $1 * interval '1 ms'", [
      WATCH_MS,
    ]);
    const { a, b } = startFleet(mesh);
    await mesh.until(() => expect(b.fleetFigures().dueSnapshotCount).toBe(1));
    await mesh.pass(TICK_MS);
    await a.keeper.sweep();
    await mesh.until(() => expect(b.fleetFigures().dueSnapshotCount).toBe(0), 4 * TICK_MS);
    await reviewWatchList(engines.database);
    expect(await engines.database.query("select from lattice.watched_teams")).toEqual([]);
  });
});
