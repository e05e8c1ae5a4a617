/** `store copy` into a store with a window, and of one. */
import { utf8 } from "@lattice/model";
import { expect } from "vitest";
import {
  contentOf,
  exportOf,
  headerOf,
  importInto,
  put,
  putFile,
  type Backup,
} from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { expectFile, NOTES, pruneAll, TEAM, warningsOf, WINDOW_MS, windowScene, wipe } from "./scene.ts";

const PHOTO = utf8("a photo ".repeat(1_000));
const INTO = { name: "data", parent: "team", windowMs: 60_000n };
const namesOf = async ({ client }: Device) =>
  (await client.store.list({})).stores.map(({ name }) => name).sort();
const windowOf = async ({ client }: Device, store: string) =>
  (await client.store.status({ store })).window?.windowMs;

windowScene(
  "the data of a root moves into a child with a window, which members get without an invite",
  ["writer"],
  async (mesh, ann, ben) => {
    for (const value of ["1", "2"]) await put(ben, "k", value, "team");
    const file = await putFile(ben, "photo", PHOTO, "team");
    await mesh.pass(1_000);
    await expect(ben.client.store.copy({ ...TEAM, ...INTO })).rejects.toMatchObject({
      code: "permission-denied",
    });
    await expect(ann.client.store.copy({ ...TEAM, name: "x", windowMs: 60_000n })).rejects.toThrow(
      "a root store keeps",
    );
    const { warnings } = await ann.client.store.copy({ ...TEAM, ...INTO });
    expect(warnings).toEqual(['the child stores of "team" are not copied, because the copy is below it too']);
    await mesh.pass(2_000);
    expect(await namesOf(ben)).toEqual(["data", "notes", "team"]);
    expect([await contentOf(ben, "data"), await windowOf(ben, "data")]).toEqual([
      { k: "2", photo: "" },
      60_000n,
    ]);
    await expectFile(ben, file, PHOTO, "data");
    await put(ben, "k", "3", "data");
    await ben.client.store.wait({ store: "data" });
    await ann.client.store.erase({ store: "data" });
    expect([await contentOf(ann, "data"), warningsOf(ann)]).toEqual([{ k: "3", photo: "" }, []]);
  },
);

windowScene(
  "a copy of a pruned store has its data, and each child keeps its window",
  [],
  async (mesh, ann) => {
    await put(ann, "k", "covered");
    await ann.client.store.create({ name: "below", parent: "notes" });
    await put(ann, "k", "below", "below");
    await pruneAll(mesh, ann);
    await ann.client.store.copy({ ...TEAM, name: "plain" });
    await ann.client.store.copy({ store: "team/notes", ...INTO });
    await ann.client.store.copy({ store: "team/notes", name: "same", parent: "plain" });
    const { warnings } = await ann.client.store.copy({ store: "team/notes", name: "root" });
    expect(warnings).toContain("the copy is a root store, so it has no window");
    const windows = {
      "plain/notes": BigInt(WINDOW_MS),
      data: 60_000n,
      same: BigInt(WINDOW_MS),
      root: undefined,
    };
    for (const [store, windowMs] of Object.entries(windows)) {
      expect([await contentOf(ann, store), await windowOf(ann, store)]).toEqual([{ k: "covered" }, windowMs]);
      expect([await contentOf(ann, `${store}/below`), await windowOf(ann, `${store}/below`)]).toEqual([
        { k: "below" },
        undefined,
      ]);
    }
  },
);

windowScene(
  "after a power failure at any moment of a copy, all members have all of it or nothing",
  ["writer"],
  async (mesh, ann, ben) => {
    for (const key of ["a", "b"]) await put(ann, key, "1");
    const outcomes = new Set<boolean>();
    for (let count = 0, isDone = false; !isDone; count++) {
      const name = `copy${count}`;
      const copying = ann.client.store.copy({ ...NOTES, ...INTO, name });
      const state = { isOver: false };
      // The power failure may make it fail.
      copying.then(
        () => (state.isOver = true),
        () => undefined,
      );
      for (let sync = 0; sync < count; sync++) await ann.disk.sync();
      isDone = state.isOver;
      ann.losePower();
      await ann.start();
      await mesh.pass(6_000);
      const isThere = (await namesOf(ann)).includes(name);
      outcomes.add(isThere);
      expect(await namesOf(ben)).toEqual(await namesOf(ann));
      if (isThere) expect(await contentOf(ben, name)).toEqual({ a: "1", b: "1" });
    }
    expect(outcomes.size).toBe(2);
  },
);

windowScene("an export during a copy leaves out the unfinished store", [], async (mesh, ann) => {
  await putFile(ann, "photo", PHOTO);
  const state = { isOver: false };
  const copying = ann.client.store.copy({ ...NOTES, ...INTO }).finally(() => (state.isOver = true));
  const files: Promise<Backup>[] = [];
  for (; !state.isOver; await ann.disk.sync()) files.push(exportOf(ann));
  await copying;
  expect(files.length).toBeGreaterThan(3);
  for (const file of files) {
    const guest = mesh.device("guest");
    await wipe(guest);
    expect((await headerOf(await file)).missing).toEqual([]);
    await importInto(guest, await file);
    if ((await namesOf(guest)).includes("data"))
      expect(await contentOf(guest, "data")).toEqual({ photo: "" });
    await guest.stop();
  }
});
