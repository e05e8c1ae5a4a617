/** The operator's commands on a fleet, while teams are dropped or the bucket fails. */
import { describe, expect, it } from "vitest";
import { COLLECTION_MS, LEASE_MS, TICK_MS } from "../../../packages/keeper-fleet/src/limits.ts";
import type { Keeper } from "../../../packages/keeper/src/index.ts";
import { createTeam, kept } from "../../../packages/keeper/test/kept-team.ts";
import { LatticeError, toHex, utf8 } from "../../../packages/model/src/index.ts";
import { useFleet } from "../../harness/keepers/use-fleet.ts";
import { Mesh } from "../../harness/nodes/mesh.ts";
import { putFile } from "../../harness/nodes/steps.ts";
import { startFleet } from "./two-processes.ts";

useFleet();

async function teamOnOneProcess(mesh: Mesh) {
  const fleet = startFleet(mesh, { a: {} });
  const ann = await mesh.node("ann");
  const root = await createTeam(ann, fleet.host.token());
  await putFile(ann, root, "file", utf8("content ".repeat(1_000)));
  await kept(mesh, ann, root);
  await ann.close();
  return { ...fleet, id: toHex(root.genesisHash) };
}

describe("a command whose team is dropped, but not cleaned up yet", () => {
  it.each(["delete", "verify"] as const)("waits for that: %s", async (command) => {
    await using mesh = new Mesh();
    const { site, a: first, id } = await teamOnOneProcess(mesh);
    const restore = await site.backUp({ keepsBars: true });
    if (command === "verify") await first.keeper.operator.delete("a");
    await site.crash();
    if (command === "verify") await restore();
    const { host, a } = startFleet(mesh, { a: {} });
    await mesh.until(() => a.fleetFigures().isReady);

    // The process drops the team as it takes it. The release, which is a part of the cleanup, outlasts one more attempt.
    const released = Promise.withResolvers<void>();
    let lateSearchCount: number | undefined;
    a.gates.database = (text, run) => {
      if (text.includes("set owner = null")) {
        lateSearchCount = 0;
        return released.promise.then(run);
      }
      if (lateSearchCount !== undefined && text.includes('as "leftMs"') && text.includes("t.id = $1"))
        if (++lateSearchCount === 2) released.resolve();
      return run();
    };
    let isSettled = false;
    const running = (command === "delete" ? a.keeper.operator.delete("a") : a.keeper.verify())
      .catch(String)
      .finally(() => (isSettled = true));
    // A restored database has the lease of the dead process again.
    await mesh.until(() => isSettled, 2 * LEASE_MS);
    released.resolve();
    expect(await running).toEqual(command === "delete" ? [id] : []);
    expect(await host.site.records()).toEqual([]);
  });
});

describe("while the bucket is down", () => {
  const CHANGES: Record<string, (operator: Keeper["operator"]) => Promise<unknown>> = {
    suspend: (operator) => operator.setSuspended("a", true),
    limit: (operator) => operator.setLimits("a", { teamCountMax: 3 }),
    revoke: (operator) => operator.revoke({ account: "a" }),
    delete: (operator) => operator.delete("a"),
  };

  it.each(Object.keys(CHANGES))("%s succeeds with a warning, and the bucket gets it later", async (name) => {
    await using mesh = new Mesh();
    const { engines, a } = await teamOnOneProcess(mesh);
    const { operator } = a.keeper;
    a.cut("bucket");
    await CHANGES[name]!(operator);
    await mesh.pass(2 * TICK_MS);
    expect(await operator.unfinished("a")).toEqual([
      expect.stringMatching(/is in effect.*the bucket is down/),
    ]);
    expect(await engines.keys("terms/")).toEqual([]);

    a.heal("bucket");
    await mesh.pass(3 * TICK_MS);
    await mesh.until(async () => (await operator.unfinished("a")).length === 0);
    expect(await engines.keys("terms/")).toHaveLength(1);
  });

  it("verify says that it could not check", async () => {
    await using mesh = new Mesh();
    const { a, id } = await teamOnOneProcess(mesh);
    a.cut("bucket");
    expect(await a.keeper.verify()).toEqual([{ team: id, text: "the bucket is down", isUnchecked: true }]);
  });
});

it("a deletion says what remains in the bucket, and that goes in time", async () => {
  await using mesh = new Mesh();
  const { engines, a } = await teamOnOneProcess(mesh);
  const { operator } = a.keeper;
  const refusal = new LatticeError("unavailable", "refused", { details: { engine: "bucket" } });
  a.gates.bucket = (text, run) => (text.startsWith("delete") ? Promise.reject(refusal) : run());
  const ids = await operator.delete("a");
  expect(await operator.unfinished("a", ids)).toEqual([
    expect.stringMatching(/failed to delete \d+ objects/),
  ]);

  a.heal("bucket");
  mesh.skip(COLLECTION_MS);
  await a.collect();
  await mesh.until(async () => (await operator.unfinished("a", ids)).length === 0);
  expect(await engines.keys("teams/")).toEqual([]);
});
