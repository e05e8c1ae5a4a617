import { describe, expect, it, onTestFinished, vi } from "vitest";
import { alone, annAndBen, titles, watched } from "./tracker.ts";

describe("edits made while apart", () => {
  it("merge by field, and an addition to a set wins", async () => {
    const { ann, ben, settled, part, join } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a", labels: ["bug", "old"] });
    await settled();
    part(ben);
    await (await ann.tables.issues.get(id))!.$set({ title: "b", labels: ["new"] });
    await ben.tables.issues.update(id, { status: "done", labels: { add: ["bug"] } });
    await join();
    const issue = (await ann.tables.issues.get(id))!;
    expect(issue).toEqual({ id, title: "b", status: "done", labels: ["bug", "new"] });
    expect([issue.$author.name, issue.$authors.title?.by.isMe, issue.$authors.status?.by.name]).toEqual([
      "ann",
      true,
      "ben",
    ]);
    expect(issue.$conflicts).toEqual({});
  });

  it("of one field stay as a conflict until somebody keeps a value", async () => {
    const { ann, ben, settled, part, join } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a" });
    await settled();
    part(ben);
    await ann.tables.issues.update(id, { title: "Ann's" });
    await ben.tables.issues.update(id, { title: "Ben's" });
    await join();
    const issue = await watched(ben.tables.issues.row(id));
    const versions = issue.now()!.$conflicts.title!;
    expect(versions.map(({ by, value }) => `${by.name}: ${value}`).sort()).toEqual([
      "ann: Ann's",
      "ben: Ben's",
    ]);
    expect(versions[0]!.value).toBe(issue.now()!.title);
    void versions[0]!.keep();
    expect(issue.now()!.$conflicts).toEqual({});
    await settled();
    const kept = (await ann.tables.issues.get(id))!;
    expect([kept.title, kept.$conflicts]).toEqual([versions[0]!.value, {}]);

    // The choice is a step of its own, so the undo does not reach Ben's edit.
    await ben.undo();
    expect(issue.now()!.title).toBe(kept.title);
    expect(ben.history.getSnapshot().value).toMatchObject({ hadNoEffect: true, canUndo: true });
  });

  it("keep the whole row beside a delete", async () => {
    const { ann, ben, settled, part, join } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a", labels: ["bug"] });
    await settled();
    part(ben);
    await ben.tables.issues.update(id, { rank: 1 });
    await ann.tables.issues.delete(id);
    await join();
    expect(await ann.tables.issues.get(id)).toEqual({
      id,
      title: "a",
      status: "todo",
      rank: 1,
      labels: ["bug"],
    });
  });

  it("do not replace a value that the edited row had not shown", async () => {
    const { ann, ben, settled } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a" });
    await settled();
    const old = (await ann.tables.issues.get(id))!;
    await ben.tables.issues.update(id, { title: "Ben's" });
    await settled();
    await old.$set({ title: "Ann's" });
    expect((await ann.tables.issues.get(id))!.$conflicts.title?.map(({ value }) => value)).toEqual([
      "Ann's",
      "Ben's",
    ]);
  });
});

describe("typing", () => {
  it("shows each letter at once, and makes at most 20 writes of 100 letters 150 ms apart", async () => {
    const { ann, issues } = await alone();
    const id = await issues.insert({ title: ">" });
    const issue = await watched(issues.row(id));
    const write = vi.spyOn(ann.store.client, "write");
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldClearNativeTimers: true });
    onTestFinished(() => void vi.useRealTimers());
    for (let count = 1; count <= 100; count++) {
      void issue.now()!.$set({ title: `${issue.now()!.title}x` });
      expect(issue.now()!.title).toHaveLength(count + 1);
      await vi.advanceTimersByTimeAsync(150);
    }
    vi.useRealTimers();
    await ann.flush();
    expect(write.mock.calls.length).toBeLessThanOrEqual(20);
    expect(write.mock.calls.length).toBeGreaterThan(10);
    const lengths = issue.seen.map(({ value }) => value!.title.length);
    expect(lengths).toEqual(lengths.toSorted((a, b) => a - b));
    expect(await issues.get(id)).toMatchObject({ title: `>${"x".repeat(100)}`, $conflicts: {} });
    await ann.undo();
    expect(issue.now()!.title).toBe(">");
  });

  it("is written before any other write, and before the team closes", async () => {
    const { ann, ben, settled } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a" });
    const issue = await watched(ann.tables.issues.row(id));
    for (const title of ["ab", "abc"]) void issue.now()!.$set({ title });
    await ann.tables.issues.update(id, { title: "later" });
    await settled();
    expect(titles(await ben.tables.issues.list())).toEqual(["later"]);
    const written = ["x", "xy"].map((title) => issue.now()!.$set({ title }));
    await ann.close();
    await expect(Promise.all(written)).resolves.toHaveLength(2);
  });
});

describe("undo", () => {
  it("takes back inserts, updates, deletes and transactions, and redo repeats them", async () => {
    const { ann, issues, comments } = await alone();
    const state = async () => JSON.stringify([await issues.list(), await comments.list()]);
    const states = [await state()];
    const id = await issues.insert({ title: "a", labels: ["x"] });
    for (const write of [
      () => issues.update(id, { title: "b", rank: 1, labels: { add: ["y"], remove: ["x"] } }),
      () =>
        ann.transaction(() => [
          comments.insert({ issue: id, text: "c" }),
          issues.update(id, { rank: undefined }),
        ]),
      () => issues.delete(id),
    ]) {
      states.push(await state());
      await write();
    }
    const last = await state();
    for (const before of states.toReversed()) {
      expect(await ann.undo()).toBe(true);
      expect(await state()).toBe(before);
    }
    expect(await ann.undo()).toBe(false);
    expect(ann.history.getSnapshot().value).toEqual({
      canUndo: false,
      canRedo: true,
      nextRedo: { action: "insert", table: "issues", id, fields: [] },
    });
    for (const after of [...states.slice(1), last]) {
      expect(await ann.redo()).toBe(true);
      expect(await state()).toBe(after);
    }
  });

  it("leaves alone what another member has changed since", async () => {
    const { ann, ben, settled } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a" });
    await ann.tables.issues.update(id, { title: "b", status: "doing" });
    await settled();
    await ben.tables.issues.update(id, { title: "Ben's" });
    await settled();
    await ann.undo();
    expect(await ann.tables.issues.get(id)).toMatchObject({ title: "Ben's", status: "todo" });
  });
});
