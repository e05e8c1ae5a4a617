import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createChild, createRoot, get, put, share } from "../../../../test/harness/nodes/steps.ts";
import { aroundFlushes } from "../around-flushes.ts";
import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Store } from "@lattice/kernel";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { set, type SetsClient } from "@lattice/set";
import {
  defineJsonStore,
  defineOrderedStore,
  Refusal,
  type JsonStoreDefinition,
  type StoreType,
} from "@lattice/store";
import { describe, expect, it } from "vitest";
import type { Node } from "../../src/index.ts";

const YEAR_MS = 365 * 24 * 3_600_000;

it("a store that was created with a clock a year ahead can be copied with its children, and others can join the copy", async () => {
  await using mesh = new Mesh();
  const { clock } = mesh.device("ann");
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  clock.jump(YEAR_MS);
  const notes = await createRoot(ann);
  const child = await createChild(ann, notes);
  for (const value of ["1", "2"]) for (const store of [notes, child]) await put(store, "k", value);
  clock.jump(-YEAR_MS);
  await put(notes, "k", "3");
  expect(ann.storeWarnings(notes)).toMatchObject([{ advice: [{ kind: "copy-with-right-time" }] }]);

  const { store: copy } = await ann.copyStore(notes, { name: "notes 2" });
  expect(ann.storeWarnings(copy!)).toEqual([]);
  const his = await share(ann, copy!, ben);
  await mesh.until(() => ben.entries().length === 2 && ben.entries().every(({ store }) => store));
  const hisChild = ben.open("child");
  await mesh.until(async () => (await get(hisChild, "k")) === "2" && (await get(his, "k")) === "3");
  const { heads } = (await his.state!.call("inspect", { key: utf8("k") })) as { heads: unknown[] };
  expect(heads.length).toBe(1);
  expect(his.system.name()).toBe("notes 2");
});

it("a copy has the writes of all members, and the same conflicts", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const notes = await createRoot(ann);
  const his = await share(ann, notes, ben);
  await ann.sync(notes);
  mesh.cut(ann, ben);
  await put(notes, "k", "hers");
  await put(his, "k", "his");
  mesh.heal(ann, ben);
  await ann.sync(notes);
  await mesh.until(async () => (await headsOf(notes)).length === 2);
  const { store: copy } = await ann.copyStore(notes, { name: "copy" });
  expect(await headsOf(copy!)).toEqual(await headsOf(notes));

  async function headsOf(store: typeof notes): Promise<(string | undefined)[]> {
    const { heads } = (await store.state!.call("inspect", { key: utf8("k") })) as {
      heads: { value?: Uint8Array }[];
    };
    return heads.map(({ value }) => value && new TextDecoder().decode(value));
  }
});

it("a copy keeps an addition that a later removal had not seen, and is refused to a type that cannot", async () => {
  await using mesh = new Mesh();
  const types = [set, { ...set, type: "test:set", recreate: undefined }];
  const ann = await mesh.node("ann", { types });
  const ben = await mesh.node("ben", { types });
  const sets = (store: Store | undefined) => (store as unknown as Store<SetsClient>).methods;
  await share(ann, await createRoot(ann), ben);
  await ben.close();
  await sets(ann.open("notes")).add({ name: "tags", elements: ["red"] });
  await ann.close();
  const back = await mesh.node("ben", { types });
  await sets(back.open("notes")).clear({ name: "tags" });
  await mesh.node("ann", { types });
  await mesh.until(() => back.open("notes").replica.projection.app.table("additions").count() === 1);
  const { store: copy } = await back.copyStore(back.open("notes"), { name: "copy" });
  expect((await sets(copy).list({ name: "tags" })).elements).toEqual(["red"]);
  await back.createStore({ name: "child", type: "test:set", parent: copy });
  const count = back.entries().length;
  await expect(back.copyStore(copy!, { name: "again" })).rejects.toThrow("must define recreate");
  expect(back.entries()).toHaveLength(count);
});

it("a pruned store whose type lacks recreate is not copied", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann", {
    types: [kvstore, { ...kvstore, type: "test:kv", recreate: undefined }],
  });
  const notes = await createRoot(ann);
  const child = await ann.createStore({ name: "child", type: "test:kv", parent: notes, windowMs: YEAR_MS });
  await put(child.store!, "k", "1");
  await ann.pruning.prune(child.store!, { isErasure: true });
  await expect(ann.copyStore(notes, { name: "copy" })).rejects.toThrow(
    /^a pruned test:kv .* must define recreate$/,
  );
  expect(ann.entries()).toHaveLength(2);
});

it("a copy is not pruned before it is complete", async () => {
  await using mesh = new Mesh();

  const reached = Promise.withResolvers<void>();
  const goOn = Promise.withResolvers<void>();
  const beforeRecreate = (): Promise<void> => {
    reached.resolve();
    return goOn.promise;
  };
  const ann = await mesh.node("ann", { types: [kvstore, { ...kvstore, type: "test:slow", beforeRecreate }] });
  const notes = await createRoot(ann);
  const child = (await ann.createStore({ name: "child", type: "", parent: notes, windowMs: 1_000 })).store!;
  await put(child, "k", "x".repeat(100_000));
  await ann.createStore({ name: "slow", type: "test:slow", parent: child });
  const copying = ann.copyStore(notes, { name: "copy" });
  await reached.promise;
  await mesh.pass(2_000);
  await mesh.until(() => ann.resolve("notes/child").store?.history.snapshot !== undefined);
  goOn.resolve();
  await copying;
  expect((await ann.pruning.settled(ann.open("copy/child"))).history.snapshot).toBeUndefined();
});

function logOf({ log }: Store): Buffer {
  return Buffer.concat(Array.from(log.ids(), (id) => log.get(id)!.intention.body));
}

it("a copy has no deleted or replaced value, unless the type cannot recreate its state, which it then says", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann", {
    types: [kvstore, { ...kvstore, type: "test:old", recreate: undefined }],
  });
  const notes = await createRoot(ann);
  for (const store of [notes, await createChild(ann, notes, "old", { type: "test:old" })]) {
    for (const key of ["gone", "changed"]) await put(store, key, "hunter2");
    await store.state!.call("delete", { key: utf8("gone") });
    await put(store, "changed", "new");
  }
  const { store: copy, warnings } = await ann.copyStore(notes, { name: "copy" });
  expect([logOf(copy!).includes("hunter2"), logOf(copy!).includes("gone")]).toEqual([false, false]);
  expect([await get(copy!, "changed"), await get(ann.open("copy/old"), "changed")]).toEqual(["new", "new"]);
  expect(warnings).toEqual([
    'the copy has the whole history of "notes/old", deleted data included, because the type test:old does not define recreate',
  ]);
});

it("a copy takes archived children, ignores destroyed ones, and names those that are not here", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const notes = await createRoot(ann);
  const his = await share(ann, notes, ben);
  await ben.lifecycle.syncChildren(his, "shelf,burnt");
  for (const name of ["shelf", "burnt", "burnt-elsewhere", "photos"])
    await put(await createChild(ann, notes, name), "k", name);
  await mesh.until(() => ben.entries().length === 3 && ben.entries().every(({ store }) => store));
  await mesh.until(async () => (await get(ben.open("shelf"), "k")) === "shelf");
  await ann.lifecycle.setStatus(ann.resolve("shelf"), "archived");
  for (const name of ["burnt", "burnt-elsewhere"])
    await ann.lifecycle.setStatus(ann.resolve(name), "destroyed");
  await ben.sync(his);

  await expect(ben.copyStore(his, { name: "copy" })).rejects.toThrow(
    'would lack 1 child store that this node does not hold ("notes/photos"): fetch the missing stores, or accept an incomplete copy',
  );
  expect(ben.entries()).toHaveLength(3);
  const { store: copy, warnings } = await ben.copyStore(his, { name: "copy", acceptIncomplete: true });
  expect(warnings).toEqual([
    expect.objectContaining({
      text: 'the copy lacks 1 child store that this node does not hold ("notes/photos")',
      problem: { code: "copy-incomplete", data: {} },
    }),
    '"notes/shelf" is archived, but its copy is not',
  ]);
  expect(copy!.system.children().map(({ alias }) => alias)).toEqual(["shelf"]);
  expect(await get(ben.open("copy/shelf"), "k")).toBe("shelf");
});

it("a copy waits for what the type loads before it recreates", async () => {
  await using mesh = new Mesh();
  let loaded: StoreType | undefined;
  const beforeRecreate = async () => (loaded = await Promise.resolve(kvstore));
  const lazy: StoreType = { ...kvstore, beforeRecreate, recreate: (read) => loaded!.recreate!(read) };
  const ann = await mesh.node("ann", { types: [lazy] });
  const notes = await createRoot(ann);
  await put(notes, "k", "v");
  expect(await get((await ann.copyStore(notes, { name: "copy" })).store!, "k")).toBe("v");
});

it("a copy fails if the type rejects what it has recreated", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann", { types: [{ ...kvstore, recreate: () => [{ writes: [] }] }] });
  await expect(ann.copyStore(await createRoot(ann), { name: "copy" })).rejects.toThrow(
    '1 write of "notes" that its type has rejected',
  );
});

type Votes = JsonStoreDefinition<{ voter?: string }, { voter?: string }, unknown>;

it.each<[string, boolean, Partial<Votes>]>([
  ["without recreate", false, {}],
  ["with a recreate that drops the voters", false, { recreate: (state) => state.entries().map(() => ({})) }],
  [
    "with a recreate that names them",
    true,
    { recreate: (state) => state.entries().map(([voter]) => ({ voter })) },
  ],
  ["by the ids of their writes", true, { apply: (state, _, { id }) => state.set(id, 1) }],
])("a copy of votes in JSON %s is complete: %s", async (_, isComplete, more) => {
  const definition: Votes = {
    type: "test:votes",
    op: { "~standard": { validate: (value) => ({ value: value as object }) } },
    apply: (state, { voter }, { author, role }) => state.set((role !== "writer" && voter) || author, 1),
    read: (state) => state.entries(),
  };
  const types = [defineJsonStore({ ...definition, ...more })];
  await using mesh = new Mesh();
  const ann = await mesh.node("ann", { types });
  const ben = await mesh.node("ben", { types });
  const votes = await createRoot(ann, "votes", { type: "test:votes" });
  await votes.submit({ op: "{}" });
  const his = await share(ann, votes, ben);
  await his.submit({ op: "{}" });
  const outcome = await ben.copyStore(his, { name: "copy" }).then(() => "done", String);
  expect(outcome).toContain(isComplete ? "done" : 'would lack the right value of "votes"');
});

it("a copy of an ordered type leaves out refused writes, which would count as those of its owner", async () => {
  const type = defineOrderedStore({
    type: "test:motto",
    op: { "~standard": { validate: (value) => ({ value }) } },
    apply(state, { motto }: { motto: string }, { role }) {
      if (role === "writer") throw new Refusal("only admins may");
      state.set("motto", motto);
    },
    read: (state) => state.get("motto"),
  });
  await using mesh = new Mesh();
  const ann = await mesh.node("ann", { types: [type] });
  const ben = await mesh.node("ben", { types: [type] });
  const hers = await createRoot(ann, "motto", { type: type.type });
  await hers.submit(type.json.encode({ motto: "hers" }));
  const his = await share(ann, hers, ben);
  await his.submit(type.json.encode({ motto: "his" }));
  const { store: copy } = await ben.copyStore(his, { name: "copy" });
  expect(type.json.contentOf(copy!.state!.tables)).toBe('"hers"');
});

describe("a copy in progress", () => {
  /** A root and a child that takes several steps. `midway` runs after the first op of each attempt to copy the child. */
  async function prepared(
    mesh: Mesh,
    midway: () => void,
  ): Promise<{ ann: Node; notes: Store; types: StoreType[] }> {
    const slow: StoreType = {
      ...kvstore,
      type: "test:slow",
      *recreate(read) {
        let count = 0;
        for (const op of kvstore.recreate!(read)) {
          if (count++ === 1) midway();
          yield op;
        }
      },
    };
    const types = [kvstore, slow];
    const ann = await mesh.node("ann", { types });
    const notes = await createRoot(ann);
    const child = await createChild(ann, notes, "child", { type: slow.type });
    for (const key of ["b", "c", "d", "e", "z"]) await put(child, key, key.repeat(400_000));
    return { ann, notes, types };
  }

  const directoryCount = (mesh: Mesh, name = "ann"): number =>
    readdirSync(join(mesh.directoryOf(name), "stores")).length;

  it("is not visible, and is gone after a crash", async () => {
    await using mesh = new Mesh({ hasRealDisks: true });
    let names: string[] = [];
    const { ann, notes, types } = await prepared(mesh, () => {
      names = ann.entries().map((entry) => ann.storeName(entry));
      cpSync(mesh.directoryOf("ann"), mesh.directoryOf("crashed"), { recursive: true });
    });
    await ann.copyStore(notes, { name: "copy" });
    await ann.close();
    expect([names, directoryCount(mesh, "crashed")]).toEqual([["notes", "child"], 4]);
    const crashed = await mesh.node("ann", { types, directory: mesh.directoryOf("crashed") });
    expect([crashed.entries().length, directoryCount(mesh, "crashed")]).toEqual([2, 2]);
    await crashed.close();
    expect(await get((await mesh.node("ann", { types })).open("copy/child"), "z")).toHaveLength(400_000);
  });

  it.each(["cancelled", "failed"])("leaves nothing when it has %s", async (how) => {
    await using mesh = new Mesh({ hasRealDisks: true });
    const stop = new AbortController();
    const { ann, notes } = await prepared(mesh, () => {
      if (how === "failed") throw new Error(how);
      stop.abort(new Error(how));
    });
    await expect(ann.copyStore(notes, { name: "copy", signal: stop.signal })).rejects.toThrow(how);
    expect([ann.entries().length, directoryCount(mesh)]).toEqual([2, 2]);
  });

  it("does not lose a value that moves to a key that it has passed", async () => {
    await using mesh = new Mesh({ hasRealDisks: true });
    let moving: Promise<unknown> | undefined;
    const writes = [
      { key: utf8("z"), delete: true },
      { key: utf8("a"), value: utf8("moved") },
    ];
    const { ann, notes } = await prepared(mesh, () => {
      const { methods } = ann.open("child") as unknown as Store<KvStoreClient>;
      moving ??= Promise.resolve().then(() => methods.batch({ writes }));
    });
    await ann.copyStore(notes, { name: "copy" });
    const copy = ann.open("copy/child");
    expect([await get(copy, "a"), await get(copy, "z"), directoryCount(mesh)]).toEqual([
      "moved",
      undefined,
      4,
    ]);
  });
});

it("a new root store has its name or does not exist, whenever the node crashes", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const crashes: string[] = [];
  let isCreating = false;
  const crash = (): void => {
    if (!isCreating) return;
    crashes.push(`crash-${crashes.length}`);
    cpSync(mesh.directoryOf("ann"), mesh.directoryOf(crashes.at(-1)!), { recursive: true });
  };
  const ann = await mesh.node("ann", { wrap: aroundFlushes((flush) => flush().then(crash)) });
  await createRoot(ann, "first");
  isCreating = true;
  await createRoot(ann, "second");
  isCreating = false;
  await ann.close();
  const outcomes = new Set<string>();
  for (const name of crashes) {
    await using node = await mesh.node("ann", { directory: mesh.directoryOf(name) });
    const names = node.entries().map((entry) => node.storeName(entry));
    expect(readdirSync(join(mesh.directoryOf(name), "stores"))).toHaveLength(names.length);
    outcomes.add(names.sort().join());
  }
  expect([...outcomes]).toEqual(["first", "first,second"]);
});
