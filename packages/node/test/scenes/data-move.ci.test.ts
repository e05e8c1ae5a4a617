/** Data in a team's root moves into its data child. Between whole nodes, in simulated time. */
import { counter, type CountersClient } from "@lattice/counter";
import type { Store } from "@lattice/kernel";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { logstore, type LogStoreClient } from "@lattice/logstore";
import { fromHex, toHex, utf8 } from "@lattice/model";
import { importLateCode } from "@lattice/model/internal/waiting";
import { weaver } from "@lattice/proto";
import { rows, type RowsClient } from "@lattice/rows";
import type { Methods, StoreType } from "@lattice/store";
import { beforeAll, describe, expect, it } from "vitest";
import * as Y from "yjs";
import { expectFile, pruneAll, SMALL_LIMITS, TEAM, warningsOf, WINDOW_MS, type Cast } from "./scene.ts";
import { join } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device, Settings } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { moveNoteIn } from "../../src/features/history/copy/move-notes.ts";

const SYNC_MS = 20_000;
const text = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

beforeAll(importLateCode);

interface TeamOptions {
  readonly type?: StoreType;
  readonly isEncrypted?: boolean;
}

/** The block `restored` stops only automatic writes. */
const MOVES_NOTHING: Settings = {
  extraFeatures: () => ({
    attach({ parent, gate }) {
      if (parent !== undefined) gate.set("restored", () => ({ kind: "restored" }));
    },
  }),
};

/** Ann owns the team, Ben is an admin, and Cara a writer. Dan stands for a writer with release 0.6, who moves nothing. */
function scene(
  title: string,
  play: (mesh: Mesh, ...cast: Cast) => Promise<void>,
  { type = kvstore, isEncrypted = false }: TeamOptions = {},
): void {
  it(title, async () => {
    await using mesh = new Mesh({ ...SMALL_LIMITS, types: [...new Set([kvstore, type])] });
    const cast = ["ann", "ben", "cara", "dan"].map((name) => mesh.device(name)) as Cast;
    for (const device of cast)
      await (await device.start(device.name === "dan" ? MOVES_NOTHING : {})).setName(device.name);
    const [ann, ...others] = cast;
    const parent = (
      await ann.node.createStore({ name: "team", type: type.type, parent: undefined, isEncrypted })
    ).store;
    for (const [at, role] of ["admin", "writer", "writer"].entries())
      await join(others[at]!, (await ann.client.store.invite({ ...TEAM, role })).token);
    const name = type === rows ? "app-tables" : "team-data";
    await ann.node.createStore({ name, type: type.type, parent, windowMs: WINDOW_MS });
    await mesh.pass(5_000);
    await play(mesh, ...cast);
    expect(mesh.warnings.filter((each) => each.includes("of a root"))).toEqual([]);
  });
}

/** Lets a device write into the root, as release 0.6 does. */
function inRoot<Client = KvStoreClient>({ node }: Device): Methods<Client> {
  const root = node.open("team");
  root.gate.set("has-data-child", undefined);
  return root.methods as Methods<Client>;
}

function childOf({ node }: Device, team = "team"): Store {
  return node.dataChildOf(node.resolve(team))!.store!;
}

function inChild<Client = KvStoreClient>(device: Device): Methods<Client> {
  return childOf(device).methods as Methods<Client>;
}

async function set(keys: Methods<KvStoreClient>, values: Record<string, string | undefined>): Promise<void> {
  for (const [key, value] of Object.entries(values))
    await (value === undefined
      ? keys.delete({ key: utf8(key) })
      : keys.put({ key: utf8(key), value: utf8(value) }));
}

/** What a first call would read. A conflict adds "!" to its value. */
async function keysAt(device: Device, team = "team"): Promise<Record<string, string>> {
  await device.node.firstSync(childOf(device, team));
  const { entries } = await (childOf(device, team).methods as Methods<KvStoreClient>).list({});
  return Object.fromEntries(
    entries.map(({ key, value, conflicted }) => [text(key), text(value) + (conflicted ? "!" : "")]),
  );
}

function writeCountOf(device: Device): number {
  return childOf(device).history.local.summary().count;
}

describe("keys in a root", () => {
  scene("move with conflicts, follow later writes, and move only once", async (mesh, ann, ben, cara, dan) => {
    await set(inChild(ann), { rent: "900", same: "1", own: "1" });
    await set(inRoot(dan), { rent: "950", same: "1", own: "2", later: "1", gone: "1", edited: "1" });
    await set(inRoot(dan), { own: undefined });
    await mesh.pass(SYNC_MS);
    await set(inChild(cara), { edited: "child" });
    await mesh.pass(SYNC_MS);
    await set(inRoot(dan), { later: "2", gone: undefined, edited: "root", same: undefined });
    await mesh.pass(SYNC_MS);
    const expected = { rent: "950!", same: "1", own: "1", later: "2", edited: "root!" };
    for (const device of [ann, ben, cara]) expect(await keysAt(device)).toEqual(expected);

    const count = writeCountOf(ann);
    await Promise.all([ann.start(), ben.start()]);
    await mesh.pass(SYNC_MS);
    expect([await keysAt(ann), writeCountOf(ann)]).toEqual([expected, count]);
  });

  scene(
    "move at a writer's first read without an admin, also those of others",
    async (mesh, ann, ben, cara, dan) => {
      await Promise.all([ann.stop(), ben.stop()]);
      childOf(cara).gate.set("leaving", () => ({ kind: "leaving" }));
      await set(inRoot(cara), { caras: "1", shared: "cara" });
      await mesh.pass(SYNC_MS);
      await set(inRoot(dan), { shared: "dan", changed: "1", deleted: "1" });
      await mesh.pass(SYNC_MS);
      expect(await keysAt(cara)).toEqual({});
      await cara.start();
      expect(await keysAt(cara)).toEqual({ caras: "1", shared: "dan", changed: "1", deleted: "1" });
      expect(warningsOf(cara)).toEqual([]);

      // The admin gets the writes of the root first, and moves them once more.
      await set(inChild(cara), { changed: "2", deleted: undefined });
      mesh.cut(cara, ann, dan);
      await ann.start();
      await mesh.pass(SYNC_MS);
      mesh.heal(cara, ann, dan);
      await mesh.pass(3 * SYNC_MS);
      for (const device of [ann, cara])
        expect(await keysAt(device)).toEqual({ caras: "1", shared: "dan", changed: "2" });
    },
  );

  scene(
    "stay changed and deleted, also if another admin returns with copies after a checkpoint",
    async (mesh, ann, ben, cara, dan) => {
      await cara.stop();
      await ann.stop();
      await set(inRoot(dan), { kept: "1", changed: "1", deleted: "1", replaced: "1" });
      await mesh.pass(SYNC_MS);
      expect(await keysAt(ben)).toMatchObject({ deleted: "1" });
      await ben.stop();
      await ann.start();
      await set(inRoot(dan), { replaced: "2" });
      await mesh.pass(SYNC_MS);
      await set(inChild(ann), { changed: "2", deleted: undefined });
      await pruneAll(mesh, ann, "team/team-data");
      await ann.start();
      const expected = { kept: "1", changed: "2", replaced: "2" };
      expect(await keysAt(ann)).toEqual(expected);

      await ben.start();
      await mesh.pass(3 * SYNC_MS);
      for (const device of [ann, ben]) expect(await keysAt(device)).toEqual(expected);
      await set(inRoot(dan), { kept: undefined, replaced: "3" });
      await mesh.pass(SYNC_MS);
      expect(await keysAt(ben)).toEqual({ changed: "2", replaced: "3" });
    },
  );

  scene("are taken back if a removal cuts them", async (mesh, ann, ben, _cara, dan) => {
    await set(inRoot(dan), { kept: "1", spoiled: "1", deleted: "1" });
    await mesh.pass(SYNC_MS);
    const sinceMs = BigInt(mesh.clock.now());
    await set(inRoot(dan), { spoiled: "2", deleted: undefined, added: "1" });
    await mesh.pass(SYNC_MS);
    mesh.cut(dan, ann, ben, _cara);
    await set(inRoot(dan), { unseen: "1" });
    await ann.client.store.revoke({ ...TEAM, member: "dan", sinceMs, force: true });
    mesh.heal(dan, ann, ben, _cara);
    await mesh.pass(2 * SYNC_MS);
    for (const device of [ann, ben])
      expect(await keysAt(device)).toEqual({ kept: "1", spoiled: "1", deleted: "1" });
  });

  scene("move completely or not at all if the power fails", async (mesh, ann, ben, cara, dan) => {
    await Promise.all([ben.stop(), cara.stop()]);
    for (let turn = 0; turn < 6; turn++) {
      const root = inRoot(ann);
      await root.put({ key: utf8("k"), value: utf8(`${turn}`) });
      await mesh.pass(turn);
      ann.losePower({ keepsFlushesWhole: true });
      await ann.start();
      expect(await keysAt(ann)).toEqual({ k: `${turn}` });
    }
    await dan.stop();
  });

  scene(
    "bring their files, which two admins encrypt differently",
    async (mesh, ann, ben, cara, dan) => {
      await cara.stop();
      mesh.cut(ann, ben);
      const content = utf8("a photo");
      inRoot(dan);
      const files = await dan.node.filesToWrite(dan.node.open("team"));
      const file = await files.addFile(BigInt(content.length), [await files.addChunk(content)]);
      await inRoot(dan).put({ key: utf8("photo"), file });
      await mesh.pass(2 * SYNC_MS);
      await dan.stop();
      mesh.heal(ann, ben);
      await mesh.pass(3 * SYNC_MS);
      for (const device of [ann, ben]) {
        expect(await keysAt(device)).toEqual({ photo: "" });
        const moved = (await inChild(device).get({ key: utf8("photo") })).file!;
        await expectFile(device, moved, content, "team/team-data");
      }
    },
    { isEncrypted: true },
  );

  scene("make an erasure fail, because the root keeps them", async (mesh, ann, _ben, _cara, dan) => {
    await set(inRoot(dan), { kept: "1", secret: "1" });
    await mesh.pass(SYNC_MS);
    const erasing = ann.client.store.erase({ ...TEAM, key: utf8("secret") });
    await expect(erasing).rejects.toThrow("the past is erased, except for the data that Lattice 0.6");
    expect(await keysAt(ann)).toEqual({ kept: "1" });
  });

  scene("do not come back in a copy of the team", async (mesh, ann, _ben, _cara, dan) => {
    await set(inRoot(dan), { kept: "1", deleted: "1" });
    await mesh.pass(SYNC_MS);
    await set(inChild(ann), { deleted: undefined });
    await pruneAll(mesh, ann, "team/team-data");
    await ann.node.copyStore(ann.node.open("team"), { name: "copy" });
    expect(await keysAt(ann, "copy")).toEqual({ kept: "1" });
  });

  scene("do not come back in a copy while others wait for their move", async (mesh, ann, ben, cara, dan) => {
    await set(inRoot(dan), { changed: "1", deleted: "1" });
    await mesh.pass(SYNC_MS);
    await set(inChild(ann), { changed: "2", deleted: undefined });
    await mesh.pass(SYNC_MS);
    await Promise.all([ann.stop(), ben.stop(), cara.stop()]);
    await set(inRoot(dan), { unmoved: "1" });
    const root = dan.node.open("team");
    await expect(dan.node.copyStore(root, { name: "refused" })).rejects.toThrow("Lattice 0.6 has written");
    await dan.node.copyStore(root, { name: "incomplete", acceptIncomplete: true });
    await dan.start();
    expect(await keysAt(dan, "incomplete")).toEqual({ changed: "2" });

    await ann.start();
    await mesh.pass(SYNC_MS);
    await dan.node.copyStore(dan.node.open("team"), { name: "copy" });
    expect(await keysAt(dan, "copy")).toEqual({ changed: "2", unmoved: "1" });
  });
});

describe("rows in a root", () => {
  const table = "cards";
  const insert = (
    on: Methods<RowsClient>,
    id: string,
    fields: object,
    into = table,
  ): Promise<{ id: string }> => on.insert({ table: into, id, fields: JSON.stringify(fields), new: true });
  const update = (on: Methods<RowsClient>, id: string, fields: object): Promise<unknown> =>
    on.update({ table, id, fields: JSON.stringify(fields), new: true });

  /** By id. Fields in conflict are listed under "!". */
  async function rowsAt(device: Device): Promise<Record<string, object>> {
    const listed = (await inChild<RowsClient>(device).list({ table })).rows;
    return Object.fromEntries(
      listed.map(({ id, fields, conflicts }) => [
        id,
        {
          ...(JSON.parse(fields) as object),
          ...(conflicts.length > 0 && { "!": conflicts.map(({ field }) => field) }),
        },
      ]),
    );
  }

  scene(
    "move field by field, and stay changed and deleted when two admins meet",
    async (mesh, ann, ben, cara, dan) => {
      await cara.stop();
      await insert(inChild(ann), "both", { title: "child", own: 1 });
      await mesh.pass(SYNC_MS);
      await ann.stop();
      for (const id of ["both", "changed", "deleted", "later"])
        await insert(inRoot(dan), id, { title: "root", tags: ["x"], $kinds: { tags: "set" } });
      await mesh.pass(SYNC_MS);
      await ben.stop();
      await ann.start();
      await mesh.pass(SYNC_MS);
      await update(inChild(ann), "changed", { title: "child", tags: ["y"] });
      await inChild<RowsClient>(ann).delete({ table, id: "deleted" });
      await pruneAll(mesh, ann, "team/app-tables");
      await ben.start();
      await mesh.pass(3 * SYNC_MS);
      const both = { title: "root", own: 1, tags: ["x"], "!": ["title"] };
      const changed = { title: "child", tags: ["y"] };
      expect(await rowsAt(ben)).toEqual({ both, changed, later: { title: "root", tags: ["x"] } });

      await update(inRoot(dan), "later", { title: "again", tags: [] });
      await mesh.pass(SYNC_MS);
      expect(await rowsAt(ann)).toEqual({ both, changed, later: { title: "again" } });
      await inRoot<RowsClient>(dan).delete({ table, id: "later" });
      await mesh.pass(SYNC_MS);
      for (const device of [ann, ben]) expect(await rowsAt(device)).toEqual({ both, changed });
    },
    { type: rows },
  );

  scene(
    "move at a writer's first read without an admin, but only its own",
    async (mesh, ann, ben, cara, dan) => {
      await Promise.all([ann.stop(), ben.stop()]);
      await insert(inRoot(dan), "dans", {});
      await mesh.pass(SYNC_MS);
      childOf(cara).gate.set("leaving", () => ({ kind: "leaving" }));
      await insert(inRoot(cara), "caras", {});
      await expect(rowsAt(cara)).rejects.toThrow("there is no table");
      await cara.start();
      await cara.node.firstSync(childOf(cara));
      expect(await rowsAt(cara)).toEqual({ caras: {} });
      const warnings = () => [...cara.node.storeWarnings(childOf(cara)), ...warningsOf(cara)];
      const unmoved = expect.stringContaining("does not show yet");
      expect(warnings()).toEqual([unmoved, unmoved]);
      await ann.start();
      await mesh.pass(SYNC_MS);
      expect(await rowsAt(cara)).toEqual({ caras: {}, dans: {} });
      expect(warnings()).toEqual([]);
    },
    { type: rows },
  );

  scene(
    "keep their authors and times, and a write against a rule does not move",
    async (mesh, ann, ben, cara, dan) => {
      await Promise.all([ann.stop(), ben.stop()]);
      await insert(inRoot(cara), "caras", {});
      const post = await insert(inRoot(dan), "", { title: "mine" }, "posts@author");
      const forged = { table: "posts\x1fauthor", id: post.id, supersedes: [], texts: [], isDeleted: false };
      const cells = [{ field: "title", element: "", value: '"forged"', supersedes: [] }];
      await cara.node.open("team").submit({ hasRules: true, rows: [{ ...forged, cells }] });
      await mesh.pass(SYNC_MS);
      await ann.start();
      await mesh.pass(SYNC_MS);

      const facts = async (on: Methods<RowsClient>): Promise<unknown[]> => {
        const [card] = (await on.list({ table })).rows;
        const where = JSON.stringify({ $author: post.id.slice(0, 32) });
        const posts = (await on.list({ table: "posts@author", where })).rows;
        return [toHex(card!.author), card!.createdMs, posts.map(({ fields }) => fields)];
      };
      const { createdMs } = (await inRoot<RowsClient>(ann).list({ table })).rows[0]!;
      expect(await facts(inChild(ann))).toEqual([toHex(cara.self), createdMs, ['{"title":"mine"}']]);
    },
    { type: rows },
  );

  scene(
    "add their rich texts to those of the child",
    async (mesh, ann, _ben, _cara, dan) => {
      const place = { table, id: "a", field: "body" };
      for (const [on, word] of [
        [inChild<RowsClient>(ann), "child"],
        [inRoot<RowsClient>(dan), "root"],
      ] as const) {
        const doc = new Y.Doc();
        doc.getText().insert(0, word);
        await insert(on, "a", {});
        await on.pushText({ ...place, update: Y.encodeStateAsUpdate(doc) });
      }
      await mesh.pass(SYNC_MS);
      const doc = new Y.Doc();
      for await (const event of inChild<RowsClient>(ann).followText(place)) {
        Y.applyUpdate(doc, event.update);
        break;
      }
      expect(doc.getText().toJSON()).toMatch(/^(childroot|rootchild)$/);
    },
    { type: rows },
  );
});

describe("other data in a root", () => {
  scene(
    "enters a log once, although two admins are apart",
    async (mesh, ann, ben, cara, dan) => {
      await cara.stop();
      mesh.cut(ann, ben);
      for (const entry of ["a", "a", "b"]) await inRoot<LogStoreClient>(dan).append({ content: utf8(entry) });
      await mesh.pass(SYNC_MS);
      mesh.heal(ann, ben);
      await pruneAll(mesh, ann, "team/team-data");
      await inRoot<LogStoreClient>(dan).append({ content: utf8("c") });
      await Promise.all([ann.start(), ben.start()]);
      await mesh.pass(2 * SYNC_MS);
      const { entries } = await inChild<LogStoreClient>(ben).read({});
      expect(entries.map(({ content }) => text(content))).toEqual(["a", "a", "b", "c"]);
    },
    { type: logstore },
  );

  scene(
    "stays there with a warning if its type cannot repeat a write, and a copy shows it",
    async (mesh, ann, _ben, _cara, dan) => {
      await inRoot<CountersClient>(dan).add({ name: "n", amount: 3n });
      await mesh.pass(SYNC_MS);
      expect(warningsOf(ann).join()).toContain("its root store has data that the team does not show");
      await ann.client.store.copy({ ...TEAM, name: "old", parent: "team" });
      const copied = ann.node.open("team/old").methods as Methods<CountersClient>;
      expect(await copied.get({ name: "n" })).toEqual({ value: 3n });
    },
    { type: counter },
  );
});

describe("data of a type whose next version ignores all writes", () => {
  const closing: StoreType = {
    ...logstore,
    type: "test:closing",
    schema: logstore.schema + 1,
    firstSchema: logstore.schema,
    schemaOf: (_, storeSchema = logstore.schema) => storeSchema,
    apply: (tx, op) => (op.schema === logstore.schema ? logstore.apply(tx, op) : []),
  };

  scene(
    "moves in the version in which it was written",
    async (mesh, ann, ben, _cara, dan) => {
      await childOf(ann).raise({ schema: closing.schema });
      await inRoot<LogStoreClient>(dan).append({ content: utf8("a") });
      await mesh.pass(SYNC_MS);
      const { entries } = await inChild<LogStoreClient>(ben).read({});
      expect(entries.map(({ content }) => text(content))).toEqual(["a"]);
    },
    { type: closing },
  );
});

it("reads a note in its released format", () => {
  const stored = fromHex("0801a201180a010112070a0102100318041a0a0a010510061806220107")!;
  expect(moveNoteIn(weaver.SystemOp.fromBinary(stored))).toEqual({
    firstCopy: Uint8Array.of(1),
    moved: [{ author: Uint8Array.of(2), firstSeq: 3n, lastSeq: 4n, forkedId: new Uint8Array() }],
    takenBack: [{ author: Uint8Array.of(5), firstSeq: 6n, lastSeq: 6n, forkedId: Uint8Array.of(7) }],
  });
});
