import { defineApp, ref, setOf, table } from "@lattice/app";
import { inMemory } from "@lattice/app/memory";
import { collectionOptions, persist } from "@lattice/app/tanstack";
import {
  BasicIndex,
  count,
  createCollection,
  createLiveQueryCollection,
  createTransaction,
  eq,
  gt,
  like,
  or,
} from "@tanstack/db";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { until } from "../../../../test/harness/until.ts";

const app = defineApp({
  tables: {
    issues: table({ title: z.string().min(1), labels: setOf(z.string()), due: z.number().optional() }),
    comments: table({ issue: ref("issues"), text: z.string() }),
  },
});

async function twoMembers() {
  const network = await inMemory(app, "ann", "ben");
  onTestFinished(network.close);
  const [ann, ben] = network.members;
  await ann.tables.issues.insert({ id: "i1", title: "Slow", labels: ["bug"], due: 1 });
  await network.settled();
  const issues = createCollection(collectionOptions(ann, "issues"));
  issues.createIndex((issue) => issue.id, { indexType: BasicIndex });
  const comments = createCollection(collectionOptions(ann, "comments"));
  await Promise.all([issues.preload(), comments.preload()]);
  return { network, ann, ben, issues, comments };
}

describe("a collection of TanStack DB", () => {
  it.each(["eager", "on-demand"] as const)("refuses an undefined ref in the mode %s", async (syncMode) => {
    const { ann } = await twoMembers();
    expect(() => collectionOptions(ann, "comments", { syncMode, where: { issue: undefined } })).toThrow(
      "the condition for comments.issue is undefined",
    );
  });

  it("keeps a join and an aggregate current with the writes of another member", async () => {
    const { network, ben, issues, comments } = await twoMembers();
    const joined = createLiveQueryCollection((query) =>
      query
        .from({ comment: comments })
        .innerJoin({ issue: issues }, ({ comment, issue }) => eq(comment.issue, issue.id))
        .orderBy(({ comment }) => comment.text)
        .select(({ comment, issue }) => ({ title: issue.title, text: comment.text })),
    );
    const counts = createLiveQueryCollection((query) =>
      query
        .from({ comment: comments })
        .groupBy(({ comment }) => comment.issue)
        .select(({ comment }) => ({ issue: comment.issue, total: count(comment.id) })),
    );
    await Promise.all([joined.preload(), counts.preload()]);
    const first = await ben.tables.comments.insert({ issue: "i1", text: "a" });
    await ben.tables.comments.insert({ issue: "i1", text: "b" });
    await network.settled();
    expect(joined.toArray).toMatchObject([
      { title: "Slow", text: "a" },
      { title: "Slow", text: "b" },
    ]);
    expect(counts.toArray).toMatchObject([{ issue: "i1", total: 2 }]);
    await ben.tables.issues.update("i1", { title: "Fast" });
    await ben.tables.comments.delete(first);
    await network.settled();
    expect(joined.toArray).toMatchObject([{ title: "Fast", text: "b" }]);
    expect(counts.toArray).toMatchObject([{ issue: "i1", total: 1 }]);
  });

  it("loads on demand only the rows that a join needs, and lets go of them", async () => {
    const { network, ann, ben } = await twoMembers();
    for (const id of ["i2", "i3"]) await ann.tables.issues.insert({ id, title: id });
    await ann.tables.comments.insert({ id: "c1", issue: "i1", text: "wanted" });
    await ann.tables.comments.insert({ id: "c2", issue: "i2", text: "other" });
    const issues = createCollection(collectionOptions(ann, "issues", { syncMode: "on-demand" }));
    issues.createIndex((issue) => issue.id, { indexType: BasicIndex });
    const comments = createCollection(collectionOptions(ann, "comments", { syncMode: "on-demand" }));
    const joined = createLiveQueryCollection((query) =>
      query
        .from({ comment: comments })
        .leftJoin({ issue: issues }, ({ comment, issue }) => eq(comment.issue, issue.id))
        .where(({ comment }) => eq(comment.text, "wanted"))
        .select(({ issue }) => ({ title: issue.title })),
    );
    const loaded = () => [...comments.keys(), ...issues.keys()];
    await joined.preload();
    expect([joined.toArray, loaded()]).toMatchObject([[{ title: "Slow" }], ["c1", "i1"]]);
    await network.settled();
    await ben.tables.comments.update("c1", { issue: "i3" });
    await until(() => expect([joined.toArray, loaded()]).toMatchObject([[{ title: "i3" }], ["c1", "i3"]]));
    await comments.update("c1", (draft) => void (draft.issue = "i2")).isPersisted.promise;
    await until(() => expect(joined.toArray).toMatchObject([{ title: "i2" }]));
    await joined.cleanup();
    await until(() => expect(loaded()).toEqual([]));
  });

  it("gives whole answers on demand, also for predicates and limits that a node does not get", async () => {
    const { ann } = await twoMembers();
    for (const due of [2, 3, 4]) await ann.tables.issues.insert({ id: `i${due}`, title: `t${due}`, due });
    const issues = createCollection(collectionOptions(ann, "issues", { syncMode: "on-demand" }));
    issues.createIndex((issue) => issue.due, { indexType: BasicIndex });
    const firstTwo = (compare: typeof like, title: string) =>
      createLiveQueryCollection((query) =>
        query
          .from({ issue: issues })
          .where(({ issue }) => or(compare(issue.title, title), gt(issue.due, 2)))
          .orderBy(({ issue }) => issue.due)
          .limit(2),
      );
    const exact = firstTwo(eq, "Slow");
    expect(await exact.toArrayWhenReady()).toMatchObject([{ id: "i1" }, { id: "i3" }]);
    expect(issues.has("i2")).toBe(false);
    expect(await firstTwo(like, "%2").toArrayWhenReady()).toMatchObject([{ id: "i2" }, { id: "i3" }]);
    await ann.tables.issues.delete("i1");
    await until(() => expect(exact.toArray).toMatchObject([{ id: "i3" }, { id: "i4" }]));
  });

  it("writes only what has changed, so concurrent edits merge", async () => {
    const { network, ann, ben, issues } = await twoMembers();
    network.part(ann);
    await ben.tables.issues.update("i1", { title: "By Ben", labels: { add: ["ben"] } });
    await issues.update("i1", (draft) => {
      draft.labels = ["ann"];
      delete draft.due;
    }).isPersisted.promise;
    await network.join();
    expect({ ...(await ben.tables.issues.get("i1")) }).toEqual({
      id: "i1",
      title: "By Ben",
      labels: ["ann", "ben"],
    });
    expect(issues.get("i1")).toMatchObject({ title: "By Ben", labels: ["ann", "ben"] });
    await issues.delete("i1").isPersisted.promise;
    expect(await ann.tables.issues.count()).toBe(0);
  });

  it("makes one write of a transaction over two collections", async () => {
    const { ann, issues, comments } = await twoMembers();
    await createTransaction({ mutationFn: persist }).mutate(() => {
      issues.insert({ id: "i2", title: "New", labels: [] });
      comments.insert({ id: "c1", issue: "i2", text: "First" });
    }).isPersisted.promise;
    expect([issues.size, comments.size]).toEqual([2, 1]);
    await ann.undo();
    expect([issues.size, comments.size]).toEqual([1, 0]);
  });

  it.each([
    ["the schema", "", "i1", "issues.title"],
    ["the node", "Valid", "missing", "missing"],
  ])("rolls back all of a transaction that %s refuses", async (_, title, issue, message) => {
    const { ann, issues, comments } = await twoMembers();
    const transaction = createTransaction({ mutationFn: persist, autoCommit: false }).mutate(() => {
      comments.insert({ id: "c1", issue, text: "First" });
      issues.update("i1", (draft) => void (draft.title = title));
    });
    expect([issues.get("i1")?.title, comments.size]).toEqual([title, 1]);
    await Promise.all(
      [transaction.commit(), transaction.isPersisted.promise].map((each) =>
        expect(each).rejects.toThrow(message),
      ),
    );
    expect([issues.get("i1")?.title, comments.size]).toEqual(["Slow", 0]);
    expect(await ann.tables.comments.count()).toBe(0);
  });

  it("refuses a transaction over two teams", async () => {
    const { ben, issues } = await twoMembers();
    const others = createCollection(collectionOptions(ben, "issues"));
    const transaction = createTransaction({ mutationFn: persist }).mutate(() => {
      issues.delete("i1");
      others.insert({ id: "i2", title: "New", labels: [] });
    });
    await expect(transaction.isPersisted.promise).rejects.toThrow("only collections of one team");
    expect(issues.size).toBe(1);
  });
});
