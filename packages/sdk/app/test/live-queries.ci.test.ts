import { QUERY_COUNT_MAX } from "@lattice/rows/client";
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import type { Query } from "../src/index.ts";
import { alone, annAndBen, titles, valueWhen, watched, type tracker } from "./tracker.ts";

describe("a live query", () => {
  it("says when its first state is complete", async () => {
    const { issues } = await alone();
    await issues.insert({ title: "a" });
    const live = issues.query({ where: { status: "todo", rank: undefined } });
    expect(live.getSnapshot()).toEqual({ value: [], invalid: [], isReady: false, error: undefined });
    expect(live.ready()).toBe(live.ready());
    expect(titles(await live.ready())).toEqual(["a"]);
    expect(issues.query({ where: { status: "todo" } })).toBe(live);
    expect(live.getSnapshot()).toBe(live.getSnapshot());
  });

  it("refuses an undefined id, ref or list, and ignores other undefined conditions", async () => {
    const { issues, comments } = await alone();
    await comments.insert({ issue: await issues.insert({ title: "a" }), text: "b" });
    for (const [where, field] of [
      [{ id: undefined }, "id"],
      [{ issue: undefined }, "issue"],
      [{ text: { in: undefined } }, "text"],
      [{ $or: [{ text: "c" }, { issue: undefined }] }, "issue"],
    ] as const) {
      const message = `the condition for comments.${field} is undefined`;
      expect(() => comments.query({ where })).toThrow(message);
      expect(() => comments.totals({ where })).toThrow(message);
      await expect(comments.list({ where })).rejects.toThrow(message);
      await expect(comments.count(where)).rejects.toThrow(message);
    }
    expect(await comments.count({ text: undefined, $author: undefined, id: { not: undefined } })).toBe(1);
  });

  it("shows an own write before the call returns, and never takes it away in between", async () => {
    const { ann, issues } = await alone();
    const todo = await watched(issues.query({ where: { status: "todo" } }));
    const done = await watched(issues.query({ where: { status: "done" } }));
    const { id } = issues.insert({ title: "a" });
    expect(todo.seen.map(({ value }) => titles(value))).toEqual([["a"]]);
    expect(issues.row(id).getSnapshot()).toMatchObject({ isReady: true, value: { title: "a" } });
    const one = await watched(issues.row(id));
    void issues.update(id, { status: "done" });
    expect([titles(todo.now()), titles(done.now())]).toEqual([[], ["a"]]);
    await ann.flush();
    expect(todo.seen).toHaveLength(2);
    expect(done.seen.map(({ value }) => titles(value))).toEqual(done.seen.map(() => ["a"]));
    expect(one.seen.every(({ value, isReady }) => isReady && value?.status === "done")).toBe(true);
  });

  it("rolls a refused write back, and reports it", async () => {
    const { ann, comments } = await alone();
    const list = await watched(comments.query());
    const errors: string[] = [];
    ann.onError(({ code }) => errors.push(code));
    void comments.insert({ issue: "none", text: "lost" });
    expect(list.now()).toHaveLength(1);
    await ann.flush();
    expect(list.now()).toEqual([]);
    expect(errors).toHaveLength(1);
    expect(ann.history.getSnapshot().value.canUndo).toBe(false);
  });

  it("keeps the objects of unchanged rows, and is silent about rows that it does not show", async () => {
    const { ann, ben, settled } = await annAndBen();
    const [a, b] = await Promise.all(["a", "b", "c"].map((title) => ann.tables.issues.insert({ title })));
    await settled();
    const list = await watched(ben.tables.issues.query({ limit: 2 }));
    await valueWhen(ben.tables.issues.row(b!), (row) => row?.$heldBy.length);
    const before = list.now();
    list.seen.length = 0;
    await ann.tables.issues.insert({ title: "d" });
    await settled();
    expect(list.seen).toEqual([]);
    await ann.tables.issues.update(b!, { title: "B" });
    await settled();
    expect(titles(list.now())).toEqual(["a", "B"]);
    expect(list.now()[0]).toBe(before[0]);
    expect(ben.tables.issues.row(a!).getSnapshot().value).toBe(before[0]);
  });

  it("shows a transaction whole, across tables and on other devices", async () => {
    const { ann, ben, settled } = await annAndBen();
    const counts = new Set<number>();
    for (const { tables } of [ann, ben]) {
      const lives = [tables.issues.query(), tables.comments.query()] as const;
      for (const live of lives) await live.ready();
      const compare = () =>
        counts.add(lives[0].getSnapshot().value.length - lives[1].getSnapshot().value.length);
      for (const live of lives) live.subscribe(compare);
    }
    const { issues, comments } = ann.tables;
    for (let n = 0; n < 20; n++)
      await ann.transaction(() => comments.insert({ issue: issues.insert({ title: "a" }).id, text: "" }));
    const failing = () => {
      void issues.insert({ title: "half" });
      void issues.insert({ title: "" });
    };
    expect(() => ann.transaction(failing)).toThrow("issues.title");
    await settled();
    expect([...counts]).toEqual([0]);
    expect(await ben.tables.issues.count()).toBe(20);
  });

  it("starts over after more changes than a node tells one by one", async () => {
    const { ann, ben, settled } = await annAndBen();
    const list = await watched(ben.tables.issues.query({ orderBy: "-rank", limit: 2 }));
    await ann.transaction(() => {
      for (let rank = 0; rank < 1_200; rank++) void ann.tables.issues.insert({ title: `#${rank}`, rank });
    });
    await settled();
    expect(titles(list.now())).toEqual(["#1199", "#1198"]);
    const rare = ben.tables.issues.query({ filter: ({ rank }) => rank! % 500 === 499, limit: 5 });
    expect(titles(await rare.ready())).toEqual(["#499", "#999"]);
  });

  it("is not evaluated again for the writes and receipts of other rows", async () => {
    const { ann, ben, settled } = await annAndBen();
    const { issues } = ann.tables;
    const isHeld = (id: string) => valueWhen(issues.row(id), (row) => row?.$heldBy.length);
    const filter = vi.fn<() => boolean>(() => true);
    const done = await watched(issues.query({ where: { status: "done" }, filter }));
    await isHeld(await issues.insert({ title: "a", status: "done" }));
    await settled();
    expect(done.now()[0]!.$heldBy).toHaveLength(1);
    filter.mockClear();
    await isHeld(await issues.insert({ title: "own" }));
    await ben.tables.issues.insert({ title: "other" });
    await settled();
    expect(filter).not.toHaveBeenCalled();
  });

  it("loads before those that nobody watches after a large step, which show no old rows meanwhile", async () => {
    const { ann, ben, settled } = await annAndBen();
    const [hidden, shown] = [1, 2].map((limit) => ben.tables.issues.query({ limit }));
    await Promise.all([hidden!.ready(), shown!.ready()]);
    const readiness: boolean[] = [];
    shown!.subscribe(() => readiness.push(hidden!.getSnapshot().isReady));
    await ann.transaction(() => {
      for (let rank = 0; rank < 501; rank++) void ann.tables.issues.insert({ title: "a", rank });
    });
    await settled();
    expect(readiness[0]).toBe(false);
    expect(hidden!.getSnapshot()).toMatchObject({ isReady: true, value: [{ title: "a" }] });
  });

  it("loads more queries at once than one stream takes", async () => {
    const { issues } = await alone();
    await issues.insert({ id: "last", title: "a" });
    const ids = [...Array.from({ length: QUERY_COUNT_MAX + 5 }, (_, n) => `none ${n}`), "last"];
    const rows = await Promise.all(ids.map((id) => issues.row(id).ready()));
    expect(titles(rows.filter((row) => row !== undefined))).toEqual(["a"]);
  });

  it("has an error after the team is closed", async () => {
    const { ann, issues } = await alone();
    await issues.insert({ title: "a" });
    const list = await watched(issues.query());
    await ann.close();
    expect(list.seen.at(-1)).toMatchObject({ value: [{ title: "a" }], error: { code: "closed" } });
    await expect(issues.list()).rejects.toMatchObject({ code: "closed" });
    expect(() => issues.insert({ title: "b" })).toThrow("the team is closed");
  });

  it("always ends with the rows of a plain filter and sort", async () => {
    const { ann, ben, settled, part, join } = await annAndBen();
    const queries: Query<(typeof tracker.schema.tables.issues)["fields"]>[] = [
      { where: { status: "todo" }, orderBy: "rank", limit: 2 },
      { where: { rank: { gte: 3, lt: 8 }, labels: { has: "x" } }, orderBy: "-rank", limit: 1 },
    ];
    const lists = await Promise.all(
      [ann, ben].flatMap(({ tables }) => queries.map((query) => watched(tables.issues.query(query)))),
    );
    const step = fc.record({
      isAnn: fc.boolean(),
      kind: fc.constantFrom("upsert", "upsert", "upsert", "delete", "unlabel", "wait", "part"),
      n: fc.integer({ min: 0, max: 59 }),
      rank: fc.option(fc.integer({ min: 0, max: 9 }), { nil: undefined }),
      status: fc.constantFrom("todo" as const, "done" as const),
    });
    // Updates of rows that do not exist are part of the search.
    for (const team of [ann, ben]) team.onError(() => {});
    const property = fc.asyncProperty(fc.array(step, { minLength: 30, maxLength: 60 }), async (steps) => {
      for (const { isAnn, kind, n, rank, status } of steps) {
        const { issues } = (isAnn ? ann : ben).tables;
        const id = `r${String(n).padStart(2, "0")}`;
        if (kind === "upsert") void issues.upsert({ id, title: id, rank, status, labels: ["x"] });
        if (kind === "delete") void issues.delete(id);
        if (kind === "unlabel") void issues.update(id, { labels: { remove: ["x"] } });
        if (kind === "wait") await issues.count();
        if (kind === "part") part(ann);
      }
      await join();
      const all = (await ann.tables.issues.list({ orderBy: "id" })).toSorted(
        (a, b) => (a.rank ?? -1) - (b.rank ?? -1),
      );
      const first = all.filter(({ status }) => status === "todo").slice(0, 2);
      const second = all
        .filter(({ rank = 0, labels }) => rank >= 3 && rank < 8 && labels.includes("x"))
        .slice(-1);
      await settled();
      expect(lists.map(({ now }) => titles(now()))).toEqual([first, second, first, second].map(titles));
    });
    await fc.assert(property, { numRuns: effort(12, 200), endOnFailure: true });
  });
});
