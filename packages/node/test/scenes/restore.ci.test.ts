/** A restored node writes nothing by itself until its own earlier writes are back. Through the API, in simulated time. */
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { exportOf, importInto, join, put, type Backup } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { found, TEAM, warningsOf, wipe, type Play } from "./scene.ts";

const MINUTE_MS = 60_000;

/** Ann owns `team` with the child `photos`, and has written to it. The others have the given roles. */
function scene(title: string, roles: string[], play: Play): void {
  it(title, async () => {
    await using mesh = new Mesh();
    const cast = await found(mesh, roles);
    await cast[0].client.store.create({ name: "photos", parent: "team" });
    await write(cast[0]);
    await mesh.pass(3_000);
    await play(mesh, ...cast);
    expect(cast.flatMap(({ machine }) => machine.stores().flatMap(({ log }) => log.forks()))).toEqual([]);
  });
}

const photos = ({ node }: Device) => node.open("photos");
const write = (device: Device) => put(device, "k", "v", "photos");

function revoke({ node }: Device, member: Device): Promise<unknown> {
  return node.roles.change(node.open("team"), { member: member.self, role: Role.UNSPECIFIED });
}

async function restore(device: Device, ...backups: Backup[]): Promise<void> {
  await wipe(device);
  for (const backup of backups) await importInto(device, backup);
}

/** Ben revokes Cara while he has no copy of the child, so the cut there is left to Ann. She is down meanwhile. */
async function revokeWithoutChild(mesh: Mesh, ann: Device, ben: Device, cara: Device): Promise<void> {
  await ann.stop();
  await ben.client.store.syncChildren({ ...TEAM, pattern: "none" });
  await ben.client.store.delete({ store: "photos", force: true });
  await revoke(ben, cara);
  await mesh.pass(1_000);
}

const cutCount = (device: Device): number => photos(device).system.firstCuts().length;

scene("a revocation in an incremental export is restored as it is", ["writer"], async (mesh, ann, ben) => {
  const first = await exportOf(ann);
  await write(ann);
  await revoke(ann, ben);
  const files = [first, await exportOf(ann, { since: first })];
  const tip = photos(ann).ownChain.tip();
  await restore(ann, ...files);
  await mesh.pass(6 * MINUTE_MS);
  expect(photos(ann).history.local.tips(ann.self)).toEqual([tip]);
});

scene(
  "an interrupted restore waits for the rest, also after a restart",
  ["writer"],
  async (mesh, ann, ben) => {
    await revoke(ann, ben);
    const file = await exportOf(ann);
    await restore(ann);
    const stop = (): never => {
      throw new Error("interrupted");
    };
    await expect(importInto(ann, file, { onProgress: stop })).rejects.toThrow("interrupted");
    await mesh.pass(1_000);
    await ann.start();
    await mesh.pass(6 * MINUTE_MS);
    expect(photos(ann).ownChain.tip().seq).toBe(0);
    await importInto(ann, file);
  },
);

scene(
  "after an older export, a child waits for a member that keeps it",
  ["writer", "writer", "writer"],
  async (mesh, ann, ben, cara, dan) => {
    await cara.client.store.syncChildren({ ...TEAM, pattern: "none" });
    await cara.client.store.delete({ store: "photos", force: true });
    const file = await exportOf(ann);
    await ben.stop();
    await write(ann);
    await revoke(ann, ben);
    await mesh.pass(3_000);
    const tip = photos(ann).ownChain.tip();
    await dan.stop();
    await restore(ann, file);
    await mesh.pass(6 * MINUTE_MS);
    expect(ann.node.open("team").roster.can(ben.self, "read")).toBe(false);
    await dan.start();
    await mesh.pass(MINUTE_MS);
    expect(photos(ann).history.local.tips(ann.self)).toEqual([tip]);
    expect(ann.machine.stores().flatMap(({ gate }) => gate.blocks())).toEqual([]);
  },
);

scene(
  "a cut that is due waits until a member has confirmed the child",
  ["admin", "writer"],
  async (mesh, ann, ben, cara) => {
    const file = await exportOf(ann);
    await revokeWithoutChild(mesh, ann, ben, cara);
    const news = await exportOf(ben);
    await ben.stop();
    await restore(ann, file, news);
    await ann.start();
    await mesh.pass(6 * MINUTE_MS);
    expect(cutCount(ann)).toBe(0);
    expect(warningsOf(ann).join()).toMatch(/photos.*applies no removal.*bring \w+ online/);
    await ben.start();
    await ben.client.store.syncChildren({ ...TEAM, pattern: "all" });
    await mesh.pass(2 * MINUTE_MS);
    expect(cutCount(ann)).toBe(1);
  },
);

scene("an interrupted restore ends when a member has brought the rest", ["writer"], async (mesh, ann) => {
  const file = await exportOf(ann);
  await restore(ann);
  const stop = (): never => {
    throw new Error("interrupted");
  };
  await expect(importInto(ann, file, { onProgress: stop })).rejects.toThrow("interrupted");
  await mesh.pass(7 * MINUTE_MS);
  expect(ann.node.resolve("team").row.restore?.endMs).toBeDefined();
});

scene("a sole owner goes on by itself after a pause", [], async (mesh, ann) => {
  await restore(ann, await exportOf(ann));
  const block = (): string | undefined => photos(ann).gate.check("automatic-write")?.kind;
  await mesh.pass(MINUTE_MS);
  expect(block()).toBe("restored");
  await mesh.pass(5 * MINUTE_MS);
  expect(block()).toBeUndefined();
});

scene("the user can write at once, which ends the wait for good", ["writer"], async (_, ann, ben) => {
  await ben.stop();
  await restore(ann, await exportOf(ann));
  await write(ann);
  await ann.start();
  const kinds = ann.machine.stores().map(({ gate }) => gate.check("automatic-write")?.kind);
  expect(kinds).toEqual(["restored", undefined]);
});

scene(
  "a restored node promotes a member after a sync, without a fork",
  ["writer"],
  async (mesh, ann, ben) => {
    const { token } = await ann.client.store.invite({ ...TEAM, role: "admin" });
    const file = await exportOf(ann);
    await ann.client.node.setName({ name: "anna" });
    await mesh.pass(1_000);
    await ben.stop();
    await restore(ann, file);
    await ben.start();
    await mesh.pass(5_000);
    await join(ben, token);
    expect(ann.node.open("team").system.roleNow(ben.self)).toBe(Role.ADMIN);
  },
);

scene("an old copy of the data directory lacks a child", ["writer", "writer"], async (mesh, ann, ben) => {
  await ann.stop();
  const image = ann.disk.image();
  await ann.start();
  await ann.client.store.create({ name: "late", parent: "team" });
  await mesh.pass(3_000);
  await revoke(ann, ben);
  await mesh.pass(3_000);
  const tip = ann.node.open("late").ownChain.tip();
  await ann.stop();
  ann.disk.restore(image);
  await ann.start();
  await mesh.pass(2 * MINUTE_MS);
  expect(ann.node.open("late").history.local.tips(ann.self)).toEqual([tip]);
});
