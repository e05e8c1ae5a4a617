import type { Store } from "@lattice/kernel";
import { utf8 } from "@lattice/model";
import { set, type SetsClient } from "@lattice/set";
import { FakeClock } from "@lattice/testkit";
import { expect, it } from "vitest";
import { createRoot, eventually, get, join2, Mesh, put, until } from "./mesh.ts";

const YEAR_MS = 365 * 24 * 3_600_000;

it("a store that was created with a clock a year ahead can be copied with its children, and others can join the copy", async () => {
  const clock = new FakeClock();
  await using mesh = new Mesh();
  const [ann, ben] = [await mesh.node("ann", { clock }), await mesh.node("ben", { clock: new FakeClock() })];
  clock.jump(YEAR_MS);
  const notes = await createRoot(ann);
  const child = (await ann.createStore({ name: "child", type: "", parent: notes })).store!;
  for (const value of ["1", "2"]) for (const store of [notes, child]) await put(store, "k", value);
  clock.jump(-YEAR_MS);
  await put(notes, "k", "3");
  expect(ann.storeWarnings(notes)).toEqual([expect.stringContaining("store copy makes a new store")]);

  const { store: copy } = await ann.copyStore(notes, { name: "notes 2" });
  expect(ann.storeWarnings(copy!)).toEqual([]);
  const his = await join2(ann, copy!, ben);
  await eventually(() => ben.entries().length === 2 && ben.entries().every(({ store }) => store));
  const hisChild = ben.open("child");
  await until(
    [his, hisChild],
    async () => (await get(hisChild, "k")) === "2" && (await get(his, "k")) === "3",
  );
  const { heads } = (await his.call("inspect", { key: utf8("k") })) as { heads: unknown[] };
  expect(heads.length).toBe(1);
  expect(his.system.name()).toBe("notes 2");
});

it("a copy has the writes of all members, and the same conflicts", async () => {
  await using mesh = new Mesh();
  const [ann, ben] = [await mesh.node("ann"), await mesh.node("ben")];
  const notes = await createRoot(ann);
  const his = await join2(ann, notes, ben);
  await ann.sync(notes);
  mesh.network.cut(ann.self, ben.self);
  await put(notes, "k", "hers");
  await put(his, "k", "his");
  mesh.network.heal(ann.self, ben.self);
  await ann.sync(notes);
  await until([notes], async () => (await headsOf(notes)).length === 2);
  const { store: copy } = await ann.copyStore(notes, { name: "copy" });
  expect(await headsOf(copy!)).toEqual(await headsOf(notes));

  async function headsOf(store: typeof notes): Promise<(string | undefined)[]> {
    const { heads } = (await store.call("inspect", { key: utf8("k") })) as {
      heads: { value?: Uint8Array }[];
    };
    return heads.map(({ value }) => value && new TextDecoder().decode(value));
  }
});

it("a copy keeps an addition that a later removal had not seen, and is refused to a type that cannot", async () => {
  await using mesh = new Mesh();
  const types = [set, { ...set, type: "test:set", recreate: undefined }];
  const [ann, ben] = [await mesh.node("ann", { types }), await mesh.node("ben", { types })];
  const sets = (store: Store | undefined) => (store as unknown as Store<SetsClient>).methods;
  await join2(ann, await createRoot(ann), ben);
  await ben.close();
  await sets(ann.open("notes")).add({ name: "tags", elements: ["red"] });
  await ann.close();
  const back = await mesh.node("ben", { types });
  await sets(back.open("notes")).clear({ name: "tags" });
  await mesh.node("ann", { types });
  await eventually(() => back.open("notes").replica.projection.app.table("additions").count() === 1);
  const { store: copy } = await back.copyStore(back.open("notes"), { name: "copy" });
  expect((await sets(copy).list({ name: "tags" })).elements).toEqual(["red"]);
  await back.createStore({ name: "child", type: "test:set", parent: copy });
  const count = back.entries().length;
  await expect(back.copyStore(copy!, { name: "again" })).rejects.toThrow("must define recreate");
  expect(back.entries()).toHaveLength(count);
});
