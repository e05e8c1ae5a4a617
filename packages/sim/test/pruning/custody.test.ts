/** Files, waits, handovers and children, while their store switches to another checkpoint. */
import { downloadFile } from "@lattice/api";
import { CHUNK_BYTES, concatBytes, sha256, utf8 } from "@lattice/model";
import { expect } from "vitest";
import type { Person } from "../../src/life/person.ts";
import { allOf } from "../../src/life/step.ts";
import type { Team } from "../../src/life/team.ts";
import {
  contentOf,
  expectFile,
  hasOnDisk,
  idOf,
  NOTES,
  pruneAll,
  put,
  putFile,
  scene,
  TEAM,
  WINDOW_MS,
} from "./window-scene.ts";

const PHOTO = utf8("a photo ".repeat(1_000));

/** Starts the work again and again while the admin prunes, so that some of it meets each step of the switch on `person`. */
async function throughSwitch(
  team: Team,
  { admin, person }: { admin: Person; person: Person },
  work: (count: number) => Promise<unknown>,
): Promise<void> {
  const before = person.machine.node!.open("notes");
  const started: Promise<unknown>[] = [admin.client!.store.prune({ ...NOTES, force: true })];
  const isSwitched = (): boolean =>
    ![before, undefined].includes(person.machine.node!.resolve("notes").store);
  for (; !isSwitched(); await person.machine.disk.sync()) {
    started.push(work(started.length));
    // `Promise.all` reports it.
    started.at(-1)!.catch(() => undefined);
  }
  await Promise.all(started);
  await team.pause(1_000);
}

scene("the files of covered writes stay, and a newcomer fetches them", [], async (team, ann) => {
  const file = await putFile(ann, "photo", PHOTO);
  await pruneAll(team, ann);
  expect((await ann.client!.store.freeFiles(NOTES)).size).toBe(0n);
  const guest = await team.stranger();
  await allOf(guest.client!.node.join(await ann.client!.store.invite(TEAM)));
  await guest.client!.store.setFileFetching({ ...TEAM, fetch: "always" });
  await team.pause(5_000);
  await ann.stop();
  await expectFile(guest, file, PHOTO);
});

scene("uploads go on through a switch", [], async (team, ann) => {
  await throughSwitch(team, { admin: ann, person: ann }, (count) =>
    putFile(ann, `${count}`, utf8(`file ${count}`)),
  );
  const { fileCount, hereCount } = await ann.client!.store.listFiles(NOTES);
  expect([fileCount, hereCount]).toEqual(Array(2).fill(Object.keys(await contentOf(ann)).length));
});

scene("a download goes on through a switch on both members", ["writer"], async (team, ann, ben) => {
  const content = new Uint8Array(10 * CHUNK_BYTES);
  for (let at = 0; at < 10; at++) content[at * CHUNK_BYTES] = at;
  const file = await putFile(ann, "video", content);
  await team.pause(1_000);
  const parts: Uint8Array[] = [];
  for await (const part of downloadFile(ben.client!, { ...NOTES, file })) {
    if (parts.push(part) > 1) continue;
    await ann.client!.store.prune(NOTES);
    await team.pause(2_000);
  }
  expect(sha256(concatBytes(...parts))).toEqual(sha256(content));
});

scene("the file of an erased key leaves every disk with the archives", ["writer"], async (team, ann, ben) => {
  const kept = await putFile(ann, "photo", PHOTO);
  await putFile(ann, "scan", utf8("hunter2-secret"));
  await ann.client!.store.wait(NOTES);
  const id = idOf(ann);
  await ann.client!.store.erase({ ...NOTES, key: utf8("scan") });
  await team.pause(10);
  await ann.stop();
  for (const person of [ann, ben]) expect(person.blobs.of(id).size).toBe(4);
  await team.pause(6 * WINDOW_MS);
  await ann.start();
  await team.pause(2 * WINDOW_MS);
  for (const person of [ann, ben]) {
    await expectFile(person, kept, PHOTO);
    await person.stop();
    expect(hasOnDisk(person, id, "hunter2-secret"), person.name).toBe(false);
  }
});

scene(
  "a wait for covered writes lasts until a member has the snapshot",
  ["writer"],
  async (team, ann, ben) => {
    await ben.stop();
    await putFile(ann, "photo", PHOTO);
    await pruneAll(team, ann);
    await expect(ann.client!.store.wait({ ...NOTES, timeoutMs: 2_000n })).rejects.toThrow("held by 1 of 2");
    const waiting = ann.client!.store.wait(TEAM);
    await ann.client!.store.prune({ ...NOTES, force: true });
    await ben.start();
    expect((await waiting).holders).toHaveLength(2);
    expect((await ben.client!.store.listFiles(NOTES)).hereCount).toBe(1);
  },
);

scene("writes with a wait succeed at each step of a switch", ["writer"], async (team, ann, ben) => {
  for (const person of [ann, ben])
    await throughSwitch(team, { admin: ann, person }, async (count) => {
      await put(person, `${count}`, person.name);
      await person.client!.store.wait(count % 2 === 0 ? TEAM : { ...NOTES, oneWrite: true });
    });
  expect(await contentOf(ben)).toEqual(await contentOf(ann));
});

scene(
  "a node deletes a store of covered writes only if another member has them",
  ["writer"],
  async (team, ann, ben) => {
    await ben.stop();
    await put(ann, "k", "covered");
    await pruneAll(team, ann);
    await ann.client!.store.syncChildren({ ...TEAM, pattern: "none" });
    await expect(ann.client!.store.delete(NOTES)).rejects.toThrow("may exist only on this node");
    await ben.start();
    await team.pause(3_000);
    await ann.client!.store.delete(NOTES);
    expect(await contentOf(ben)).toEqual({ k: "covered" });
  },
);

scene("a switch during a handover does not make it fail", ["writer"], async (team, ann, ben) => {
  await ben.stop();
  await put(ann, "a", "covered");
  await pruneAll(team, ann);
  await ann.stop();
  await ben.start();
  await put(ben, "b", "late");
  await ben.client!.store.syncChildren({ ...TEAM, pattern: "none" });
  await ann.start();
  await ben.client!.store.delete(NOTES);
  expect(await contentOf(ann)).toEqual({ a: "covered", b: "late" });
});

scene(
  "a member that leaves on an old checkpoint hands over its writes and files",
  ["writer"],
  async (team, ann, ben) => {
    await ben.stop();
    await put(ann, "a", "covered");
    await pruneAll(team, ann);
    await ann.stop();
    await ben.start();
    const file = await putFile(ben, "photo", PHOTO);
    await ann.start();
    await ben.client!.store.leave(TEAM);
    await team.pause(60_000);
    await ben.client!.store.delete(TEAM);
    await ben.stop();
    await expectFile(ann, file, PHOTO);
    expect(await contentOf(ann)).toEqual({ a: "covered", photo: "" });
  },
);

scene(
  "the children of a pruned store go on through a switch, and reach a newcomer",
  ["writer"],
  async (team, ann, ben) => {
    await ann.client!.store.create({ name: "below", parent: "notes", windowMs: BigInt(WINDOW_MS) });
    await team.pause(WINDOW_MS + 1_000);
    await throughSwitch(team, { admin: ann, person: ben }, (count) => put(ben, "k", `${count}`, "below"));
    await ann.client!.store.erase({ store: "below" });
    const guest = await team.stranger();
    await allOf(guest.client!.node.join(await ann.client!.store.invite(TEAM)));
    await team.pause(5_000);
    expect(await contentOf(guest, "team/notes/below")).toEqual(await contentOf(ben, "below"));
    expect(Object.keys(await contentOf(guest, "below"))).toEqual(["k"]);
  },
);
