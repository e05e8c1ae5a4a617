import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join as joinPath } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { inMemory } from "../src/memory.ts";
import { annAndBen, titles, tracker, valueWhen, watched } from "./tracker.ts";

const names = (people: readonly { name: string }[]): string[] => people.map(({ name }) => name).sort();

describe("who holds a row", () => {
  it("is nobody until a member has this state of it", async () => {
    const { ann, ben, part, join } = await annAndBen();
    const id = await ann.tables.issues.insert({ title: "a" });
    const live = ann.tables.issues.row(id);
    const issue = await watched(live);
    expect(names((await valueWhen(live, (row) => row?.$heldBy.length))!.$heldBy)).toEqual(["ben"]);
    part(ben);
    issue.seen.length = 0;
    await ann.tables.issues.update(id, { title: "b" });
    await ann.flush();
    expect(issue.seen.flatMap(({ value }) => value!.$heldBy)).toEqual([]);
    await valueWhen(ann.status, ({ unconfirmedCount }) => unconfirmedCount > 0);
    await join();
    await valueWhen(live, (row) => row?.$heldBy.length);
  });

  it("is nobody while its text has edits that are not written", async () => {
    const { ann } = await annAndBen();
    const live = ann.tables.issues.row(await ann.tables.issues.insert({ title: "a" }));
    const issue = await watched(live);
    const { doc } = await (await valueWhen(live, (row) => row?.$heldBy.length))!.description.open();
    doc.getText("text").insert(0, "a");
    expect(issue.now()!.$heldBy).toEqual([]);
    await ann.confirmed();
    await valueWhen(live, (row) => row?.$heldBy.length);
  });
});

describe("the status", () => {
  it("never says saved between a write and its confirmation, also for typing and texts", async () => {
    const { ann, ben, part, join } = await annAndBen();
    const issue = await watched(ann.tables.issues.row(await ann.tables.issues.insert({ title: "a" })));
    const status = await watched(ann.status);
    const { doc } = await issue.now()!.description.open();
    for (const write of [
      () => issue.now()!.$set({ title: "b" }),
      () => ann.tables.issues.insert({ title: "c" }),
      async () => doc.getText("text").insert(0, "d"),
    ]) {
      await join();
      await valueWhen(ann.status, ({ isSaved }) => isSaved);
      part(ben);
      void write();
      expect(status.now().isSaved).toBe(false);
      status.seen.length = 0;
      await ann.flush();
      await valueWhen(ann.status, ({ isOnline, unconfirmedCount }) => !isOnline && unconfirmedCount > 0);
      expect(status.seen.filter(({ value }) => value.isSaved)).toEqual([]);
    }
  });

  it("does not say saved while only this device has a file", async () => {
    const { ann, settled } = await annAndBen();
    const image = await ann.upload(new Blob(["photo"]));
    const status = await watched(ann.status);
    await ann.tables.issues.insert({ title: "a", image });
    await valueWhen(ann.status, (now) => now.unconfirmedCount === 0 && now.unconfirmedFileCount === 1);
    expect(status.now().isSaved).toBe(false);
    await settled();
    await valueWhen(ann.status, ({ isSaved }) => isSaved);
  });
});

describe("a file", () => {
  it("keeps its name and type, and is safe to open", async () => {
    const { ann, ben, settled } = await annAndBen();
    const upload = (name: string, type: string) =>
      ann.upload(new File([name.repeat(200_000)], name, { type }));
    const id = await ann.tables.issues.insert({ title: "a", image: await upload("a.png", "image/png") });
    await settled();
    const { image } = (await ben.tables.issues.get(id))!;
    expect(image).toMatchObject({ name: "a.png", type: "image/png", size: 1_000_000 });
    const blob = await image!.blob();
    expect([blob.type, await blob.text()]).toEqual(["image/png", "a.png".repeat(200_000)]);
    await valueWhen(ann.tables.issues.row(id), (row) => row?.$heldBy.length);
    await ann.tables.issues.update(id, { image: await upload("b.svg", "image/svg+xml") });
    expect((await (await ann.tables.issues.get(id))!.image!.blob()).type).toBe("application/octet-stream");
    await ann.undo();
    expect((await ann.tables.issues.get(id))!.image).toEqual(image);
  });
});

describe("a rich text", () => {
  it("merges the edits of two people, and shows their cursors", async () => {
    const { ann, ben, settled, part, join } = await annAndBen();
    const { id } = ann.tables.issues.insert({ title: "a" });
    const { description } = ann.tables.issues.row(id).getSnapshot().value!;
    const first = await description.open();
    first.doc.getText("text").insert(0, "middle");
    await settled();
    const second = await (await ben.tables.issues.get(id))!.description.open();
    const users = () => names([...second.awareness.getStates().values()].map(({ user }) => user));
    await until(() => expect(users()).toEqual(["ann", "ben"]));
    part(ben);
    first.doc.getText("text").insert(0, "left ");
    second.doc.getText("text").insert(6, " right");
    await second.close();
    await join();
    await until(() => expect(first.doc.getText("text").toJSON()).toBe("left middle right"));
    expect((await ann.tables.issues.get(id))!.description).toBe(description);
  });
});

describe("presence", () => {
  it("shows the others until they close", async () => {
    const { ann, ben } = await annAndBen();
    expect(() => ben.setPresence({ viewing: 1 as never })).toThrow("presence: viewing: ");
    ann.setPresence({});
    ben.setPresence({ viewing: "a" });
    const others = await valueWhen(ann.presence, ({ length }) => length > 0);
    expect(others).toMatchObject([{ member: { name: "ben" }, state: { viewing: "a" } }]);
    await ben.close();
    await valueWhen(ann.presence, ({ length }) => length === 0);
  });
});

describe("members", () => {
  it("have roles that an admin changes, and their rows show their names", async () => {
    await using team = await inMemory(tracker, "ann", { name: "ben", role: "reader" });
    const [ann, ben] = team.members;
    expect(await ben.me.ready()).toMatchObject({
      name: "ben",
      role: "reader",
      canWrite: false,
      isAdmin: false,
    });
    expect(() => ben.tables.issues.insert({ title: "a" })).toThrow("may only read");
    await ann.setRole("ben", "writer");
    await valueWhen(ben.me, ({ canWrite }) => canWrite);
    const live = ann.tables.issues.row(await ben.tables.issues.insert({ title: "a" }));
    await ben.rename("benjamin");
    await valueWhen(live, (row) => row?.$author.name === "benjamin");
    await team.settled();
    await ann.remove((await ann.members.ready()).find(({ isMe }) => !isMe)!);
    expect(names(await valueWhen(ann.members, ({ length }) => length === 1))).toEqual(["ann"]);
    expect((await live.ready())!.$author.name).toBe("benjamin");
  });

  it("lose the edits that they made beyond their removal, also in live queries", async () => {
    await using team = await inMemory(tracker, "ann", "ben", "cara");
    const [ann, ben, cara] = team.members;
    const id = await ann.tables.issues.insert({ title: "a" });
    await team.settled();
    const list = await watched(cara.tables.issues.query());
    team.part(ann);
    await ann.remove("ben", { force: true });
    await ben.transaction(() => [
      ben.tables.issues.update(id, { title: "bad" }),
      ben.tables.issues.insert({ title: "spam" }),
    ]);
    await team.settled();
    expect(titles(list.now())).toEqual(["bad", "spam"]);
    await team.join(ann, cara);
    expect(titles(await valueWhen(cara.tables.issues.query(), ({ length }) => length === 1))).toEqual(["a"]);
  });
});

describe("in Node", () => {
  it("an app creates, joins and resumes a team in folders, over a socket", async () => {
    const root = mkdtempSync(joinPath(tmpdir(), "lattice-app-"));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    const first = { folder: joinPath(root, "a") };
    const second = { folder: joinPath(root, "b") };
    await expect(tracker.resume()).rejects.toThrow("needs a folder");
    expect(await tracker.start(first)).toBeUndefined();
    const ann = await tracker.create("tracker", first);
    await ann.tables.issues.insert({ title: "a" });
    const ben = await tracker.join(await ann.invite(), { ...second, name: "ben" });
    await ben.tables.issues.insert({ title: "b" });
    await ben.confirmed();
    await Promise.all([ann.close(), ben.close()]);
    rmSync(second.folder, { recursive: true });
    const again = (await tracker.resume(first))!;
    onTestFinished(again.close);
    expect((await again.tables.issues.list()).map(({ title, $author }) => [title, $author.isMe])).toEqual([
      ["a", true],
      ["b", false],
    ]);
  });
});
