/** A removal ends access at once, and loses no write that its author meant to keep. */
import { idText, toHex, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { contentOf, exportOf, importInto, join, put } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../test/harness/nodes/steps.ts";
import { DAY_MS } from "./kept-team.ts";
import { founded, moment, NOTES, onKeeper, started, TEAM, warningsOf } from "./scene.ts";

const MONTH_MS = 30 * DAY_MS;
const SLOW_MS = 90_000;

function expectShown(mesh: Mesh, device: Device, content: object, store = "notes"): Promise<void> {
  return mesh.until(async () => expect(await contentOf(device, store)).toEqual(content), SLOW_MS);
}

function checkpointIn(text: string | undefined): string {
  return /prune from (\w+)/.exec(text!)![1]!;
}

describe("after a thief has removed the keeper", () => {
  async function robbed(mesh: Mesh, { windowMs = 0, erases = false, replaces = true } = {}) {
    const { ann, phrase, recover } = await founded(mesh, { windowMs });
    await put(ann, "plan", "sail");
    await onKeeper(ann);
    const sinceMs = await moment(mesh);
    await put(ann, "debt", "1000");
    if (erases) await ann.client.store.erase({ ...NOTES, key: utf8("plan") });
    await onKeeper(ann);
    mesh.keeper("other").start();
    if (replaces) await ann.client.store.addKeeper({ ...TEAM, token: mesh.keeper("other").token() });
    await ann.client.store.removeKeeper({ ...TEAM, keeper: toHex(mesh.keeper().self) });
    await Promise.all([ann.stop(), mesh.keeper("other").stop()]);
    const tablet = await recover();
    return { tablet, sinceMs, removal: { ...TEAM, device: "laptop", force: true, phrase } };
  }

  it.each([{}, { windowMs: MONTH_MS, erases: true }])(
    "a recovered device cuts no child before it has fetched it: %o",
    async (how) => {
      await using mesh = new Mesh();
      const { tablet, sinceMs, removal } = await robbed(mesh, how);
      expect(warningsOf(tablet)).toContainEqual(expect.stringContaining("has not fetched its writes"));
      const plan = await tablet.client.store.revokeDevice({ ...removal, sinceMs, dryRun: true });
      expect(plan.uncutChildren).toEqual(["notes"]);
      await tablet.client.store.revokeDevice({ ...removal, sinceMs });
      await expectShown(mesh, tablet, { plan: "sail" });
      const left = [expect.stringContaining("has cut the addition of keeper")];
      await mesh.until(() => expect(warningsOf(tablet)).toEqual(left), SLOW_MS);
    },
  );

  it.each(["only the keeper", "only the new device"])(
    "a member that has seen that returns through %s",
    async (way) => {
      await using mesh = new Mesh();
      const { ann, phrase, invite, recover } = await founded(mesh);
      const ben = await invite("ben");
      const sinceMs = await moment(mesh);
      await put(ann, "debt", "1000");
      await ann.client.store.removeKeeper({ ...TEAM, keeper: toHex(mesh.keeper().self) });
      await mesh.pass(5_000);
      const { link } = await ben.client.store.link(TEAM);
      await Promise.all([ann.stop(), ben.stop()]);
      const tablet = await recover();
      await tablet.client.store.revokeDevice({ ...TEAM, device: "laptop", force: true, phrase, sinceMs });
      await mesh.pass(5_000);
      mesh.cut(ben, way === "only the keeper" ? tablet : mesh.keeper());
      await ben.start();
      await join(tablet, link).catch(() => undefined);
      await expectShown(mesh, ben, {});
      expect(ben.node.keepersOf(ben.node.open("team"))).toHaveLength(1);
    },
  );

  it("a recovered device fetches the children from it, if there is no other", async () => {
    await using mesh = new Mesh();
    const { tablet } = await robbed(mesh, { replaces: false });
    await expectShown(mesh, tablet, { plan: "sail", debt: "1000" });
  });

  it("a child that was not fetched does not pass for empty", async () => {
    await using mesh = new Mesh();
    const { tablet } = await robbed(mesh);
    const { warnings } = await tablet.client.store.status(NOTES);
    expect(warnings).toEqual([expect.stringContaining("has not fetched its writes")]);
  });

  it("the child waits for its cut until the keeper is added again", async () => {
    await using mesh = new Mesh();
    const { tablet, removal } = await robbed(mesh);
    await tablet.client.store.revokeDevice(removal);
    await mesh.pass(SLOW_MS);
    await tablet.client.store.addKeeper({ ...TEAM, token: mesh.keeper().token() });
    await expectShown(mesh, tablet, { plan: "sail", debt: "1000" });
  });
});

describe("writes that only an unreachable keeper has confirmed", () => {
  async function missed(mesh: Mesh, windowMs = 0) {
    const { ann, invite } = await founded(mesh, { windowMs });
    const ben = await invite("ben");
    await ann.stop();
    for (const store of ["team", "notes"]) await put(ben, "before", "v", store);
    await onKeeper(ben);
    await Promise.all([ben.stop(), mesh.keeper().stop()]);
    await ann.start();
    const removal = { ...TEAM, member: "ben" };
    const warning = [expect.stringMatching(/^not connected: keeper \w{8}; writes of ben .* are cut/)];
    expect((await ann.client.store.revoke({ ...removal, dryRun: true })).warnings).toEqual(warning);
    expect((await ann.client.store.revoke(removal)).warnings).toEqual([
      ...warning,
      expect.stringContaining("has not heard"),
    ]);
    await ann.stop();
    mesh.keeper().start();
    await ben.start();
    await mesh.pass(1_000);
    for (const store of ["team", "notes"]) await put(ben, "after", "v", store);
    await onKeeper(ben);
    await ben.stop();
    await ann.start();
    await mesh.until(() => expect(warningsOf(ann)).toHaveLength(2), SLOW_MS);
    return { ann, invite };
  }

  it("are reported when they turn up, and one call keeps them for everybody", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await missed(mesh);
    for (const line of warningsOf(ann)) expect(line).toContain("has cut 1 earlier write of ben");
    expect(await contentOf(ann, "team")).toEqual({});
    const counts = { keptCount: 1n, cutCount: 1n };
    const kept = {
      stores: [
        { name: "team", ...counts },
        { name: "notes", ...counts },
      ],
    };
    expect(await ann.client.store.keepWrites({ ...TEAM, member: "ben", dryRun: true })).toMatchObject(kept);
    expect(warningsOf(ann)).toHaveLength(2);
    expect(await ann.client.store.keepWrites({ ...TEAM, member: "ben" })).toMatchObject(kept);
    expect(warningsOf(ann)).toEqual([]);
    const cara = await invite("cara");
    for (const device of [ann, cara])
      for (const store of ["team", "notes"]) await expectShown(mesh, device, { before: "v" }, store);
    expect((await ann.client.store.verify(TEAM)).problems).toEqual([]);

    await ann.client.store.keepWrites({ ...TEAM, member: "ben", untilMs: await moment(mesh) });
    await expectShown(mesh, cara, { before: "v", after: "v" }, "team");
    await expect(cara.client.store.keepWrites({ ...TEAM, member: "ben" })).rejects.toMatchObject({
      code: "permission-denied",
    });
  });

  it("are not made final by a checkpoint for seven days", async () => {
    await using mesh = new Mesh({ pruningLimits: { checkpointBytesMin: 1 } });
    const { ann } = await missed(mesh, 20_000);
    await mesh.pass(SLOW_MS);
    await expect(ann.client.store.erase(NOTES)).rejects.toThrow("has cut writes of ben unseen");
    await ann.client.store.keepWrites({ ...TEAM, member: "ben" });
    expect(await contentOf(ann)).toEqual({ before: "v" });
  });
});

describe("a thief's erasure", () => {
  async function erased(mesh: Mesh) {
    const { ann, phrase, recover, invite } = await founded(mesh, { windowMs: MONTH_MS });
    await put(ann, "old", "1");
    await ann.client.store.erase(NOTES);
    await put(ann, "plan", "sail");
    await onKeeper(ann);
    const sinceMs = await moment(mesh);
    await ann.client.store.erase({ ...NOTES, key: utf8("plan") });
    await put(ann, "debt", "1000");
    await onKeeper(ann);
    await ann.stop();
    const tablet = await recover();
    await expectShown(mesh, tablet, { old: "1", debt: "1000" });
    return { tablet, recover, invite, removal: { ...TEAM, device: "laptop", force: true, phrase, sinceMs } };
  }

  it("is undone by the removal, from the keeper's archive", async () => {
    await using mesh = new Mesh();
    const { tablet, recover, removal } = await erased(mesh);
    const phone = await recover("phone");
    const reply = await tablet.client.store.revokeDevice(removal);
    expect(await contentOf(tablet)).toEqual({ old: "1", plan: "sail" });
    expect(reply).toMatchObject({
      uncutChildren: [],
      warnings: [expect.stringMatching(/^this cuts/), expect.stringContaining("has gone back")],
    });
    await expectShown(mesh, phone, { old: "1", plan: "sail" });
    await mesh.until(async () => void (await put(phone, "crew", "ben")));
    await expectShown(mesh, tablet, { old: "1", plan: "sail", crew: "ben" });
    expect([tablet, phone].flatMap(warningsOf)).toEqual([]);
  });

  it("is undone later by the advice, if the keeper was away", async () => {
    await using mesh = new Mesh();
    const { tablet, removal } = await erased(mesh);
    await mesh.keeper().stop();
    const { warnings } = await tablet.client.store.revokeDevice(removal);
    const from = checkpointIn(warnings.find((line) => line.includes("has cut the checkpoint")));
    mesh.keeper().start();
    await tablet.client.store.prune({ ...NOTES, from });
    expect(await contentOf(tablet)).toEqual({ old: "1", plan: "sail" });
  });
});

describe("writes that an honest checkpoint has covered", () => {
  it("are cut from the archive, and an erasure is repeated", async () => {
    await using mesh = new Mesh();
    const { ann, invite, recover } = await founded(mesh, { windowMs: MONTH_MS });
    const ben = await invite("ben");
    await put(ben, "honest");
    await put(ann, "secret", "hunter2-hunter2");
    const sinceMs = await moment(mesh);
    await put(ben, "stolen");
    await onKeeper(ben);
    await ann.client.store.erase({ ...NOTES, key: utf8("secret") });
    await onKeeper(ann);
    await Promise.all([ann.stop(), ben.stop()]);
    const tablet = await recover();
    const removal = { ...TEAM, member: "ben", force: true, sinceMs };
    expect((await tablet.client.store.revoke({ ...removal, dryRun: true })).cuts[1]).toMatchObject({
      finalCount: 1n,
    });
    const { cuts } = await tablet.client.store.revoke(removal);
    expect(await contentOf(tablet)).toEqual({ honest: "v" });
    expect(cuts[1]!.finalCount).toBeUndefined();
    await ann.start();
    await expectShown(mesh, ann, { honest: "v" });
    expect([ann, tablet].flatMap(warningsOf)).toEqual([]);
    mesh.skip(8 * DAY_MS);
    await mesh.until(
      () => tablet.node.pruning.status(tablet.node.open("notes"))!.archiveCount === 0,
      SLOW_MS,
    );
  });

  it("are named if no archive is left, until an admin accepts them", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh, { windowMs: 20_000 });
    const ben = await invite("ben");
    const sinceMs = await moment(mesh);
    await put(ben, "stolen");
    await mesh.pass(30_000);
    await ann.client.store.prune(NOTES);
    await mesh.pass(SLOW_MS);
    const { cuts, warnings } = await ann.client.store.revoke({ ...TEAM, member: "ben", sinceMs });
    expect(cuts[1]).toMatchObject({ finalCount: 1n, cutCount: 0n });
    expect(warnings).toEqual([
      expect.stringContaining("still count"),
      expect.stringContaining("cannot go back"),
    ]);
    await expect(ann.client.store.prune(NOTES)).rejects.toThrow("still count");
    const { checkpoint: from } = (await ann.client.store.status(NOTES)).window!;
    await ann.client.store.prune({ ...NOTES, from });
    expect([warningsOf(ann), await contentOf(ann)]).toEqual([[], { stolen: "v" }]);
  });

  it("are reported if they were made while the remover was away, and the archives stay", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh, { windowMs: 20_000 });
    const cara = await invite("cara", "admin");
    const ben = await invite("ben");
    mesh.cut(ann, cara, ben, mesh.keeper());
    await ann.client.store.revoke({ ...TEAM, member: "ben", force: true });
    await mesh.pass(6_000);
    await put(ben, "late");
    await mesh.pass(30_000);
    await cara.client.store.prune(NOTES);
    mesh.heal(ann, cara, mesh.keeper());
    ann.node.redial();
    await mesh.until(
      () => expect(warningsOf(cara)).toEqual([expect.stringContaining("still count")]),
      SLOW_MS,
    );
    await mesh.pass(SLOW_MS);
    await cara.client.store.prune({ ...NOTES, from: checkpointIn(warningsOf(cara)[0]) });
    for (const device of [ann, cara]) await expectShown(mesh, device, {});
    expect([ann, cara].flatMap(warningsOf)).toEqual([]);
  });
});

describe("a promotion beside a removal", () => {
  const namesOn = async ({ client }: Device): Promise<string[]> =>
    (await client.store.listPeers(TEAM)).peers.map(({ name, role }) => `${name} ${role}`).sort();

  async function addDevice(mesh: Mesh, by: Device, name: string): Promise<Device> {
    const device = await started(mesh, name);
    await join(device, (await by.client.store.addDevice(TEAM)).token);
    await mesh.pass(2_000);
    return device;
  }

  it("does not keep the device that a thief has added", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const ben = await invite("ben");
    const phone = await addDevice(mesh, ben, "phone");
    mesh.cut(ben, ann, phone, mesh.keeper(), mesh.device("thief"));
    const thief = await addDevice(mesh, phone, "thief");
    await ben.client.store.revokeDevice({ ...TEAM, device: "phone", force: true });
    await ann.client.store.setRole({ ...TEAM, member: "ben", role: "admin" });
    await mesh.pass(6_000);
    await put(thief, "debt");
    await join(await started(mesh, "friend"), (await thief.client.store.invite(TEAM)).token);
    mesh.heal(ben, ann, mesh.keeper());
    ben.node.redial();
    for (const device of [ann, ben]) {
      await mesh.until(
        async () => expect(await namesOn(device)).toEqual(["ann owner", "ben admin"]),
        SLOW_MS,
      );
      await expectShown(mesh, device, {});
    }
  });

  it("asks the admins about a person that the removed admin has let in", async () => {
    await using mesh = new Mesh();
    const { ann, invite } = await founded(mesh);
    const ben = await invite("ben", "admin");
    const cara = await invite("cara", "admin");
    mesh.cut(ann, ben, cara, mesh.keeper(), mesh.device("dan"));
    await ann.client.store.revoke({ ...TEAM, member: "cara", force: true });
    await invite("dan", "reader", cara);
    await ben.client.store.setRole({ ...TEAM, member: "dan", role: "writer" });
    mesh.heal(ann, ben);
    ann.node.redial();
    await mesh.until(
      () =>
        expect(warningsOf(ann)).toContainEqual(
          expect.stringMatching(/admission of dan, which is a member only because ben/),
        ),
      SLOW_MS,
    );
  });
});

describe("a recovery from an export", () => {
  async function restored(mesh: Mesh) {
    const { ann, phrase, invite } = await founded(mesh, { windowMs: 20_000 });
    await invite("ben");
    const file = await exportOf(ann, TEAM);
    const recover = async (): Promise<{ tablet: Device; warnings: string[] }> => {
      await ann.stop();
      const tablet = await started(mesh, "tablet");
      const { store } = await importInto(tablet, file);
      const { link: token } = await tablet.client.store.link({ store: idText(store.id) });
      const steps = await allOf(tablet.client.node.join({ token, phrase }));
      return { tablet, warnings: steps.at(-1)!.warnings };
    };
    return { ann, recover, removal: { ...TEAM, device: "laptop", force: true, phrase } };
  }

  it("tells its admin of a later keeper that a forced removal has cut", async () => {
    await using mesh = new Mesh();
    const { ann, recover, removal } = await restored(mesh);
    const ben = mesh.device("ben");
    mesh.keeper("new").start();
    await ann.client.store.addKeeper({ ...TEAM, token: mesh.keeper("new").token() });
    await mesh.pass(5_000);
    const { link } = await ben.client.store.link(TEAM);
    await Promise.all([mesh.keeper().stop(), ben.stop()]);
    const { tablet } = await recover();
    await tablet.client.store.revokeDevice(removal);
    await ben.start();
    await join(tablet, link).catch(() => undefined);
    const warning = expect.stringContaining("has cut the addition of keeper");
    await mesh.until(() => expect(warningsOf(tablet)).toContainEqual(warning), SLOW_MS);
    expect(warningsOf(ben)).not.toContainEqual(warning);
  });
});

it("the admin with the highest rank writes the checkpoints after their author's removal", async () => {
  await using mesh = new Mesh({ pruningLimits: { checkpointBytesMin: 1 } });
  const { ann, phrase, recover, invite } = await founded(mesh, { windowMs: 20_000 });
  const ben = await invite("ben", "admin");
  await ann.stop();
  const tablet = await recover();
  await tablet.client.store.revokeDevice({ ...TEAM, device: "laptop", force: true, phrase });
  await mesh.keeper().stop();
  await put(ben, "k", "v".repeat(5_000));
  await mesh.pass(SLOW_MS);
  const { window } = await ben.client.store.status(NOTES);
  expect([window!.checkpoint === "start", window!.checkpointerName]).toEqual([false, "ann (tablet)"]);
  expect([tablet, ben].flatMap(warningsOf)).toEqual([]);
});

it("a removal that has missed one by its target says that this member is back", async () => {
  await using mesh = new Mesh();
  const { ann, invite } = await founded(mesh);
  const ben = await invite("ben", "admin");
  await invite("cara");
  await invite("dan");
  await ann.stop();
  await ben.client.store.revoke({ ...TEAM, member: "cara" });
  const sinceMs = await moment(mesh);
  await ben.client.store.revoke({ ...TEAM, member: "dan" });
  await onKeeper(ben);
  await Promise.all([ben, mesh.device("cara"), mesh.device("dan"), mesh.keeper()].map((each) => each.stop()));
  await ann.start();
  await ann.client.store.revoke({ ...TEAM, member: "ben", sinceMs, force: true });
  mesh.keeper().start();
  await ann.start();
  const lines = [expect.stringContaining("has cut an earlier one of cara, which has its role again")];
  await mesh.until(() => expect(warningsOf(ann)).toEqual(lines), SLOW_MS);
  await ann.client.store.revoke({ ...TEAM, member: "cara", force: true });
  expect(warningsOf(ann)).toEqual([]);
});

it("a device that has recovered from an outdated member gets the later keys when it removes the last one that has them", async () => {
  await using mesh = new Mesh();
  const { ann, phrase, invite, recover } = await founded(mesh);
  const ben = await invite("ben");
  const cara = await invite("cara");
  const { link } = await ben.client.store.link(TEAM);
  await Promise.all([ben.stop(), cara.stop()]);
  await ann.client.store.revoke({ ...TEAM, member: "cara", force: true });
  await put(ann, "plan", "sail");
  await onKeeper(ann);
  const sinceMs = await moment(mesh);
  await Promise.all([ann.stop(), mesh.keeper().stop(), ben.start()]);
  const tablet = await recover("tablet", link);
  await ben.stop();
  await tablet.stop();
  mesh.keeper().start();
  await tablet.start();
  await mesh.until(() => expect(warningsOf(tablet).join()).toContain("lacks the key for writes"), SLOW_MS);
  await tablet.client.store.revokeDevice({ ...TEAM, device: "laptop", sinceMs, phrase, force: true });
  await expectShown(mesh, tablet, { plan: "sail" });
});
