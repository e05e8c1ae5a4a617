import { LatticeError } from "@lattice/model";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { LINGER_MS } from "../src/limits.ts";
import { RowSlice } from "../src/reading/row-slice.ts";
import { alone, annAndBen, titles, valueWhen, watched } from "./tracker.ts";

const diskFull = new LatticeError("disk-full", "the disk is full");

describe("a query that is wrong", () => {
  it("is refused at once if a node would refuse it, because all queries share a stream", async () => {
    const { issues } = await alone();
    const many = Array.from({ length: 5_001 }, (_, n) => n);
    expect(() => issues.query({ where: { rank: { in: many } } })).toThrow("at most 5000");
    expect(() => issues.query({ orderBy: Array<"rank">(9).fill("rank") })).toThrow("may sort by 8 fields");
    expect(await issues.list()).toEqual([]);
  });

  it("rejects with the error of its filter", async () => {
    const { issues } = await alone();
    await issues.insert({ title: "a" });
    await expect(issues.list({ filter: ({ rank }) => rank!.toFixed() === "1" })).rejects.toThrow(TypeError);
  });
});

describe("a stream that its client starts again, as after a change of the leading tab", () => {
  it("leaves no row behind", async () => {
    const { ann, issues } = await alone();
    const id = await issues.insert({ title: "a" });
    await ann.flush();
    const { client } = ann.store;
    const { follow } = { ...client };
    const cut = Promise.withResolvers<void>();
    vi.spyOn(client, "follow").mockImplementationOnce(async function* (request, options) {
      for await (const event of follow(request, options)) {
        yield event;
        break;
      }
      await cut.promise;
      yield* follow(request, options);
    });
    const list = await watched(issues.query());
    const row = await watched(issues.row(id));
    await client.write({ changes: [{ table: "issues", id, fields: '{"title":"b"}' }] });
    cut.resolve();
    await valueWhen(issues.query(), ([first]) => first?.title === "b");
    expect([titles(list.now()), row.now()?.title]).toEqual([["b"], "b"]);
  });
});

describe("own writes", () => {
  it("keep their order if a listener writes", async () => {
    const { ann, issues } = await alone();
    const live = issues.query();
    await live.ready();
    const updates: Promise<void>[] = [];
    const stop = live.subscribe(({ value: [row] }) => {
      stop();
      updates.push(issues.update(row!.id, { rank: 1 }));
    });
    const id = await issues.insert({ title: "a" });
    await Promise.all(updates);
    await ann.flush();
    expect(await issues.get(id)).toMatchObject({ rank: 1 });
  });

  it("do not replace a value that arrived under the typing, with another field that did show", async () => {
    const { ann, ben, settled } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a" });
    await settled();
    const issue = await watched(ann.tables.issues.row(id));
    const { client } = ann.store;
    const { write } = { ...client };
    const disk = Promise.withResolvers<void>();
    vi.spyOn(client, "write").mockImplementation((request) => disk.promise.then(() => write(request)));
    void issue.now()!.$set({ title: "ab" });
    await ben.tables.issues.update(id, { title: "Ben's", status: "done" });
    await valueWhen(ann.tables.issues.row(id), (row) => row?.status === "done");
    void issue.now()!.$set({ title: "abc" });
    disk.resolve();
    await settled();
    expect(issue.now()!.$conflicts.title?.map(({ value }) => value)).toEqual(["abc", "Ben's"]);
  });

  it("cannot be made by changing the array of a row, which $set would take for no change", async () => {
    const { issues } = await alone();
    const { labels } = (await issues.get(await issues.insert({ title: "a" })))!;
    expect(() => (labels as string[]).push("x")).toThrow(TypeError);
  });
});

describe("many writes that are not awaited", () => {
  it("each place only their own row in a list", async () => {
    const { issues } = await alone();
    const list = await watched(issues.query({ orderBy: "-rank", limit: 3 }));
    const place = vi.spyOn(RowSlice.prototype, "place");
    onTestFinished(() => place.mockRestore());
    const ids = Array.from({ length: 50 }, (_, rank) => issues.insert({ title: `#${rank}`, rank }).id);
    void issues.update(ids[0]!, { rank: 48.5 });
    void issues.delete(ids[49]!);
    expect(titles(list.now())).toEqual(["#0", "#48", "#47"]);
    expect(place).toHaveBeenCalledTimes(51);
  });
});

describe("undo that is not awaited", () => {
  it("leaves a later write alone", async () => {
    const { ann, issues } = await alone();
    await issues.insert({ title: "a" });
    const [, id] = await Promise.all([ann.undo(), issues.insert({ title: "b" })]);
    expect(titles(await issues.list())).toEqual(["b"]);
    expect(ann.history.getSnapshot().value).toEqual({
      canUndo: true,
      canRedo: false,
      nextUndo: { action: "insert", table: "issues", id, fields: [] },
    });
  });

  it("counts for later reads, and for closing", async () => {
    const { ann, issues } = await alone();
    for (const title of ["a", "b", "c"]) await issues.insert({ title });
    const moves = [ann.undo(), ann.undo(), ann.redo()];
    expect(titles(await issues.list())).toEqual(["a", "b"]);
    moves.push(ann.undo(), ann.undo());
    await ann.close();
    expect(await Promise.all(moves)).toEqual(moves.map(() => true));
  });

  it("reports its failure like any write", async () => {
    const { ann, issues } = await alone();
    await issues.insert({ title: "a" });
    const heard = new Promise((resolve) => ann.onError(resolve));
    vi.spyOn(ann.store.client, "write").mockRejectedValueOnce(diskFull);
    void ann.undo();
    expect(await heard).toBe(diskFull);
    expect(await ann.undo()).toBe(true);
  });
});

describe("undo of an insertion", () => {
  it.each(["label", "text"])("keeps a row to which another member has added a %s", async (kind) => {
    const { ann, ben, settled } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a" });
    await settled();
    if (kind === "label") await ben.tables.issues.update(id, { labels: { add: ["x"] } });
    else (await (await ben.tables.issues.get(id))!.description.open()).doc.getText("text").insert(0, "x");
    await settled();
    await ann.tables.issues.update(id, { title: "b" });
    await ann.undo();
    await ann.undo();
    expect(titles(await ann.tables.issues.list())).toEqual(["a"]);
    await ann.tables.issues.delete(id);
    await ann.undo();
    await ann.redo();
    expect(await ann.tables.issues.count()).toBe(0);
  });
});

describe("what a team says of its writes", () => {
  it("is never that all are confirmed while nobody else has one", async () => {
    const { ann, ben, part } = await annAndBen();
    await ann.confirmed();
    part(ben);
    await valueWhen(ann.status, ({ unconfirmedCount }) => unconfirmedCount === 0);
    const status = await watched(ann.status);
    await ann.tables.issues.insert({ title: "a" });
    expect(status.now().unconfirmedCount).toBeGreaterThan(0);
    await ann.flush();
    expect(status.seen.filter(({ value }) => value.unconfirmedCount === 0)).toEqual([]);
  });

  it("is not an old status", async () => {
    const { ann, ben, part } = await annAndBen();
    await ann.confirmed();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldClearNativeTimers: true });
    onTestFinished(() => void vi.useRealTimers());
    await ann.status.ready();
    await vi.advanceTimersByTimeAsync(LINGER_MS);
    vi.useRealTimers();
    part(ben);
    await ann.tables.issues.insert({ title: "a" });
    expect((await ann.status.ready()).unconfirmedCount).toBe(1);
  });

  it("is not that a text is confirmed which the disk has refused", async () => {
    const { ann } = await annAndBen();
    ann.onError(() => undefined);
    vi.spyOn(ann.store.client, "pushText").mockRejectedValue(diskFull);
    const { issues } = ann.tables;
    const { doc } = await (await issues.get(await issues.insert({ title: "a" })))!.description.open();
    doc.getText("text").insert(0, "x");
    await expect(ann.confirmed()).rejects.toBe(diskFull);
    await expect(ann.signOut()).rejects.toBe(diskFull);
  });
});

describe("closing with unsaved edits of a text", () => {
  async function edited() {
    const { ann, issues } = await alone();
    const { description } = (await issues.get(await issues.insert({ title: "a" })))!;
    return { ann, description, text: await description.open() };
  }

  it("saves them although an editor has disconnected the provider", async () => {
    const { text, description } = await edited();
    text.provider.disconnect();
    text.doc.getText("text").insert(0, "x");
    await text.close();
    expect((await description.open()).doc.getText("text").toJSON()).toBe("x");
  });

  it("ends although the store is closed, as after a sign-out in another tab", async () => {
    const { ann, text } = await edited();
    ann.onError(() => undefined);
    await ann.store.close();
    text.doc.getText("text").insert(0, "x");
    await ann.close();
    expect(text.doc.isDestroyed).toBe(true);
  });
});
