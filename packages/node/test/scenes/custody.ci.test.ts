/** Who holds a store, its children and its files: one scene for each promise, through the API and in simulated time. */
import { equalBytes, hlcToMs, LatticeError, toHex, utf8, type FileRef } from "@lattice/model";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  exportOf,
  headerOf,
  importInto,
  keysOf,
  put,
  putFile,
  readFile,
} from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { Receipts } from "../../src/features/copies/receipts/receipts.ts";
import { Inventory } from "../../src/stores/inventory.ts";
import { RECONSIDER_MS } from "../../src/limits.ts";
import { found, stranger, TEAM, type Play } from "./scene.ts";

const PHOTOS = { store: "photos" };
const DAY_MS = 24 * 3_600_000;

/** Ann owns `team` with the child `photos`. Ben and Cara are writers. */
function scene(title: string, play: Play, count = 2): void {
  it(title, async () => {
    await using mesh = new Mesh();
    const cast = await found(mesh, Array<string>(count - 1).fill("writer"));
    await cast[0].client.store.create({ name: "photos", parent: "team" });
    await mesh.pass(3_000);
    expect(cast.map(({ machine }) => machine.stores().length)).toEqual(cast.map(() => 2));
    await play(mesh, ...cast);
  });
}

function write(device: Device, key: string, store = "photos"): Promise<unknown> {
  return put(device, key, "v", store);
}

function addFile(device: Device, key: string, store = "photos"): Promise<FileRef> {
  return putFile(device, key, utf8(`content of ${key}`), store);
}

async function read(device: Device, file: FileRef, store = "photos"): Promise<string> {
  return new TextDecoder().decode(await readFile(device, file, store));
}

/** Packets between Ann and Ben are lost without notice. */
function loseContact(mesh: Mesh): Promise<void> {
  mesh.network.cut("ann", "ben");
  mesh.network.cut("ben", "ann");
  return mesh.pass(15_000);
}

async function passDays(mesh: Mesh, count: number): Promise<void> {
  const devices = [mesh.device("ann"), mesh.device("ben")];
  await Promise.all(devices.map((device) => device.stop()));
  mesh.skip(count * DAY_MS);
  await Promise.all(devices.map((device) => device.start()));
  await mesh.pass(20_000);
}

async function deletePhotos(device: Device, force = false): Promise<void> {
  await device.client.store.syncChildren({ ...TEAM, pattern: "none" });
  await device.client.store.delete({ ...PHOTOS, force });
}

async function copies(device: Device, about = TEAM) {
  return (await device.client.store.status(about)).receipts!;
}

function wait(device: Device, about: object, members = ["2"]) {
  return device.client.store.wait({ ...about, members, timeoutMs: 5_000n });
}

function revoke(admin: Device, member: Device, more = {}) {
  return admin.client.store.revoke({ ...TEAM, member: toHex(member.self), ...more });
}

describe("deleting a copy", () => {
  scene("withdraws its receipt, and the last copy stays", async (_, ann, ben) => {
    await write(ann, "a");
    await wait(ann, PHOTOS);
    await deletePhotos(ben);
    await expect(wait(ann, PHOTOS)).rejects.toThrow("held by 1 of 2: ben does not keep this store;");
    await expect(deletePhotos(ann)).rejects.toThrow(
      'some writes in "team/photos" may exist only on this node',
    );
    await deletePhotos(ann, true);
  });

  scene("leaves a node with the duty for the writes of the member that has deleted", async (_, ann, ben) => {
    await write(ann, "a");
    await deletePhotos(ann);
    expect(await copies(ben)).toMatchObject({
      summary: "3 writes exist only on this node",
      unconfirmedCount: 3n,
    });
    await expect(wait(ben, TEAM)).rejects.toThrow('the writes in "team/photos" are held by 1 of 2');
  });

  scene("asks again for a write that the node makes while it asks", async (_, ann, ben) => {
    // oxlint-disable-next-line typescript/unbound-method -- It is applied to its object below.
    const { withdraw } = Receipts.prototype;
    using spy = vi.spyOn(Receipts.prototype, "withdraw");
    spy.mockImplementationOnce(function (this: Receipts, stores, ask) {
      return withdraw.call(this, stores, async () => (await Promise.all([ask(), write(ann, "late")]))[0]);
    });
    await deletePhotos(ann);
    expect((await keysOf(ben, "photos").get({ key: utf8("late") })).value).toEqual(utf8("v"));
  });

  scene("does not trust the receipt of a member that is offline", async (mesh, ann) => {
    await write(ann, "a");
    await wait(ann, PHOTOS);
    await loseContact(mesh);
    await expect(deletePhotos(ann)).rejects.toThrow("may exist only on this node");
  });

  scene("on two nodes at once leaves one, which counts as a holder again", async (mesh, ann, ben) => {
    await write(ann, "a");
    await wait(ann, PHOTOS);
    const results = await Promise.allSettled([ann, ben].map((device) => deletePhotos(device)));
    expect(results.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    await mesh.pass(100);
    expect((await wait(ann, PHOTOS)).holders).toHaveLength(2);
  });

  scene("is noticed by a member that was offline, also after its restart", async (mesh, ann, ben) => {
    await write(ann, "a");
    await wait(ann, PHOTOS);
    await ann.stop();
    await deletePhotos(ben, true);
    await ann.start();
    await mesh.pass(1_000);
    await Promise.all([ann.stop(), ben.stop()]);
    await ann.start();
    expect((await copies(ann, PHOTOS)).members).toMatchObject([{ absent: true, live: false }]);
  });

  scene(
    "tells the last holder of earlier withdrawals",
    async (_, ann, ben, cara) => {
      await write(ann, "a");
      await wait(ann, PHOTOS, ["all"]);
      await ann.stop();
      await deletePhotos(ben);
      await ben.stop();
      await ann.start();
      await deletePhotos(cara);
      expect((await copies(ann)).summary).toBe("3 writes exist only on this node");
    },
    3,
  );
});

describe("leaving", () => {
  scene("waits for a holder of a child that only this node keeps, and says so", async (mesh, ann, ben) => {
    await write(ann, "a");
    await deletePhotos(ann);
    await ben.client.store.leave(TEAM);
    expect((await ben.client.store.resolve(TEAM)).statusText).toContain(
      'has taken some writes in "team/photos"',
    );
    await expect(ben.client.store.delete(TEAM)).rejects.toThrow('some writes in "team/photos"');
    await ann.client.store.syncChildren({ ...TEAM, pattern: "all" });
    await mesh.pass(20_000);
    expect(await copies(ben)).toMatchObject({ summary: "the members have all your writes", members: [] });
    await passDays(mesh, 31);
    expect((await ben.client.store.list({})).stores).toEqual([]);
    expect((await keysOf(ann, "photos").count({})).count).toBe(1n);
  });

  scene("keeps the copy for good if the node was removed before the handover", async (mesh, ann, ben) => {
    await loseContact(mesh);
    await ben.client.store.leave(TEAM);
    await revoke(ann, ben);
    mesh.network.healAll();
    await mesh.pass(90_000);
    await passDays(mesh, 31);
    expect((await ben.client.store.resolve(TEAM)).statusText).toContain("its copy stays");
  });
});

describe("the status and the wait of a root", () => {
  scene("cover the writes and files of its children", async (mesh, ann, ben) => {
    await loseContact(mesh);
    await addFile(ann, "cat");
    expect(await copies(ann)).toMatchObject({
      summary: "1 write exists only on this node; 1 file may exist only on this node",
      children: [{ path: "team/photos" }],
    });
    await expect(wait(ann, TEAM)).rejects.toThrow('in "team/photos"');
    expect((await wait(ann, { ...TEAM, oneWrite: true })).holders).toHaveLength(2);
    mesh.network.healAll();
    await wait(ann, TEAM);
    expect(await ben.client.store.listFiles(PHOTOS)).toMatchObject({ hereCount: 1 });
  });

  scene(
    "count the copies of a file that already has a second one",
    async (_, ann, _ben, cara) => {
      await addFile(ann, "cat");
      await wait(ann, TEAM, ["ben"]);
      await wait(ann, TEAM, ["3"]);
      expect(await cara.client.store.listFiles(PHOTOS)).toMatchObject({ hereCount: 1 });
    },
    3,
  );

  scene("say that a member is online without a child, and blame nothing else", async (mesh, ann, ben) => {
    await deletePhotos(ben);
    await mesh.pass(1_000);
    expect((await copies(ann, PHOTOS)).members).toMatchObject([
      { summary: "does not keep this store", live: true },
    ]);
    expect((await copies(ann)).members).toMatchObject([{ summary: 'does not keep "team/photos"' }]);
    const [{ route, steps } = undefined!] = (await ann.client.store.why(PHOTOS)).members;
    expect([route, steps.map(({ check, verdict }) => `${check} ${verdict}`)]).toEqual([
      "online, without this store",
      ["dial ok", "frontier warning"],
    ]);
  });

  scene("tell the sender at once if the member has no room", async (mesh, ann, ben) => {
    ben.blobs.isTight = true;
    await addFile(ann, "cat");
    const startMs = mesh.clock.now();
    await expect(wait(ann, PHOTOS, ["ben"])).rejects.toThrow("there is no room for them on ben");
    expect([
      mesh.clock.now() - startMs < 2_000,
      (await ben.client.store.listFiles(PHOTOS)).storedSize,
    ]).toEqual([true, 0n]);
  });
});

describe("verifying a root", () => {
  scene("finds that a child has lost its files, and fetches them again", async (mesh, ann, ben) => {
    await addFile(ann, "cat");
    await wait(ann, TEAM);
    await Promise.all([ann.stop(), ben.stop()]);
    await ann.start();
    const { id } = ann.node.resolve("photos").row;
    await ann.stop();
    ann.blobs.of(id).clear();
    await ann.start();
    expect((await ann.client.store.verify(TEAM)).problems).toEqual([
      expect.stringContaining('1 file in "team/photos" (cat): damaged or missing'),
    ]);
    expect((await copies(ann)).lostFileCount).toBe(1);
    await ben.start();
    await mesh.pass(5_000);
    expect(await ann.client.store.verify(TEAM)).toMatchObject({ problems: [], childCount: 1, fileCount: 1 });
  });
});

describe("removing a member", () => {
  scene("names the files that only it holds, and fetches them first", async (mesh, ann, ben) => {
    const file = await addFile(ben, "cat");
    await mesh.pass(100);
    const atRisk = ['1 file in "team/photos" (cat)'];
    expect(await revoke(ann, ben, { dryRun: true })).toMatchObject({ atRisk });
    expect((await ann.client.store.listFiles(PHOTOS)).hereCount).toBe(0);
    expect(await revoke(ann, ben)).toMatchObject({ atRisk, roleTo: "" });
    expect(await read(ann, file)).toBe("content of cat");
  });

  scene("needs force if it cannot fetch them", async (mesh, ann, ben) => {
    await addFile(ben, "cat");
    await mesh.pass(100);
    await ben.stop();
    await expect(revoke(ann, ben)).rejects.toThrow('only ben may hold 1 file in "team/photos" (cat)');
    expect((await ann.client.store.listPeers(TEAM)).former).toEqual([]);
    expect(await revoke(ann, ben, { force: true })).toMatchObject({ roleTo: "" });
  });

  scene("fetches a child that only it keeps", async (_, ann, ben) => {
    await deletePhotos(ann);
    const file = await addFile(ben, "cat");
    expect((await revoke(ann, ben)).atRisk).toContain('the store "team/photos"');
    expect(await read(ann, file)).toBe("content of cat");
  });

  scene(
    "does not keep a child that another member holds",
    async (_, ann, ben) => {
      await write(ben, "a");
      await deletePhotos(ann);
      expect((await revoke(ann, ben)).atRisk).toEqual([]);
      expect((await ann.client.store.list({})).stores).toHaveLength(1);
    },
    3,
  );

  scene(
    "does not take an empty copy of a child for the real one",
    async (mesh, ann, ben, cara) => {
      await deletePhotos(cara);
      await write(ann, "a");
      await deletePhotos(ann);
      await ben.stop();
      await cara.client.store.syncChildren({ ...TEAM, pattern: "all" });
      await mesh.pass(1_000);
      await expect(revoke(ann, ben)).rejects.toThrow('only ben may hold the store "team/photos"');
      expect((await headerOf(await exportOf(cara))).missing).toEqual([
        expect.stringContaining("team/photos"),
      ]);
    },
    3,
  );

  scene(
    "first gets the writes that others have handed over to it",
    async (_, ann, ben, cara) => {
      await ann.stop();
      await write(cara, "a");
      await deletePhotos(cara);
      await ann.start();
      await revoke(ann, ben);
      expect((await keysOf(ann, "photos").count({})).count).toBe(1n);
    },
    3,
  );

  scene(
    "relies neither on a damaged copy nor on a member that is removed at the same time",
    async (mesh, ann, ben, cara) => {
      const files = [await addFile(ben, "cat"), await addFile(ben, "dog")];
      await wait(ben, PHOTOS, ["cara"]);
      cara.blobs.of(cara.node.resolve("photos").row.id).set(toHex(files[0]!.hash), new Uint8Array(54));
      await mesh.pass(100);
      await Promise.all([revoke(ann, ben), revoke(ann, cara)]);
      expect(await Promise.all(files.map((file) => read(ann, file)))).toEqual([
        "content of cat",
        "content of dog",
      ]);
    },
    3,
  );

  scene("tells it after a readmission that its work was cut", async (mesh, ann, ben) => {
    await loseContact(mesh);
    await write(ben, "a");
    await write(ben, "b");
    await revoke(ann, ben);
    await ann.client.store.readmit({ ...TEAM, member: "ben" });
    mesh.network.healAll();
    await mesh.pass(90_000);
    const warning = expect.stringContaining('a revocation has cut 2 writes of this node in "team/photos"');
    expect((await ben.client.store.status(TEAM)).warnings).toEqual([warning]);
    for (const key of ["c", "d"]) await write(ben, key);
    expect((await ben.client.store.status(TEAM)).warnings).toEqual([]);
    expect((await ben.client.node.getStatus({})).warnings).toEqual([warning]);
    await passDays(mesh, 8);
    expect((await ben.client.node.getStatus({})).warnings).toEqual([]);
  });
});

describe("files", () => {
  scene(
    "do not count on a member that comes back without them, and is slow to say so",
    async (mesh, ann, ben) => {
      await addFile(ann, "cat");
      await wait(ann, PHOTOS, ["ben"]);
      const { responder } = await ben.node.filesToWrite(ben.node.open("photos"));
      await ben.stop();
      ben.blobs.wipe();
      ben.blobs.isTight = true;
      const slow = vi.spyOn(Object.getPrototypeOf(responder) as typeof responder, "answer");
      onTestFinished(() => slow.mockRestore());
      // The first answer is "no", and comes only after a survey has stopped waiting.
      slow.mockImplementationOnce(async () => {
        await new Promise<void>((resolve) => mesh.clock.after(4_000, resolve));
        return [Uint8Array.of(0)];
      });
      await ben.start();
      await mesh.until(() => slow.mock.calls.length > 0);
      await expect(wait(ann, PHOTOS, ["ben"])).rejects.toThrow("there is no room for them on ben");
    },
  );

  scene("are allowed in a new child without dating its next writes ahead", async (mesh, ann) => {
    await ann.client.store.create({ name: "scans", parent: "team" });
    await write(ann, "a", "scans");
    const [latest] = (await ann.client.store.history({ store: "scans", limit: 1 })).intentions;
    expect((await ann.client.store.status({ store: "scans" })).schema).toBe(2);
    expect(hlcToMs(latest!.timestamp)).toBeLessThanOrEqual(mesh.clock.now());
  });

  scene("work for a writer in a new child while no admin is online", async (mesh, ann, ben) => {
    await ann.client.store.create({ name: "scans", parent: "photos" });
    await mesh.pass(100);
    await ann.stop();
    for (const store of ["team", "photos", "scans"])
      expect(await read(ben, await addFile(ben, "a", store), store)).toBe("content of a");
  });

  scene("are always fetched below a root that says so, also in later children", async (mesh, ann, ben) => {
    await ben.client.store.setFileFetching({ ...TEAM, fetch: "always" });
    await ben.stop();
    await ann.client.store.create({ name: "scans", parent: "photos" });
    for (const store of ["photos", "scans"]) await addFile(ann, "a", store);
    await ben.start();
    await mesh.pass(5_000);
    for (const store of ["photos", "scans"])
      expect(await ben.client.store.listFiles({ store })).toMatchObject({ fetch: "always", hereCount: 1 });
    await expect(ben.client.store.dropFiles(PHOTOS)).rejects.toThrow("fetch on demand instead");
  });
});

describe("an export", () => {
  scene("names the children and files that it lacks, and the import repeats that", async (mesh, ann, ben) => {
    await addFile(ben, "cat", "team");
    await deletePhotos(ann);
    await ben.stop();
    const file = await exportOf(ann);
    const { missing } = await headerOf(file);
    expect(missing).toEqual([
      'the store "team/photos", which is not on the exporting node',
      'the content of 1 file in "team" (cat), which no member online has',
    ]);
    const { warnings } = await importInto(await stranger(mesh), file);
    expect(warnings.slice(0, 2)).toEqual(missing.map((text) => `the export lacks ${text}`));
  });

  scene("that continues another one names the files of a link that was left out", async (mesh, ann, ben) => {
    await addFile(ben, "cat");
    await mesh.pass(100);
    await ben.stop();
    const first = await exportOf(ann);
    await ben.start();
    await mesh.pass(5_000);
    const second = await exportOf(ann, { since: first });
    const third = await exportOf(ann, { since: second });
    const guest = await stranger(mesh);
    await importInto(guest, first);
    expect((await importInto(guest, third)).warnings[0]).toContain('lacks 1 file in "team/photos" (cat)');
  });

  scene("restores a child on a node that does not want it", async (_, ann, ben) => {
    await write(ann, "a");
    await deletePhotos(ben);
    await importInto(ben, await exportOf(ann));
    expect((await keysOf(ben, "photos").count({})).count).toBe(1n);
  });

  scene(
    "restores the other children if one has been destroyed since, with those below it",
    async (mesh, ann) => {
      for (const [name, parent] of [
        ["scans", "photos"],
        ["notes", "team"],
      ])
        await ann.client.store.create({ name: name!, parent: parent! });
      for (const store of ["photos", "scans", "notes"]) await write(ann, "a", store);
      const before = await exportOf(ann);
      const { id } = (await ann.client.store.destroy(PHOTOS)).store!;
      const after = await exportOf(ann);
      expect(await headerOf(after)).toMatchObject({
        missing: [],
        stores: [{ name: "team" }, { name: "notes" }],
      });
      const guest = await stranger(mesh);
      await importInto(guest, after);
      if ((await guest.client.store.list({})).stores.some((store) => equalBytes(store.id, id)))
        await guest.client.store.delete(PHOTOS);
      expect((await importInto(guest, before)).warnings).toContain('"scans" is destroyed, so it is left out');
      expect((await keysOf(guest, "notes").count({})).count).toBe(1n);
    },
  );
});

describe("a copy that a full disk does not let go", () => {
  scene("stays usable, and can be deleted later", async (mesh, ann) => {
    await write(ann, "a");
    await ann.client.store.syncChildren({ ...TEAM, pattern: "none" });
    await mesh.pass(3_000);
    ann.disk.setFault("full");
    await expect(ann.client.store.delete(PHOTOS)).rejects.toThrow("the disk is full");
    await mesh.pass(2 * RECONSIDER_MS);
    ann.disk.setFault("none");
    await mesh.pass(2 * RECONSIDER_MS);
    expect(await keysOf(ann, "photos").count({})).toMatchObject({ count: 1n });
    await ann.client.store.delete(PHOTOS);
    expect(ann.machine.stores()).toHaveLength(1);
  });

  scene(
    "does not fail the removal that has borrowed it",
    async (mesh, ann, ben) => {
      await write(ben, "a");
      await ann.client.store.syncChildren({ ...TEAM, pattern: "none" });
      await mesh.pass(3_000);
      await ann.client.store.delete(PHOTOS);
      using refusal = vi.spyOn(Inventory.prototype, "removeStores");
      refusal.mockRejectedValueOnce(new LatticeError("disk-full", "the disk is full"));
      await ann.client.store.revoke({ ...TEAM, member: "ben" });
      expect(refusal).toHaveBeenCalledOnce();
      await mesh.pass(2 * RECONSIDER_MS);
      expect(await keysOf(ann, "photos").count({})).toMatchObject({ count: 1n });
    },
    3,
  );
});
