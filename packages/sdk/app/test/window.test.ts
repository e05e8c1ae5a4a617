import { memoryDevices } from "@lattice/handle/memory";
import { rows } from "@lattice/rows";
import { describe, expect, it, onTestFinished } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { defineApp } from "../src/index.ts";
import { inMemory } from "../src/memory.ts";
import { titles, tracker, valueWhen, watched } from "./tracker.ts";

const pruned = defineApp({ ...tracker.schema, window: "30d" });

async function annAndBen() {
  const team = await inMemory(pruned, "ann", "ben");
  onTestFinished(team.close);
  const [ann, ben] = team.members;
  return { ...team, ann, ben };
}

describe("an app with a window", () => {
  it("goes on through an erasure: queries, offline writes, undo, files, presence and status", async () => {
    const { ann, ben, part, join, settled } = await annAndBen();
    const errors: unknown[] = [];
    for (const team of [ann, ben]) team.onError((error) => errors.push(error));
    const image = await ann.upload(new Blob(["picture".repeat(100_000)]));
    const kept = await ann.tables.issues.insert({ title: "kept", image });
    const secret = await ann.tables.issues.insert({ title: "secret" });
    await settled();
    await ben.tables.issues.update(kept, { status: "doing" });
    ben.setPresence({ viewing: kept });
    const issues = await watched(ben.tables.issues.query());
    const present = await watched(ann.presence);
    await settled();

    part(ben);
    await ben.tables.issues.insert({ title: "late" });
    await ann.tables.issues.delete(secret);
    await ann.tablesStore.erase({ force: true });
    await join();

    expect(titles(issues.now())).toEqual(["kept", "late"]);
    expect([...issues.seen, ...present.seen].filter(({ error }) => error !== undefined)).toEqual([]);
    expect(titles(await ann.tables.issues.list())).toEqual(["kept", "late"]);
    expect((await issues.now()[0]!.image!.blob()).size).toBe(700_000);
    await valueWhen(ann.presence, ([first]) => first?.state.viewing === kept);
    expect([await ben.undo(), await ben.undo()]).toEqual([true, true]);
    await ben.confirmed();
    await settled();
    expect(await ann.tables.issues.list()).toMatchObject([{ title: "kept", status: "todo" }]);
    expect(await valueWhen(ben.status, ({ isSaved }) => isSaved)).toMatchObject({ warnings: [] });
    expect(errors).toEqual([]);
  });

  it("keeps an open text in step through erasures", async () => {
    const { ann, ben, settled } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a" });
    await settled();
    const texts = await Promise.all(
      [ann, ben].map(async ({ tables }) => await (await tables.issues.get(id))!.description.open()),
    );
    for (const [at, { doc }] of [...texts, ...texts].entries()) {
      doc.getText("text").insert(at, String(at));
      await Promise.all([ann.tablesStore.erase(), settled()]);
      await until(() =>
        expect(texts.map((text) => text.doc.getText("text").length)).toEqual([at + 1, at + 1]),
      );
    }
    expect(texts.map(({ doc }) => doc.getText("text").toJSON())).toEqual(["0123", "0123"]);
  });

  it("shares its tables with versions that have another window, or none", async () => {
    const longer = defineApp({ ...tracker.schema, window: "1y" });
    await using team = await inMemory(
      pruned,
      "ann",
      { name: "ben", app: tracker },
      { name: "cid", app: longer, role: "admin" },
    );
    const [ann] = team.members;
    expect([await ann.store.children(), ann.tablesStore.name]).toEqual([[], "app-tables"]);
    for (const { id, tablesStore } of team.members)
      expect([id, tablesStore.id]).toEqual([ann.store.id, ann.tablesStore.id]);
  });

  it("leaves the tables of an existing team in its root", async () => {
    await using network = memoryDevices(["ann"], { types: [rows] });
    const [device] = network.devices;
    const before = await tracker.create("team", { device });
    await before.tables.issues.insert({ title: "old" });
    await before.close();
    const team = (await pruned.resume({ device }))!;
    expect(titles(await team.tables.issues.list())).toEqual(["old"]);
    expect(await team.store.children()).toEqual([]);
    await expect(team.tablesStore.erase()).rejects.toThrow("it has no window");
  });

  it("needs an admin for its first start, and a valid window", async () => {
    await using network = memoryDevices(["node", "ben"], { types: [rows] });
    const [node, device] = network.devices;
    const root = await node!.create("team", { type: rows });
    await (await device!.join(await root.invite(), { type: rows })).close();
    network.part("ben");
    await expect(pruned.resume({ device })).rejects.toThrow("an admin must open the app first");
    expect(() => defineApp({ tables: {}, window: "a month" })).toThrow('such as "90s"');
  });
});
