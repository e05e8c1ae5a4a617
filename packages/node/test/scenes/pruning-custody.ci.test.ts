/** Files, waits, handovers and children, while their store switches to another checkpoint. */
import { CHUNK_BYTES, concatBytes, sha256, utf8 } from "@lattice/model";
import { expect } from "vitest";
import { contentOf, download, put, putFile } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import type { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { expectFile, newcomer, NOTES, pruneAll, TEAM, WINDOW_MS, windowScene } from "./scene.ts";

const PHOTO = utf8("a photo ".repeat(1_000));

/** Starts the work again and again while the admin prunes, so that some of it meets each step of the switch on `device`. */
async function throughSwitch(
  mesh: Mesh,
  { admin, device }: { admin: Device; device: Device },
  work: (count: number) => Promise<unknown>,
): Promise<void> {
  const before = device.node.open("notes");
  const started: Promise<unknown>[] = [admin.client.store.prune({ ...NOTES, force: true })];
  const isSwitched = (): boolean => ![before, undefined].includes(device.node.resolve("notes").store);
  for (; !isSwitched(); await device.disk.sync()) {
    started.push(work(started.length));
    // `Promise.all` reports it.
    started.at(-1)!.catch(() => undefined);
  }
  await Promise.all(started);
  await mesh.pass(1_000);
}

windowScene("the files of covered writes stay, and a newcomer fetches them", [], async (mesh, ann) => {
  const file = await putFile(ann, "photo", PHOTO);
  await pruneAll(mesh, ann);
  expect((await ann.client.store.freeFiles(NOTES)).size).toBe(0n);
  const guest = await newcomer(mesh);
  await guest.client.store.setFileFetching({ ...TEAM, fetch: "always" });
  await mesh.pass(5_000);
  await ann.stop();
  await expectFile(guest, file, PHOTO);
});

windowScene("uploads go on through a switch", [], async (mesh, ann) => {
  await throughSwitch(mesh, { admin: ann, device: ann }, (count) =>
    putFile(ann, `${count}`, utf8(`file ${count}`)),
  );
  const { fileCount, hereCount } = await ann.client.store.listFiles(NOTES);
  expect([fileCount, hereCount]).toEqual(Array(2).fill(Object.keys(await contentOf(ann)).length));
});

windowScene("a download goes on through a switch on both members", ["writer"], async (mesh, ann, ben) => {
  const content = new Uint8Array(10 * CHUNK_BYTES);
  for (let at = 0; at < 10; at++) content[at * CHUNK_BYTES] = at;
  const file = await putFile(ann, "video", content);
  await mesh.pass(1_000);
  const parts: Uint8Array[] = [];
  for await (const part of download(ben, file)) {
    if (parts.push(part) > 1) continue;
    await ann.client.store.prune(NOTES);
    await mesh.pass(2_000);
  }
  expect(sha256(concatBytes(...parts))).toEqual(sha256(content));
});

windowScene(
  "the file of an erased key leaves every disk with the archives",
  ["writer"],
  async (mesh, ann, ben) => {
    const kept = await putFile(ann, "photo", PHOTO);
    await putFile(ann, "scan", utf8("hunter2-secret"));
    await ann.client.store.wait(NOTES);
    const id = ann.node.open("notes").id;
    await ann.client.store.erase({ ...NOTES, key: utf8("scan") });
    await mesh.pass(10);
    await ann.stop();
    for (const device of [ann, ben]) expect(device.blobs.of(id).size).toBe(4);
    await mesh.pass(6 * WINDOW_MS);
    await ann.start();
    await mesh.pass(2 * WINDOW_MS);
    for (const device of [ann, ben]) {
      await expectFile(device, kept, PHOTO);
      expect((await device.diskText()).includes("hunter2-secret"), device.name).toBe(false);
    }
  },
);

windowScene(
  "a wait for covered writes lasts until a member has the snapshot",
  ["writer"],
  async (mesh, ann, ben) => {
    await ben.stop();
    await putFile(ann, "photo", PHOTO);
    await pruneAll(mesh, ann);
    await expect(ann.client.store.wait({ ...NOTES, timeoutMs: 2_000n })).rejects.toThrow("held by 1 of 2");
    const waiting = ann.client.store.wait(TEAM);
    await ann.client.store.prune({ ...NOTES, force: true });
    await ben.start();
    expect((await waiting).holders).toHaveLength(2);
    expect((await ben.client.store.listFiles(NOTES)).hereCount).toBe(1);
  },
);

windowScene("writes with a wait succeed at each step of a switch", ["writer"], async (mesh, ann, ben) => {
  for (const device of [ann, ben])
    await throughSwitch(mesh, { admin: ann, device }, async (count) => {
      await put(device, `${count}`, device.name);
      await device.client.store.wait(count % 2 === 0 ? TEAM : { ...NOTES, oneWrite: true });
    });
  expect(await contentOf(ben)).toEqual(await contentOf(ann));
});

windowScene(
  "a node deletes a store of covered writes only if another member has them",
  ["writer"],
  async (mesh, ann, ben) => {
    await ben.stop();
    await put(ann, "k", "covered");
    await pruneAll(mesh, ann);
    await ann.client.store.syncChildren({ ...TEAM, pattern: "none" });
    await expect(ann.client.store.delete(NOTES)).rejects.toThrow("may exist only on this node");
    await ben.start();
    await mesh.pass(3_000);
    await ann.client.store.delete(NOTES);
    expect(await contentOf(ben)).toEqual({ k: "covered" });
  },
);

windowScene("a switch during a handover does not make it fail", ["writer"], async (mesh, ann, ben) => {
  await ben.stop();
  await put(ann, "a", "covered");
  await pruneAll(mesh, ann);
  await ann.stop();
  await ben.start();
  await put(ben, "b", "late");
  await ben.client.store.syncChildren({ ...TEAM, pattern: "none" });
  await ann.start();
  await ben.client.store.delete(NOTES);
  expect(await contentOf(ann)).toEqual({ a: "covered", b: "late" });
});

windowScene(
  "a member that leaves on an old checkpoint hands over its writes and files",
  ["writer"],
  async (mesh, ann, ben) => {
    await ben.stop();
    await put(ann, "a", "covered");
    await pruneAll(mesh, ann);
    await ann.stop();
    await ben.start();
    const file = await putFile(ben, "photo", PHOTO);
    await ann.start();
    await ben.client.store.leave(TEAM);
    await mesh.pass(60_000);
    await ben.client.store.delete(TEAM);
    await ben.stop();
    await expectFile(ann, file, PHOTO);
    expect(await contentOf(ann)).toEqual({ a: "covered", photo: "" });
  },
);

windowScene(
  "the children of a pruned store go on through a switch, and reach a newcomer",
  ["writer"],
  async (mesh, ann, ben) => {
    await ann.client.store.create({ name: "below", parent: "notes", windowMs: BigInt(WINDOW_MS) });
    await mesh.pass(WINDOW_MS + 1_000);
    await throughSwitch(mesh, { admin: ann, device: ben }, (count) => put(ben, "k", `${count}`, "below"));
    await ann.client.store.erase({ store: "below" });
    const guest = await newcomer(mesh);
    await mesh.pass(5_000);
    expect(await contentOf(guest, "team/notes/below")).toEqual(await contentOf(ben, "below"));
    expect(Object.keys(await contentOf(guest, "below"))).toEqual(["k"]);
  },
);

windowScene("a deletion closes the store that a switch has opened meanwhile", [], async (mesh, ann) => {
  const entry = ann.node.resolve("notes");
  await put(ann, "a", "1");
  await pruneAll(mesh, ann);
  const switched = ann.node.open("notes");
  await ann.client.store.syncChildren({ ...TEAM, pattern: "none" });
  await ann.node.lifecycle.delete(entry, { force: true });
  expect([switched === entry.store, switched.isOpen]).toEqual([false, false]);
});
