/** One member, team or account cannot stop the others on a keeper. */
import { Store } from "@lattice/kernel";
import { say, steadyNow } from "@lattice/model";
import { describe, expect, it, vi } from "vitest";
import { hasDirectory } from "../../../test/harness/nodes/keeper-host.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createChild, put, putFile, share } from "../../../test/harness/nodes/steps.ts";
import { KeeperDirectory } from "../src/index.ts";
import { createTeam, DAY_MS, fileBytesOn, IDLE_WAIT_MS, kept, keptTeam, TICK_WAIT_MS } from "./kept-team.ts";
import { founded } from "./scene.ts";

const MIB = 1 << 20;
const { signal } = new AbortController();

describe("a full keeper takes a removal", () => {
  it("that comes after more writes than any allowance", async () => {
    await using mesh = new Mesh();
    const { keeper, ann, root } = await keptTeam(mesh, { quotaBytes: MIB });
    const ben = await mesh.node("ben");
    await share(ann, root, ben);
    await ben.close();
    for (let count = 0; count < 12; count++) await put(root, "key", mesh.random.bytes(MIB / 2));
    await mesh.until(() => ann.warnings().some((line) => say(line).includes("quota is full")));
    expect(keeper.figures().usedBytes).toBeLessThan(4 * MIB);
    await ann.roles.remove(root, { member: ben.self, force: true, signal });
    await kept(mesh, ann, root);
    await put(root, "key", mesh.random.bytes(MIB / 2));
    await mesh.until(() => ann.warnings().some((line) => say(line).includes("quota is full")));
  });

  if (hasDirectory(import.meta))
    it("whose disk is full, and says that it is", async () => {
      await using mesh = new Mesh();
      const disk = new KeeperDirectory({ directory: mesh.keeper().directory, random: mesh.random });
      const keeper = mesh.keeper().start({ disk });
      const ann = await mesh.node("ann");
      const ben = await mesh.node("ben");
      const root = await createTeam(ann, mesh.keeper().token());
      const child = await createChild(ann, root);
      await share(ann, root, ben);
      await Promise.all([ben.close(), kept(mesh, ann, root)]);
      disk.freeBytes = () => MIB;
      await put(child, "key", "v");
      await mesh.until(() =>
        expect(
          ann
            .warnings()
            .map((line) => say(line))
            .join(),
        ).toContain("because its disk is full: tell its operator"),
      );
      await mesh.until(() => expect(mesh.warnings).toEqual([expect.stringContaining("the disk is full")]));
      await ann.roles.remove(root, { member: ben.self, force: true, signal });
      expect([(await ann.sync(root))[0]!.same, keeper.figures().isDiskFull]).toEqual([true, true]);
      disk.freeBytes = () => Infinity;
      await kept(mesh, ann, root);
    });
});

it("a person whose recovery was slow must wait while another team is at work", async () => {
  await using mesh = new Mesh();
  const { ann, recover } = await founded(mesh);
  await kept(mesh, ann.node, ann.node.open("team"));
  await ann.node.close();
  await mesh.keeper().stop();
  using enrolments = vi.spyOn(Store.prototype, "ingest");
  const { clock } = mesh;
  const steadyMs = () => steadyNow(clock) + 2_000 * enrolments.mock.calls.length;
  mesh.keeper().start({ clock: { now: () => clock.now(), after: clock.after.bind(clock), steadyMs } });
  await (await recover("tablet")).node.close();
  const ben = await mesh.node("ben");
  await kept(mesh, ben, await createTeam(ben, mesh.keeper().token({ account: "other" })));
  await expect(recover("phone")).rejects.toThrow("too busy to admit another device");
  await mesh.pass(120_000);
  await recover("watch");
});

it("an account with many open stores makes room for another", async () => {
  await using mesh = new Mesh();
  mesh.keeper().start({ openStoresMax: 12 });
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  for (const name of ["one", "two"]) {
    const root = await createTeam(ann, mesh.keeper().token({ account: "large" }), name);
    for (const child of "abcd") await createChild(ann, root, name + child);
    await kept(mesh, ann, root);
  }
  const root = await createTeam(ben, mesh.keeper().token({ account: "small" }));
  await put(root, "key", "v");
  await expect(kept(mesh, ben, root)).resolves.toBeUndefined();
});

it("a large team makes room while its record is being saved, and its returns are logged once", async () => {
  await using mesh = new Mesh();
  const { site } = mesh.keeper();
  const keeper = mesh.keeper().start({ openStoresMax: 6 });
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const large = await createTeam(ann, mesh.keeper().token({ account: "large" }));
  for (const name of "abcd") await createChild(ann, large, name);
  await kept(mesh, ann, large);
  const slowWrite = Promise.withResolvers<void>();
  const writes = vi.fn<() => Promise<void>>(() => slowWrite.promise);
  site.delayNextRecord(writes);
  await mesh.until(() => expect(writes).toHaveBeenCalled(), TICK_WAIT_MS);
  try {
    await kept(mesh, ben, await createTeam(ben, mesh.keeper().token({ account: "small" })));
    // It still runs, but takes no further store.
    await createChild(ann, large, "late");
    await ann.sync(large);
  } finally {
    slowWrite.resolve();
  }
  await mesh.until(() => keeper.figures().failedOpeningCount > 5, TICK_WAIT_MS);
  expect(new Set((await site.records()).map(({ stores }) => stores.length))).toEqual(new Set([1, 5]));
  expect(mesh.warnings).toEqual([expect.stringContaining("too many teams are active")]);
});

it("erased files stop counting at once, and leave the disk although no member comes again", async () => {
  await using mesh = new Mesh();
  const { keeper, ann, root } = await keptTeam(mesh, { quotaBytes: 2 * MIB });
  const child = await createChild(ann, root, "child", { windowMs: DAY_MS });
  await putFile(ann, child, "old", mesh.random.bytes(1.5 * MIB));
  await kept(mesh, ann, root);
  await put(child, "old", "gone");
  await putFile(ann, child, "new", mesh.random.bytes(MIB));
  await mesh.until(() =>
    expect(
      ann
        .warnings()
        .map((line) => say(line))
        .join(),
    ).toContain("has no room for 1 file"),
  );
  await mesh.pass(1_000);
  await ann.pruning.prune(child, { isErasure: true });
  await mesh.until(() => expect(ann.warnings().map((line) => say(line))).toEqual([]), TICK_WAIT_MS);
  await kept(mesh, ann, root);
  expect((await (await ann.keepers()).status(root))[0]!.quota!.usedBytes).toBeLessThan(1.5 * MIB);
  await ann.close();
  for (let day = 0; day < 5; day++) {
    await mesh.until(() => keeper.figures().openTeamCount === 0, IDLE_WAIT_MS);
    mesh.skip(2 * DAY_MS);
    await keeper.sweep();
  }
  await mesh.pass(TICK_WAIT_MS);
  expect(Math.round((await fileBytesOn(mesh, root)) / MIB)).toBe(1);
});
